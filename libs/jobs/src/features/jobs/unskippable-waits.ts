import type { CommandRefusal } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import { HELD_CALLS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobRecord } from '../../model/records/jobs/job.js';
import { phaseOf } from '../../model/records/jobs/phase.js';
import { isStoppingCall } from '../../model/records/journals/journal.js';
import type { JobEntry } from '../../model/storage/job-entry.js';

/** Returns why neither a retry nor a new delay may end the job's wait. Undefined if they may, or if it doesn't wait. */
export function refusalToEndWait({
  jobId,
  waitReason,
  part,
  journal,
}: JobRecord | JobEntry): CommandRefusal | undefined {
  if (waitReason === 'stoppedHandler') return { code: 'jobAwaitsHandler', jobId };
  const name = journal?.waitsFor;
  if (name !== undefined && waitReason === 'message') return { code: 'jobAwaitsMessage', jobId, name };
  if (name !== undefined && waitReason === 'select') return { code: 'jobAwaitsSelect', jobId, name };
  if (waitReason !== 'signal' && waitReason !== 'scheduleRun' && waitReason !== 'call') return undefined;
  if (name !== undefined && waitReason === 'call') return { code: 'jobAwaitsCall', jobId, name };
  if (name !== undefined) return { code: 'jobAwaitsSignal', jobId, signalName: name };
  const upstream = part?.awaited && { scheduleId: part.awaited.scheduleId };
  return { code: 'jobAwaitsSignal', jobId, ...upstream };
}

/** A clean-up that awaits its called jobs has no timer, so it can't be delayed, even if it waits for its turn or key too. */
export function refusalOfDelay(state: JobsState, job: JobEntry): CommandRefusal | undefined {
  const awaitsCalledJobs = state.featureLevel >= HELD_CALLS_LEVEL && phaseOf(job) === 'awaitingCalledJobs';
  const call = awaitsCalledJobs ? job.journal?.entries.find(isStoppingCall) : undefined;
  return refusalToEndWait(job) ?? (call && { code: 'jobAwaitsCall', jobId: job.jobId, name: call.name });
}
