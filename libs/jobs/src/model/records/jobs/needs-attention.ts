import type { CleanUp } from '../journals/journal.js';
import type { JobRecord } from './job.js';

/** The fields that decide whether a job needs attention. */
export interface AttentionFields extends Pick<JobRecord, 'state'> {
  readonly spec: Pick<JobRecord['spec'], 'uniqueForMs'>;
  readonly waitReason?: JobRecord['waitReason'] | undefined;
  readonly overtakenBy?: string | undefined;
  readonly journal?:
    | {
        readonly cleanUp?: Pick<CleanUp, 'state'> | undefined;
        readonly mailbox?: readonly { readonly byKey?: boolean | undefined }[] | undefined;
      }
    | undefined;
}

/**
 * Whether a job has left work undone that its state doesn't show: a clean-up is held up or didn't finish, another
 * job has overtaken its handler, or messages for its unique key went nowhere. The answer depends only on the job's
 * record, so that it can be indexed.
 */
export function needsAttention(job: AttentionFields): boolean {
  if (job.overtakenBy !== undefined) return true;
  const cleanUp = job.journal?.cleanUp;
  if (cleanUp === undefined) return hasStrandedMessages(job);
  return cleanUp.state === 'running' ? isHeldUp(job) : cleanUp.state !== 'finished';
}

/** The handler's own waits, such as sleeps and calls, are part of its clean-up and don't count. */
function isHeldUp({ state, waitReason }: AttentionFields): boolean {
  return state === 'ready' || waitReason === 'uniqueKey';
}

/** A job with `uniqueForMs` has asked that late messages stay unread. */
function hasStrandedMessages(job: AttentionFields): boolean {
  if (job.state !== 'succeeded' || !job.journal?.mailbox?.some(({ byKey }) => byKey)) return false;
  return job.spec.uniqueForMs === undefined;
}
