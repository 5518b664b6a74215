import { assert, InvariantViolation, unreachable } from '@synod/base';
import type { EntryContext } from './entry-context.js';
import type { JobsState } from './jobs-state.js';
import type { KeyBucket } from '../features/queues/key-rates.js';
import type { QueueSetup } from '../features/queues/queue-setup.js';
import type { StoredReply } from './replies.js';
import type { Timed } from '../collections/timer-index.js';
import { fireJobTimer } from '../features/jobs/transitions.js';
import { endSlice } from '../features/jobs/handlers/staged-jobs.js';

/** The most timers that one command fires, so that it stays quick to apply. Changing this needs a new feature level. */
export const MAX_TIMERS_PER_COMMAND = 1_000;

/**
 * Applies the `advanceTime` command. It fires the timers that are due at the command's timestamp, earliest first. If a
 * large submission is waiting to become jobs, it also processes one batch of that submission. Bundles whose time is
 * over are dropped. The work per command is limited, so the reply tells the leader whether to send another
 * `advanceTime` at once.
 */
export function advanceTime(state: JobsState, entry: EntryContext): StoredReply {
  const slice = state.staged.firstDue(entry.timeMs);
  if (slice !== undefined) endSlice(state, entry, slice);
  state.bundles.expire();
  let fired = 0;
  for (; fired < MAX_TIMERS_PER_COMMAND && state.nextTimerMs <= entry.timeMs; fired += 1) fireNext(state, entry);
  // Each `advanceTime` command creates only one batch of a large submission's jobs. The leader normally pauses between
  // these commands, so that other commands can run. If many jobs are waiting to be created, ask the leader to skip that
  // pause.
  const areSlicesPilingUp = state.staged.acceptedJobCount > state.options.maxJobsPerCommand;
  return {
    type: 'timeAdvanced',
    fired,
    moreDue: areSlicesPilingUp || state.nextTimerMs <= entry.timeMs,
  };
}

/** Fires the earliest timer. Of timers that are due at the same time, those of jobs fire first. */
function fireNext(state: JobsState, entry: EntryContext): void {
  const job = state.jobs.timers.firstDue(state.nextTimerMs);
  if (job !== undefined) {
    fireJobTimer(state, entry, job);
    assert(job.dueMs === undefined || job.dueMs > entry.timeMs, 'J10 a timer that fired is due no more');
    return;
  }
  const timed = state.timers.firstDue(entry.timeMs) as Timed;
  fire(state, entry, timed);
  assert(timed.timerPlace < 0 || timed.dueMs > entry.timeMs, 'J10 a timer that fired is due no more');
}

function fire(state: JobsState, entry: EntryContext, timed: Timed): void {
  switch (timed.timerKind) {
    case 'queue':
      state.queues.fireTimer(timed as QueueSetup, entry.timeMs);
      break;
    case 'keyBucket':
      state.queues.fireKeyTimer(timed as KeyBucket, entry.timeMs);
      break;
    case 'schedule':
    case 'key':
      throw new InvariantViolation(`J10 no timer of kind ${timed.timerKind} is in the index`);
    default:
      unreachable(timed.timerKind);
  }
}
