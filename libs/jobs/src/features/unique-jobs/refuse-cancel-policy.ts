import { reservedFor } from '../../life-cycle/reserved-keys.js';
import { refused } from '../../model/commands/replies.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { scopedKey } from '../../model/tables/jobs/unique-keys.js';
import { isStopping } from '../../model/records/jobs/phase.js';

/**
 * Refuses a submission that has the policy `cancel` for a key that is reserved or held by a consumer. Another spec of
 * the same submission may not reserve that key or declare its consumer either.
 */
export function refuseCancelPolicy(state: JobsState, specs: readonly JobSpec[]): StoredReply | undefined {
  let cancelledKeys: Set<string> | undefined;
  for (const spec of specs) {
    if (spec.onDuplicate !== 'cancel') continue;
    const refusal = refuseProtectedKey(state, spec);
    if (refusal !== undefined) return refusal;
    cancelledKeys ??= new Set();
    cancelledKeys.add(keyOf(spec));
  }
  if (cancelledKeys === undefined) return undefined;
  const rival = specs.find(
    (spec) => (spec.consumer || spec.uniqueForMs !== undefined) && cancelledKeys.has(keyOf(spec)),
  );
  return (
    rival && refused({ code: 'keyNotCancellable', queue: rival.queue, cause: rival.consumer ? 'consumer' : 'reserved' })
  );
}

function refuseProtectedKey(state: JobsState, spec: JobSpec): StoredReply | undefined {
  const { queue } = spec;
  const reserved = reservedFor(state, spec);
  if (reserved !== undefined)
    return refused({ code: 'keyNotCancellable', queue, cause: 'reserved', jobId: reserved.jobId });
  const started = state.jobs.unique.started(spec);
  const pending = state.jobs.unique.pending(spec);
  const consumer = started && isStartedConsumer(started) ? started : pending?.terms.consumer && pending;
  if (!consumer) return undefined;
  return refused({ code: 'keyNotCancellable', queue, cause: 'consumer', jobId: consumer.jobId });
}

/**
 * A job that doesn't declare `consumer` counts as one if it takes turns with a retried consumer, or if its cancellation
 * would leave messages for its key unread.
 */
function isStartedConsumer(job: JobEntry): boolean {
  const { terms, journal } = job;
  if (terms.consumer || journal?.sharesKey) return true;
  return !isStopping(job) && journal?.mailbox?.some(({ byKey }) => byKey) === true;
}

function keyOf({ queue, uniqueKey = '' }: JobSpec): string {
  return scopedKey(queue, uniqueKey);
}
