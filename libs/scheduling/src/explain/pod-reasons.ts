import { awaitsPod, launcherRefusal } from '@synod/jobs';
import type { JobRecord, JobSpec, JobsView, WorkerRecord } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';

/** Says why an assigned job has no running pod yet. Returns undefined if the job doesn't wait for a pod. */
export function podReason({ attempts }: JobRecord): PendingReason | undefined {
  const attempt = attempts.at(-1);
  if (attempt?.pod === undefined || attempt.end !== undefined || !awaitsPod(attempt)) return undefined;
  const { name, status, quota } = attempt.pod;
  if (quota !== undefined) {
    return {
      code: 'pod',
      message: `its pod ${name} waits for room in the quota ${quota.name}: ${status}`,
      remedy: 'wait for other pods to end, or raise the quota; its start timeout stands still meanwhile',
      untilMs: undefined,
    };
  }
  const waiting = name === '' ? `${attempt.workerId} is about to create its pod` : `its pod ${name} has not started`;
  return {
    code: 'pod',
    message: `${waiting}${status === '' ? '' : `: ${status}`}`,
    remedy:
      name === ''
        ? 'wait for the launcher'
        : `wait until its start timeout; if Kubernetes has accepted the pod, see: kubectl describe pod ${name} -n NAMESPACE`,
    untilMs: undefined,
  };
}

/** Says that the job's pod has been stopped, while its attempt waits for Kubernetes' reason. */
export function stoppedPodSummary(view: Pick<JobsView, 'worker'>, { attempts }: JobRecord): string | undefined {
  const attempt = attempts.at(-1);
  if (attempt?.pod === undefined || attempt.end !== undefined) return undefined;
  if (view.worker(attempt.workerId)?.pod?.interruption === undefined) return undefined;
  return `Kubernetes has stopped its pod ${attempt.pod.name}: the attempt ends when a launcher reports the reason, or after lostAfter`;
}

/** Says what Kubernetes did to the job's last pod, if that pod has ended with a problem. */
export function endedPodNote({ attempts }: JobRecord): string {
  const attempt = attempts.findLast(({ end }) => end !== undefined);
  if (attempt?.pod === undefined || attempt.pod.status === '' || attempt.state === 'succeeded') return '';
  return `; the pod ${attempt.pod.name} of attempt ${attempt.attempt}: ${attempt.pod.status}`;
}

/** Says why none of the launchers among these workers takes the job. Returns undefined if one may, or there is none. */
export function refusalOfLaunchers(workers: readonly WorkerRecord[], spec: JobSpec): string | undefined {
  const { task } = spec;
  if (task.kind !== 'exec') return undefined;
  const refusals = workers.flatMap(({ launcher }) => (launcher ? [launcherRefusal(launcher, { ...spec, task })] : []));
  return refusals.includes(undefined) ? undefined : refusals[0];
}
