import { assert, InvariantViolation, unreachable } from '@synod/base';
import type { Timed } from '../collections/timer-index.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { fireWaitTimer } from '../life-cycle/journal-waits.js';
import { fireJobTimer } from '../life-cycle/transitions.js';
import type { KeyBucket } from '../model/tables/queues/key-rates.js';
import type { QueueSetup } from '../model/tables/queues/queue-setup.js';
import type { EntryContext } from '../model/entry-context.js';
import { LARGE_BACKLOG_LEVEL } from '../model/records/feature-levels.js';
import { FINAL_JOB_STATES } from '../model/records/job.js';
import type { JobsState } from '../model/jobs-state.js';
import { WorkBudget } from '../model/tables/backlog/work-budget.js';

// Changing any of these figures needs a new feature level.

/** The most timers that one command fires, so that it stays quick to apply. */
const MAX_TIMERS = 250;
const MAX_TIMERS_BELOW_LEVEL_12 = 1_000;
/** More due jobs than this are a flood. */
const FLOOD_JOBS = 100;
/** In a flood, a job takes along the due ones among this many older and this many newer jobs. */
const NEIGHBOURS = 100;

/**
 * Fires due timers, earliest first, and returns their number. That number is bounded, and so is the size of their jobs.
 * Of timers that are due at the same time, those of jobs fire first.
 *
 * In a flood, each job takes its due neighbours along. Jobs are stored in pages in the order of submission, so following
 * the due times strictly would rewrite a whole page for every job.
 */
export function fireTimers(state: JobsState, entry: EntryContext): number {
  const { jobs } = state;
  const isLargeBacklogLevel = state.featureLevel >= LARGE_BACKLOG_LEVEL;
  const limit = isLargeBacklogLevel ? MAX_TIMERS : MAX_TIMERS_BELOW_LEVEL_12;
  const isFlood = isLargeBacklogLevel && jobs.timers.countDue(entry.timeMs) > FLOOD_JOBS;
  const budget = new WorkBudget(state);
  let fired = 0;
  while (fired < limit && !budget.isSpent && state.nextTimerMs <= entry.timeMs) {
    const job = jobs.timers.firstDue(state.nextTimerMs);
    if (job === undefined) fireQueueTimer(state, entry, state.timers.firstDue(entry.timeMs) as Timed);
    else fireJob(state, entry, job, budget);
    fired += 1;
    if (job !== undefined && isFlood) fired += fireNeighbours(state, entry, job, limit - fired, budget);
  }
  return fired;
}

function fireNeighbours(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  limit: number,
  budget: WorkBudget,
): number {
  const { jobs } = state;
  let fired = 0;
  for (const handle of jobs.neighboursOf(job, NEIGHBOURS)) {
    if (fired === limit || budget.isSpent) break;
    if (!jobs.timers.isDue(handle, entry.timeMs)) continue;
    fireJob(state, entry, jobs.store.load(handle), budget);
    fired += 1;
  }
  return fired;
}

function fireJob(state: JobsState, entry: EntryContext, job: JobEntry, budget: WorkBudget): void {
  entry.subject = job;
  budget.spendOn(job);
  if (job.journal?.waitsFor === undefined) fireJobTimer(state, entry, job);
  else fireWaitTimer(state, entry, job);
  assert(job.dueMs === undefined || job.dueMs > entry.timeMs, 'J10 a timer that fired is due no more');
  // The end of a called job changes its caller too.
  if (job.calledBy === undefined || !FINAL_JOB_STATES.has(job.state)) return;
  const caller = state.jobs.find(job.calledBy.jobId);
  if (caller !== undefined && !FINAL_JOB_STATES.has(caller.state)) budget.spendOn(caller);
}

function fireQueueTimer(state: JobsState, entry: EntryContext, timed: Timed): void {
  switch (timed.timerKind) {
    case 'queue':
      entry.subject = `queue ${(timed as QueueSetup).queue}`;
      state.queues.fireTimer(timed as QueueSetup, entry.timeMs);
      break;
    case 'keyBucket':
      entry.subject = `queue ${(timed as KeyBucket).queue}`;
      state.queues.fireKeyTimer(timed as KeyBucket, entry.timeMs);
      break;
    case 'schedule':
    case 'key':
      throw new InvariantViolation(`J10 no timer of kind ${timed.timerKind} is in the index`);
    default:
      unreachable(timed.timerKind);
  }
  assert(timed.timerPlace < 0 || timed.dueMs > entry.timeMs, 'J10 a timer that fired is due no more');
}
