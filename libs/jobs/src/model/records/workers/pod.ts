import { added, count, flag, only, orUndefined, text, texts } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

/** The pod template of a job that names none. */
export const DEFAULT_POD_TEMPLATE = 'default';

export const podLauncher = record({
  /** How long a job may wait for a pod to start. */
  startTimeoutMs: count,
  /** The pod templates, each with the queues that may use it. An empty list stands for all queues. */
  templates: list(record({ name: text, queues: texts })),
});
/** What a launcher offers. A launcher is a worker that creates a Kubernetes pod for each of its attempts. */
export type PodLauncher = ValueOf<typeof podLauncher>;

export const attemptPod = record({
  /** Empty until the launcher has asked for the pod's credential. */
  name: text,
  /** The pod must claim the attempt by this time. A wait for a quota postpones it when the wait ends. */
  startByMs: count,
  /** What Kubernetes last said about a problem of the pod. Empty if there is none. */
  status: text,
  /** Set if the state was restored while the attempt was unclaimed. The pod may have run it since the backup. */
  mayHaveStarted: added(only(true), 'mayHaveStarted'),
  /** Set while the pod waits for room in a Kubernetes quota, which is named as `NAMESPACE/NAME`. */
  quota: added(record({ name: text, sinceMs: count }), 'quota'),
});
/** The pod of an attempt. The attempt is on the launcher until the pod claims it, and then on the pod. */
export type AttemptPod = ValueOf<typeof attemptPod>;

export const podWorker = record({
  launcherId: text,
  jobId: text,
  /** SHA-256 of the pod's credential. */
  credentialHash: text,
  /** The incarnation of the process that has claimed the attempt. */
  claimedBy: orUndefined(count),
  /** When the attempt ended. The pod stays until its output is copied. */
  endedAtMs: orUndefined(count),
  /** Set if Kubernetes has signalled the pod, and the pod has stopped its job. The attempt waits for the reason. */
  interruption: added(record({ hasStarted: flag, stdoutTail: text, stderrTail: text }), 'interruption'),
  /** Set if a launcher has seen that the cluster takes the pod away, as for a drain or the pressure on a node. */
  disrupted: added(only(true), 'disrupted'),
});
/** Marks a worker as a pod, which runs one attempt and is then forgotten. Its worker id is the pod's name. */
export type PodWorker = ValueOf<typeof podWorker>;

/** Returns the pod as it is if its wait for a quota ends now. The wait doesn't count towards its start deadline. */
export function afterQuota({ quota, ...pod }: AttemptPod, nowMs: number): AttemptPod {
  return { ...pod, startByMs: pod.startByMs + Math.max(0, nowMs - (quota?.sinceMs ?? nowMs)) };
}

/** Whether the attempt waits on a launcher for its pod. */
export function awaitsPod({
  pod,
  workerId,
}: {
  readonly pod?: AttemptPod | undefined;
  readonly workerId: string;
}): boolean {
  return pod !== undefined && pod.name !== workerId;
}
