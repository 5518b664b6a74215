import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { isSweepOfCalls, sweepCalledJobs } from '../features/calls/cancel-called-jobs.js';
import { restartKeyRatesSlice } from '../features/cluster-time/restart-rates.js';
import { reindexSlice } from '../features/queues/reindex.js';
import { endOthersSlice } from '../features/schedules/end-others.js';
import { wakeSlice } from '../features/run-waits/wake-slice.js';

/** Does one slice of the sweep whose turn it is, if there is a sweep. */
export function advanceSweep(state: JobsState, entry: EntryContext): void {
  const sweep = state.sweeps.oldest;
  if (sweep === undefined) return;
  if (isSweepOfCalls(sweep)) return sweepCalledJobs(state, entry);
  if (sweep.action === 'restartRates') return restartKeyRatesSlice(state, sweep);
  entry.subject = `${sweep.action === 'reindex' ? 'queue' : 'schedule'} ${sweep.name}`;
  if (sweep.action === 'reindex') reindexSlice(state, state.queues.ensure(sweep.name));
  else if (sweep.action === 'wake') wakeSlice(state, sweep);
  else endOthersSlice(state, entry, sweep, sweep.remaining);
}
