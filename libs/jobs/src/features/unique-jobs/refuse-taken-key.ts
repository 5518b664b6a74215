import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { obstacleToMessages } from '../../model/records/journals/mailbox.js';
import { aliasedSpecsOf, stepsOf } from '../../model/records/workflows/step-graph.js';
import { exclusiveKey, replacesPending, scopedKey } from '../../model/tables/jobs/unique-keys.js';
import type { KeyInQueue } from '../../model/tables/jobs/unique-keys.js';
import { holderOfAlias, originalOf, replacesOriginal, reservedFor } from '../../life-cycle/reserved-keys.js';

/**
 * Returns a refusal if an unfinished job has this unique key, or if it is reserved for a job other than `jobId`. A job
 * that is retried or moved has its own id and past, so it can't be merged into that job as a submission is.
 */
export function refuseTakenKey(state: JobsState, key: KeyInQueue, jobId: JobId): StoredReply | undefined {
  const reserved = reservedFor(state, key);
  if (reserved !== undefined && reserved.jobId !== jobId) {
    return { type: 'refused', refusal: { code: 'uniqueKeyReserved', jobId: reserved.jobId, queue: key.queue } };
  }
  const holder = state.jobs.unique.holder(key);
  return holder && { type: 'refused', refusal: { code: 'uniqueKeyTaken', jobId: holder.jobId, queue: key.queue } };
}

/** Refuses to replace a job that has unread messages with a job that could never receive them. */
export function refuseLossOfMessages(state: JobsState, specs: readonly JobSpec[]): StoredReply | undefined {
  for (const spec of specs) {
    if (!replacesPending(spec) || obstacleToMessages(spec) === undefined) continue;
    const pending = state.jobs.unique.pending(spec);
    if (pending?.journal?.mailbox === undefined) continue;
    return { type: 'refused', refusal: { code: 'uniqueKeyTaken', jobId: pending.jobId, queue: spec.queue } };
  }
  return undefined;
}

/** Refuses a submission in which a step's alias is taken, because a step can't be merged into another job. */
export function refuseTakenAliases(state: JobsState, specs: readonly JobSpec[]): StoredReply | undefined {
  if (!specs.some((spec) => stepsOf(spec).some(({ job }) => job.alias !== undefined))) return undefined;
  const claimed = new Set<string>();
  for (const spec of specs) {
    const original = originalOf(state, spec);
    if (original !== undefined && !replacesOriginal(spec, original)) continue;
    const uniqueKey = exclusiveKey(spec);
    if (uniqueKey !== undefined) {
      const key = scopedKey(spec.queue, uniqueKey);
      if (claimed.has(key) && !replacesPending(spec)) continue;
      claimed.add(key);
    }
    for (const aliased of aliasedSpecsOf(spec)) {
      const { queue, alias = '' } = aliased;
      const holderId = holderOfAlias(state, aliased);
      const isTaken = claimed.has(scopedKey(queue, alias)) || (holderId !== undefined && holderId !== original?.jobId);
      if (isTaken && aliased !== spec) return { type: 'refused', refusal: { code: 'aliasTaken', alias, queue } };
      claimed.add(scopedKey(queue, alias));
    }
  }
  return undefined;
}
