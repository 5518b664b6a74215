import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { SetWorkerHolds } from '../../model/records/workers/worker-hold.js';

/** Stores the holds with their workers. Whether a hold is in force is decided each time that it is read. */
export function setWorkerHolds({ workers }: JobsState, { holds }: SetWorkerHolds): StoredReply {
  for (const { workerId } of workers.holds()) workers.setHold(workerId, undefined);
  for (const hold of holds) workers.setHold(hold.workerId, hold);
  return { type: 'workerHoldsSet' };
}
