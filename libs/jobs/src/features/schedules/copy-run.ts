import { createJob, beginJob } from '../../life-cycle/create-job.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { Firing, JobSpec } from '../../model/records/jobs/job.js';
import type { JobOrigin } from '../../model/storage/job-origins.js';
import type { SharedSpec } from '../../model/storage/shared-specs.js';
import { keepRun } from './keep-runs.js';
import { markOtherValues, recordNewRun } from '../../services/run-days/record-days.js';
import { mustAwaitTurn } from '../../life-cycle/turns.js';
import { waitForTurn } from '../../life-cycle/begin-wait.js';

/**
 * Returns the firing for the copy of a run, which has this spec. Like a backfill, a copy repeats a past time on
 * request. Returns undefined for a spec with a unique key, because such a job may be merged into one of no schedule.
 */
export function firingOfCopy({ inputs, uniqueKey }: JobSpec): Firing | undefined {
  if (inputs?.schedule === undefined || uniqueKey !== undefined) return undefined;
  const { schedule, date } = inputs;
  return { ...schedule, origin: 'backfill', ...(date !== undefined && { date }) };
}

/** Creates the copy of a run as another run of its schedule, which may have been changed or deleted since. */
export function createRunCopy(
  state: JobsState,
  entry: EntryContext,
  shared: SharedSpec,
  { principal, source }: JobOrigin,
  copied: Firing,
): void {
  const firing = markOtherValues(state, copied, shared.spec.inputs);
  const job = createJob(state, entry, shared, state.jobs.origins.of(principal, source, firing));
  const schedule = state.schedules.get(firing.scheduleId);
  if (schedule !== undefined) {
    keepRun(state, schedule, job);
    recordNewRun(state, schedule, firing);
  }
  if (mustAwaitTurn(state, job)) waitForTurn(state, entry, job);
  else beginJob(state, entry, job);
}
