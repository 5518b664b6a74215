// A queue's `maxUnfinished` is checked when work enters the queue: by a submission, a run of a schedule, a manual retry
// or a move. Work that follows from an accepted job (steps, array tasks, called jobs and on-failure jobs) counts once
// it exists, but is never refused or held back. Otherwise workflows could fill a queue, and wait forever for room for
// their own steps.
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { queuesOfSpec } from '../../model/records/workflows/step-graph.js';
import type { QueueEntry } from '../../model/tables/queues/queue-entry.js';
import type { QueueSetup } from '../../model/tables/queues/queue-setup.js';

// Replies are part of the replicated state, so changing these bounds needs a new feature level.
const MIN_RETRY_AFTER_MS = 1_000;
const MAX_RETRY_AFTER_MS = 60_000;

/** Returns a refusal if `adding` more jobs would take the queue over its cap, leaving out `uncounted` of its jobs. */
export function refuseOverCap(state: JobsState, queue: string, adding: number, uncounted = 0): StoredReply | undefined {
  const known = state.queues.find(queue);
  const limit = known?.setup?.settings.maxUnfinished;
  if (known === undefined || limit === undefined) return undefined;
  if (adding > limit) return { type: 'refused', refusal: { code: 'queueCapTooSmall', queue, limit, adding } };
  const unfinished = known.unfinished + state.staged.acceptedJobCountOf(queue);
  const excess = unfinished - uncounted + adding - limit;
  if (excess <= 0) return undefined;
  const retryAfterMs = estimateWaitMs(known, excess, state.timeMs);
  return {
    type: 'refused',
    refusal: { code: 'queueCapReached', queue, limit, unfinished, adding, retryAfterMs },
  };
}

/**
 * Returns a refusal if these new jobs, taken together, would take any queue over its cap. A workflow needs room for one
 * job in each queue that it or its steps use.
 */
export function refuseOverCaps(state: JobsState, specs: Iterable<JobSpec>, uncounted = 0): StoredReply | undefined {
  if (!state.queues.hasCaps) return undefined;
  const adding = new Map<string, number>();
  const add = (queue: string) => adding.set(queue, (adding.get(queue) ?? 0) + 1);
  for (const spec of specs) {
    if (spec.task.kind === 'workflow') new Set(queuesOfSpec(spec)).forEach(add);
    else add(spec.queue);
  }
  for (const [queue, count] of adding) {
    const refusal = refuseOverCap(state, queue, count, uncounted);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/**
 * Estimates how soon `excess` jobs of the queue can have finished. The duration of jobs is unknown, so only a pause or
 * a rate limit makes the wait longer than the minimum.
 */
function estimateWaitMs({ setup, limits, running }: QueueEntry, excess: number, timeMs: number): number {
  const neededStarts = excess - running;
  if (setup === undefined || neededStarts <= 0) return MIN_RETRY_AFTER_MS;
  const setups = [setup, ...limits.map((limit) => limit.setup)];
  return Math.max(...setups.map((each) => waitForStartsMs(each, neededStarts, timeMs)));
}

function waitForStartsMs(setup: QueueSetup, neededStarts: number, timeMs: number): number {
  if (setup.paused) return MAX_RETRY_AFTER_MS;
  const { rate } = setup;
  if (rate === undefined) return MIN_RETRY_AFTER_MS;
  const missingTokens = neededStarts - (setup.tokensAt(timeMs) ?? 0);
  const waitMs = Math.ceil((missingTokens * rate.perMs) / rate.tokens);
  return Math.min(Math.max(waitMs, MIN_RETRY_AFTER_MS), MAX_RETRY_AFTER_MS);
}
