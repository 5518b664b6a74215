import { assert, InvariantViolation, unreachable } from '@synod/base';
import type { Timed } from '../collections/timer-index.js';
import { stopAwaitingHandlers, timeOutCleanUp } from '../life-cycle/cancel.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { fireWaitTimer } from '../life-cycle/journal-waits.js';
import type { KeyBucket } from '../model/tables/queues/key-rates.js';
import { KeySetup } from '../model/tables/queues/key-setup.js';
import type { Limiter } from '../model/tables/queues/limiter.js';
import type { QueueSetup } from '../model/tables/queues/queue-setup.js';
import { budgetFor } from '../model/entry-budget.js';
import type { EntryContext } from '../model/entry-context.js';
import { ENTRY_BUDGET_LEVEL, LARGE_BACKLOG_LEVEL } from '../model/records/feature-levels.js';
import { FINAL_JOB_STATES } from '../model/records/jobs/job.js';
import type { JobsState } from '../model/jobs-state.js';
import type { WorkBudget } from '../model/tables/backlog/work-budget.js';
import type { DueQueue } from '../model/tables/jobs/job-timers.js';
import { cleanUpEndMs } from '../model/records/journals/journal.js';
import { endTimedLimitPause } from '../features/limits/handlers.js';
import { endTimedPause } from '../features/queues/handlers.js';
import { endTimedKeyPause } from '../features/queues/key-handlers.js';
import { settleKey } from '../features/queues/settle-key.js';
import { fireJobTimer } from '../life-cycle/job-timer.js';
import { isCleaningUp } from '../model/records/jobs/phase.js';

// Changing any of these figures needs a new feature level.

/** The most timers that one command fires, so that it stays quick to apply. */
const MAX_TIMERS = 250;
const MAX_TIMERS_BELOW_LEVEL_12 = 1_000;
/** The most queues that share one command. Any others follow in the order in which their first jobs fell due. */
const MAX_QUEUES_IN_TURN = 1_000;
/** More due jobs than this are a flood. */
const FLOOD_JOBS = 100;
/** In a flood, a job takes along the due ones among this many older and this many newer jobs. */
const NEIGHBOURS = 100;
/** Once the ends of keys' pauses have freed this many jobs, the other timers of queues wait for the next command. */
const MAX_FREED_JOBS = 10_000;

/**
 * Fires due timers, and returns their number. That number is bounded, and so is the size of their jobs.
 *
 * In a flood, each job takes its due neighbours along. Jobs are stored in pages in the order of submission, so following
 * the due times strictly would rewrite a whole page for every job.
 */
export function fireTimers(state: JobsState, entry: EntryContext): number {
  const budget = budgetFor(state, entry, 'timers');
  return state.featureLevel >= ENTRY_BUDGET_LEVEL
    ? fireInTurns(state, entry, budget)
    : fireEarliestFirst(state, entry, budget);
}

/**
 * Gives each queue with due jobs an equal share of the command, and the timers of rate limits one more. The queues with
 * the fewest due jobs go first and pass on what they don't need, so a flood in one queue delays no other queue.
 */
function fireInTurns(state: JobsState, entry: EntryContext, budget: WorkBudget): number {
  const queues = state.jobs.timers.dueQueues(entry.timeMs, MAX_QUEUES_IN_TURN);
  queues.sort((left, right) => left.dueCount - right.dueCount);
  let fired = fireRateTimers(state, entry, Math.ceil(MAX_TIMERS / (queues.length + 1)));
  for (const [position, queue] of queues.entries()) {
    const share = Math.ceil((MAX_TIMERS - fired) / (queues.length - position));
    fired += fireJobsOfQueue(state, entry, queue, share, budget);
  }
  return fired;
}

function fireRateTimers(state: JobsState, entry: EntryContext, limit: number): number {
  let freedJobs = 0;
  for (let fired = 0; fired < limit; fired += 1) {
    const timed = state.timers.firstDue(entry.timeMs);
    if (timed === undefined || freedJobs >= MAX_FREED_JOBS) return fired;
    if (timed instanceof KeySetup) freedJobs += endTimedKeyPause(state, entry, timed);
    else fireQueueTimer(state, entry, timed);
  }
  return limit;
}

function fireJobsOfQueue(
  state: JobsState,
  entry: EntryContext,
  { queue, dueCount }: DueQueue,
  limit: number,
  budget: WorkBudget,
): number {
  let fired = 0;
  while (fired < limit && !budget.isSpent) {
    const job = state.jobs.timers.firstDueIn(queue, entry.timeMs);
    if (job === undefined) break;
    fireJob(state, entry, job, budget);
    fired += 1;
    if (dueCount > FLOOD_JOBS) fired += fireNeighbours(state, entry, job, limit - fired, budget, queue);
  }
  return fired;
}

/** The order below feature level 14. Of timers that are due at the same time, those of jobs fire first. */
function fireEarliestFirst(state: JobsState, entry: EntryContext, budget: WorkBudget): number {
  const { jobs } = state;
  const isLargeBacklogLevel = state.featureLevel >= LARGE_BACKLOG_LEVEL;
  const limit = isLargeBacklogLevel ? MAX_TIMERS : MAX_TIMERS_BELOW_LEVEL_12;
  const dueJobs = jobs.timers.dueQueues(entry.timeMs, FLOOD_JOBS + 1).reduce((sum, { dueCount }) => sum + dueCount, 0);
  const isFlood = isLargeBacklogLevel && dueJobs > FLOOD_JOBS;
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

/** Fires the due jobs around `job`: those of `queue`, or without it those of any queue. */
function fireNeighbours(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  limit: number,
  budget: WorkBudget,
  queue?: string,
): number {
  const { jobs } = state;
  let fired = 0;
  for (const handle of jobs.neighboursOf(job, NEIGHBOURS)) {
    if (fired === limit || budget.isSpent) break;
    if (!jobs.timers.isDue(handle, entry.timeMs)) continue;
    if (queue !== undefined && !jobs.timers.isIn(queue, handle)) continue;
    fireJob(state, entry, jobs.store.load(handle), budget);
    fired += 1;
  }
  return fired;
}

function fireJob(state: JobsState, entry: EntryContext, job: JobEntry, budget: WorkBudget): void {
  entry.subject = job;
  const fire = timerHandlerOf(job, entry.timeMs);
  budget.spend(job, () => fire(state, entry, job));
  assert(job.dueMs === undefined || job.dueMs > entry.timeMs, 'J10 a timer that fired is due no more');
  // The end of a called job changes its caller too, which the budget below feature level 14 doesn't notice by itself.
  if (job.calledBy === undefined || !FINAL_JOB_STATES.has(job.state)) return;
  const caller = state.jobs.find(job.calledBy.jobId);
  if (caller !== undefined && !FINAL_JOB_STATES.has(caller.state)) budget.spendOn(caller);
}

function timerHandlerOf(job: JobEntry, timeMs: number): typeof fireJobTimer {
  const { journal } = job;
  if (journal?.cleanUp !== undefined && isCleaningUp(job) && cleanUpEndMs(journal.cleanUp) <= timeMs)
    return timeOutCleanUp;
  if ((journal?.cleanUp?.awaitsHandlersUntilMs ?? Infinity) <= timeMs) return fireHandlerWaitTimer;
  return journal?.waitsFor === undefined ? fireJobTimer : fireWaitTimer;
}

function fireHandlerWaitTimer(state: JobsState, entry: EntryContext, job: JobEntry): void {
  stopAwaitingHandlers(state, entry, job);
  // The job's own wait may be over too.
  if ((job.dueMs ?? Infinity) <= entry.timeMs) timerHandlerOf(job, entry.timeMs)(state, entry, job);
}

function fireQueueTimer(state: JobsState, entry: EntryContext, timed: Timed): void {
  switch (timed.timerKind) {
    case 'queue': {
      const setup = timed as QueueSetup;
      entry.subject = `queue ${setup.queue}`;
      const limit = state.limits.findBySetupId(setup.queue);
      if (setup.timedPause === undefined) state.setups.refill(setup, entry.timeMs);
      else if (limit === undefined) endTimedPause(state, entry, setup.queue);
      else endTimedLimitPause(state, entry, limit);
      break;
    }
    case 'keyBucket': {
      const bucket = timed as KeyBucket;
      entry.subject = `queue ${bucket.queue}`;
      const limiter = state.limiterOf(bucket.queue) as Limiter;
      limiter.rates?.refill(bucket, entry.timeMs);
      settleKey(state, entry, limiter, bucket.key);
      break;
    }
    case 'schedule':
    case 'key':
    case 'keyPause':
      throw new InvariantViolation(`J10 a timer of kind ${timed.timerKind} is not fired here`);
    default:
      unreachable(timed.timerKind);
  }
  assert(timed.timerPlace < 0 || timed.dueMs > entry.timeMs, 'J10 a timer that fired is due no more');
}
