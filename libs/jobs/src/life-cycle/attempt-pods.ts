import type { JobsState } from '../model/jobs-state.js';
import { lossBackOffMs } from '../model/records/jobs/job-times.js';
import { afterQuota, awaitsPod } from '../model/records/workers/pod.js';
import type { AttemptPod, PodLauncher } from '../model/records/workers/pod.js';
import type { AttemptEntry } from '../model/storage/attempt-entry.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { WorkerEntry } from '../model/tables/workers/worker-entry.js';

/**
 * Returns the pod of a job's next attempt. If the last attempt was taken back from a launcher, its deadline and its
 * reason stay. Otherwise a pod that is deleted again and again would keep its job waiting forever. The time for which
 * the job has since waited for a launcher doesn't count.
 */
export function nextPod(job: JobEntry, { startTimeoutMs }: PodLauncher, nowMs: number): AttemptPod {
  const last = job.attempts.at(-1);
  const wasTakenBack = last?.end?.errorType === 'undelivered' && last.assignedAtMs >= (job.retriedAtMs ?? 0);
  if (!wasTakenBack || last.pod === undefined) return { name: '', startByMs: nowMs + startTimeoutMs, status: '' };
  const readyAtMs = (last.finishedAtMs ?? nowMs) + takeBackWaitMs(last.attempt, last.pod);
  const { startByMs, status } = afterQuota(last.pod, Math.min(readyAtMs, nowMs));
  return { name: '', startByMs: startByMs + Math.max(0, nowMs - readyAtMs), status };
}

/** Returns how long a job waits after this attempt was taken back. Behind a quota, a wait would cost it its place. */
export function takeBackWaitMs(attempt: number, pod: AttemptPod | undefined): number {
  return pod?.quota === undefined ? lossBackOffMs(attempt + 1) : 0;
}

/** Whether the attempt certainly hasn't started, because no pod has claimed it. */
export function isUnclaimed(attempt: AttemptEntry | undefined): boolean {
  return attempt !== undefined && awaitsPod(attempt) && attempt.pod?.mayHaveStarted !== true;
}

/** Updates the pod of an attempt that has ended on `worker`. A pod that has claimed nothing is removed. */
export function releasePod(state: JobsState, worker: WorkerEntry, { name }: AttemptPod, nowMs: number): void {
  if (worker.pod === undefined) state.workers.removePod(name);
  else state.workers.setPod(worker, { ...worker.pod, endedAtMs: nowMs });
}
