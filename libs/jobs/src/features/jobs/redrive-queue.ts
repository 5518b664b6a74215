import { coversQueue } from '../../model/records/cluster/tokens.js';
import { refuseExpiredBundles } from '../bundles/check-bundles.js';
import { queuesOfSpec } from '../../model/records/workflows/step-graph.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { refuseOverCaps } from '../queues/unfinished-cap.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import { isInOpenCall } from '../durable-steps/calls/record-outcomes.js';
import { obstacleToRedrive, prepareRetry } from '../durable-steps/retry/prepare-retry.js';
import { reopenWithJournals } from '../durable-steps/retry/reopen-with-journals.js';
import { maxUnfinishedJobs, refuseReopening } from '../backlog/limits.js';
import {
  LARGE_BACKLOG_LEVEL,
  REDRIVE_REASONS_LEVEL,
  REDRIVE_RELEASES_USES_LEVEL,
} from '../../model/records/feature-levels.js';
import type { RedriveQueue } from '../../model/commands/commands.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { releaseUses } from '../../services/used-days/take-uses.js';
import { mayShareKey } from '../../life-cycle/shared-keys.js';
import { obstacleToMessages } from '../../model/records/journals/mailbox.js';
import { budgetFor } from '../../model/entry-budget.js';
import { refuseTakenKey } from '../unique-jobs/refuse-taken-key.js';
import { makeRoomForReservations } from '../unique-jobs/room-for-reservations.js';
import { exclusiveKey } from '../../model/tables/jobs/unique-keys.js';

/**
 * Retries a queue's dead letters, in the order in which they finished. Cancelled jobs are not retried,
 * nor are jobs whose bundles have expired, whose unique key is taken, or that need a retry of their own because of
 * their journals, lost progress or expired values. A redrive stops at the first job that a queue's cap or the backlog has no room for, and is refused if
 * it has retried nothing by then.
 *
 * A called job runs again only with its caller, or while its call is open. Otherwise the caller may already have
 * compensated for the failure, or have called another job in its place.
 */
export function redriveQueue(
  state: JobsState,
  entry: EntryContext,
  { queue, limit }: RedriveQueue,
  tokenId = '',
): StoredReply {
  const token = state.access.token(tokenId);
  // Below feature level 12, a redrive in a full cluster retries nothing, but is not refused.
  const free = state.featureLevel < LARGE_BACKLOG_LEVEL ? maxUnfinishedJobs(state) - state.unfinishedCount : Infinity;
  const room = Math.min(limit, free, state.options.maxDeadLetters);
  const found: JobEntry[] = [];
  const leftToCallers: JobEntry[] = [];
  let more = false;
  let filesExpired = 0;
  let duplicates = 0;
  let needOwnRetry = 0;
  const reasons: { progressLost?: number; valuesExpired?: number } = {};
  const budget = budgetFor(state, entry, 'sweeps');
  const foundByKey = new Map<string, JobEntry>();
  for (const job of state.jobs.finishedJobs.deadLetters.values()) {
    if (job.spec.queue !== queue || job.part !== undefined) continue;
    // Skip workflows that have steps in queues that the caller's token does not cover.
    if (token !== undefined && !queuesOfSpec(job.spec).every((its) => coversQueue(token, its))) continue;
    if (refuseExpiredBundles(state, job.spec) !== undefined) {
      filesExpired += 1;
      continue;
    }
    const uniqueKey = exclusiveKey(job.terms);
    if (uniqueKey !== undefined && isDuplicate(state, job, foundByKey.get(uniqueKey))) {
      duplicates += 1;
      continue;
    }
    const { calledBy } = job;
    if (calledBy !== undefined && !isInOpenCall(state, job.jobId, calledBy)) {
      leftToCallers.push(job);
      continue;
    }
    if (found.length >= room) {
      more = true;
      break;
    }
    const obstacle = obstacleToRedrive(state, job);
    if (obstacle !== undefined) {
      needOwnRetry += 1;
      if (obstacle !== 'journals') reasons[obstacle] = (reasons[obstacle] ?? 0) + 1;
      continue;
    }
    found.push(job);
    if (uniqueKey !== undefined) foundByKey.set(uniqueKey, job);
  }
  let redriven = 0;
  for (const job of found) {
    // A called job may have been retried with its caller.
    if (!FINAL_JOB_STATES.has(job.state)) {
      redriven += 1;
      continue;
    }
    if (redriven > 0 && budget.isSpent) {
      more = true;
      break;
    }
    const record = job.toRecord();
    const prepared =
      refuseOverCaps(state, [job.spec]) ??
      refuseReopening(state, record) ??
      makeRoomForReservations(state, [job.terms]) ??
      prepareRetry(state, record, { type: 'retryJob', jobId: job.jobId, ifRevision: undefined });
    if ('type' in prepared) {
      if (redriven === 0) return prepared;
      more = true;
      break;
    }
    reopenWithJournals(state, entry, job, {}, prepared);
    if (job.parts !== undefined && state.featureLevel >= REDRIVE_RELEASES_USES_LEVEL) releaseUses(job.parts);
    for (const { jobId } of prepared.retried) budget.spendOn(state.jobs.find(jobId) as JobEntry);
    redriven += 1;
  }
  for (const job of leftToCallers) {
    if (FINAL_JOB_STATES.has(job.state)) needOwnRetry += 1;
    else redriven += 1;
  }
  return {
    type: 'queueRedriven',
    redriven,
    more,
    ...(filesExpired > 0 && { filesExpired }),
    ...(duplicates > 0 && { duplicates }),
    ...(needOwnRetry > 0 && { needOwnRetry }),
    ...(state.featureLevel >= REDRIVE_REASONS_LEVEL && reasons),
  };
}

/** Whether the job's unique key rules out its retry. `earlier` is a job with that key that the redrive retries first. */
function isDuplicate(state: JobsState, job: JobEntry, earlier: JobEntry | undefined): boolean {
  if (earlier !== undefined && obstacleToMessages(earlier.spec) !== undefined) return true;
  if (earlier?.terms.uniqueForMs !== undefined) return true;
  return (earlier ?? refuseTakenKey(state, job.terms, job.jobId)) !== undefined && !mayShareKey(state, job);
}
