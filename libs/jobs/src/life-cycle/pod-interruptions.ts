// A pod can't tell why Kubernetes stops it, and the kubelet writes the reason only after the pod has exited. So the
// pod's report is set aside, and its attempt stays active until a launcher reports the reason or `lostAfter` has passed.
import type { AttemptReport } from '../model/commands/commands.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { POD_REASONS_LEVEL } from '../model/records/feature-levels.js';
import type { AttemptEnd } from '../model/records/jobs/job.js';
import { MAX_EXCUSED_LOSSES } from '../model/records/options.js';
import type { PodWorker } from '../model/records/workers/pod.js';
import type { JobEntry } from '../model/storage/job-entry.js';

/** Sets the report aside if it is from a pod that Kubernetes has stopped. Returns whether it did. */
export function deferInterruption(
  state: JobsState,
  entry: EntryContext,
  workerId: string,
  { end, causedByHost }: AttemptReport,
): boolean {
  if (!causedByHost || end?.outcome !== 'lost' || state.featureLevel < POD_REASONS_LEVEL) return false;
  const worker = state.workers.get(workerId);
  if (worker?.pod === undefined) return false;
  const { errorType, stdoutTail, stderrTail } = end;
  const interruption = { hasStarted: errorType !== 'notStarted', stdoutTail, stderrTail };
  state.workers.setPod(worker, { ...worker.pod, interruption });
  entry.events.push({ type: 'workerChanged', workerId, incarnation: worker.incarnation, state: 'online', isPod: true });
  return true;
}

/** Completes the end of the job's active attempt with what its interrupted pod has reported. */
export function withInterruption(state: JobsState, job: JobEntry, end: AttemptEnd): AttemptEnd {
  const interruption = activePod(state, job)?.interruption;
  if (interruption === undefined) return end;
  const { hasStarted, ...tails } = interruption;
  const message = `Kubernetes stopped its pod: ${end.message}`;
  return { ...end, ...tails, message, ...(!hasStarted && end.outcome === 'lost' && { errorType: 'notStarted' }) };
}

/** Returns the message for an attempt whose pod has exited after an interruption, and whose `lostAfter` has passed. */
export function missingReason(state: JobsState, job: JobEntry): string | undefined {
  if (activePod(state, job)?.interruption === undefined) return undefined;
  return job.activeAttempt?.pod?.status || 'no launcher reported the reason within lostAfter';
}

/** Whether a disruption of its pod keeps the loss of the job's active attempt from counting. */
export function isExcusedByDisruption(state: JobsState, job: JobEntry): boolean {
  return activePod(state, job)?.disrupted === true && job.drainedAttempts < MAX_EXCUSED_LOSSES;
}

function activePod(state: JobsState, { activeAttempt }: JobEntry): PodWorker | undefined {
  return activeAttempt?.pod === undefined ? undefined : state.workers.get(activeAttempt.workerId)?.pod;
}
