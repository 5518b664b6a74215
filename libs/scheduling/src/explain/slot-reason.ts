import type { SlotWait } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';

/** Explains a job that a full worker has prefetched. */
export function slotReason({ workerId, jobsBefore }: SlotWait): PendingReason {
  const behind = jobsBefore === 0 ? '' : `, behind ${jobsBefore} other job${jobsBefore === 1 ? '' : 's'}`;
  return {
    code: 'workersFull',
    message: `it waits for a free slot on ${workerId}, which has prefetched it${behind}`,
    remedy: 'wait for a job to end',
    untilMs: undefined,
  };
}
