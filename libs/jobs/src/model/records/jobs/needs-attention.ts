import type { CleanUp } from '../journals/journal.js';
import type { AttemptEnd, JobRecord } from './job.js';

/** The error type of a snooze by which a worker leaves a job to code that knows the job's patches. */
export const HELD_BY_PATCH = 'heldByPatch';

/** The fields that decide whether a job needs attention. */
export interface AttentionFields extends Pick<JobRecord, 'state'> {
  readonly spec: Pick<JobRecord['spec'], 'uniqueForMs'>;
  readonly waitReason?: JobRecord['waitReason'] | undefined;
  readonly overtakenBy?: string | undefined;
  readonly attempts: readonly { readonly end?: Pick<AttemptEnd, 'outcome' | 'errorType'> | undefined }[];
  readonly journal?:
    | {
        readonly cleanUp?: Pick<CleanUp, 'state'> | undefined;
        readonly mailbox?: readonly { readonly byKey?: boolean | undefined }[] | undefined;
      }
    | undefined;
}

/**
 * Whether a job has left work undone that its state doesn't show: a clean-up is held up or didn't finish, another
 * job has overtaken its handler, a patch holds it back, or messages for its unique key went nowhere. The answer depends
 * only on the job's record, so that it can be indexed.
 */
export function needsAttention(job: AttentionFields): boolean {
  if (job.overtakenBy !== undefined || isHeldByPatch(job)) return true;
  const cleanUp = job.journal?.cleanUp;
  if (cleanUp === undefined) return hasStrandedMessages(job);
  return cleanUp.state === 'running' ? isHeldUp(job) : cleanUp.state !== 'finished';
}

/** Whether the job waits because its last worker had code from before a patch that the job has taken. */
export function isHeldByPatch({ state, journal, attempts }: AttentionFields): boolean {
  if (journal === undefined || (state !== 'waiting' && state !== 'ready')) return false;
  const end = attempts.at(-1)?.end;
  return end?.outcome === 'snoozed' && end.errorType === HELD_BY_PATCH;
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
