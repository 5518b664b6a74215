import type { EntryContext } from '../model/entry-context.js';
import { fireTimers } from './fire-timers.js';
import type { JobsState } from '../model/jobs-state.js';
import type { StoredReply } from '../model/commands/replies.js';
import { fitSpareBundles } from '../features/bundles/spare-bundles.js';
import { endSlice } from '../features/jobs/staged-jobs.js';
import { endRetention } from '../features/deletion/end-retention.js';
import { advanceSweep } from './advance-sweep.js';
import { expireValues } from '../services/values/expire-values.js';
import { expireKeptJobs } from '../life-cycle/keep-jobs.js';

/**
 * Applies the `advanceTime` command. It fires the timers that are due at the command's timestamp, earliest first. If a
 * large submission is waiting to become jobs, it also processes one batch of that submission. Bundles, values and
 * finished jobs whose time is over are dropped, and one sweep advances by a slice. The work per command is limited, so
 * the reply tells the leader whether to send another `advanceTime` at once.
 */
export function advanceTime(state: JobsState, entry: EntryContext): StoredReply {
  const slice = state.staged.firstDue(entry.timeMs);
  if (slice !== undefined) endSlice(state, entry, slice);
  state.bundles.expire();
  expireValues(state, entry);
  state.keys.forgetExpired(entry.timeMs, state.options.maxJobsPerSlice);
  state.keyReservations.forgetExpired(entry.timeMs, state.options.maxJobsPerSlice);
  fitSpareBundles(state);
  expireKeptJobs(state, entry);
  endRetention(state, entry);
  advanceSweep(state, entry);
  const fired = fireTimers(state, entry);
  // Each `advanceTime` command creates only one batch of a large submission's jobs. The leader normally pauses between
  // these commands, so that other commands can run. If many jobs are waiting to be created, ask the leader to skip that
  // pause.
  const areSlicesPilingUp = state.staged.acceptedJobCount > state.options.maxJobsPerCommand;
  const nextDueMs = Math.min(
    state.nextTimerMs,
    state.jobs.retentionEnds.nextDueMs,
    state.keptJobs.nextDueMs,
    state.valuesDueMs,
  );
  return {
    type: 'timeAdvanced',
    fired,
    moreDue: areSlicesPilingUp || state.sweeps.size > 0 || nextDueMs <= entry.timeMs,
  };
}
