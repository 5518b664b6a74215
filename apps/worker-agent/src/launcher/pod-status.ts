import type { WireObservedPodInput } from '@synod/wire';
import { JOB_CONTAINER } from './kubernetes/objects.js';
import type { Cause, Container, ContainerStatus, Pod, PodStatus } from './kubernetes/objects.js';

type Observation = Omit<WireObservedPodInput, 'name'>;
type Termination = NonNullable<NonNullable<ContainerStatus['state']>['terminated']>;

/** Kubernetes gives these reasons to a container that it has lost track of, and that may still run. */
const UNCERTAIN_ENDS: readonly unknown[] = ['ContainerStatusUnknown', 'Unknown'];
const START_FAILURES: readonly unknown[] = ['StartError', 'ContainerCannotRun'];
const ORDINARY_WAITS: readonly unknown[] = ['ContainerCreating', 'PodInitializing', undefined];
/** No retry by the kubelet can end these waits. */
const HOPELESS_WAITS: readonly unknown[] = ['InvalidImageName', 'ErrImageNeverPull'];
const DELETED = 'the pod was deleted';
const LOST_TRACK = "Kubernetes has lost track of the pod's containers, as after a restart of their node";
/** A container that Kubernetes has stopped exits with one of these. The kubelet may write the reason a little later. */
const STATUSES_AFTER_STOP = [0, 137, 143];

/** The reasons with which the kubelet ends a pod, matched against `reason: message`. The first match counts. */
const POD_ENDS: readonly (readonly [RegExp, 'failure' | 'disruption'])[] = [
  // The pod has a setting that its node doesn't support. The scheduler ignores that, so a new pod fares no better.
  [/^(SysctlForbidden|AppArmor|PodOS|SMTAlignmentError|InitContainerRestartPolicyForbidden)/, 'failure'],
  [/^(SupplementalGroupsPolicyNotSupported|PodLevelResourcesNotSupported|PodFeatureUnsupported)/, 'failure'],
  // The node is under pressure, or refuses the pod. After a restart, a kubelet may even refuse a running pod.
  [/^Evicted: The node |: Pod was rejected/, 'disruption'],
  [/^(OutOf|NodeAffinity|NodePorts|TaintToleration|UnexpectedAdmissionError)/, 'disruption'],
  // The node shuts down, is gone, or needs the room for a critical pod.
  [/^(Terminated|Shutdown|NodeShutdown|NodeLost|Preempting)/, 'disruption'],
  // The pod has exceeded its own limit on storage, that of a container or an emptyDir, or its activeDeadlineSeconds.
  [/^(Evicted|DeadlineExceeded)/, 'failure'],
];

/** Says what has become of a pod. Only the job's container counts, because another container may never end. */
export function observePod(pod: Pod, isDeleted = pod.metadata.deletionTimestamp !== undefined): Observation {
  const { spec, status = {} } = pod;
  const { running, terminated, waiting } = status.containerStatuses?.find(isJob)?.state ?? {};
  const end = terminated && !UNCERTAIN_ENDS.includes(terminated.reason) ? terminated : undefined;
  const isOver = isDeleted || status.phase === 'Failed' || status.phase === 'Succeeded';
  const reason = textOf(status);
  const kind = POD_ENDS.find(([pattern]) => pattern.test(reason))?.[1];
  const condition = status.conditions?.find((it) => it.type === 'DisruptionTarget' && it.status === 'True');

  if (condition !== undefined || kind === 'disruption') {
    const disruption = { disrupted: true, status: reason || textOf(condition ?? {}) };
    // The kubelet writes its own condition only after the containers have ended, even if it has lost their statuses.
    const hasEnded = end !== undefined || (condition?.reason === 'TerminationByKubelet' && running === undefined);
    if (hasEnded) return { ...disruption, outcome: 'POD_OUTCOME_STOPPED' };
    return isOver ? { ...disruption, outcome: 'POD_OUTCOME_ABANDONED' } : disruption;
  }
  if (kind === 'failure') return running ? { status: reason } : failed(reason);
  if (end !== undefined) return endOf(end, spec.containers?.find(isJob), { isDeleted, isOver, reason });
  if (isDeleted) return { outcome: 'POD_OUTCOME_ABANDONED', status: waitOf(status) ?? DELETED };
  if (isOver) return initFailureOf(pod) ?? { outcome: 'POD_OUTCOME_ABANDONED', status: reason || LOST_TRACK };
  if (waiting !== undefined && HOPELESS_WAITS.includes(waiting.reason)) return failed(textOf(waiting));
  return { status: waitOf(status) ?? '' };
}

/** Judges a job's container that has ended neither by a disruption nor at a limit of its pod. */
function endOf(
  terminated: Termination,
  container: Container | undefined,
  pod: { readonly isDeleted: boolean; readonly isOver: boolean; readonly reason: string },
): Observation {
  const { reason, exitCode, message = '' } = terminated;
  if (reason === 'OOMKilled') {
    const memoryLimit = container?.resources?.limits?.['memory'];
    const limit =
      memoryLimit === undefined ? 'no memory limit' : `a memory limit of ${memoryLimit}, with Synod's share`;
    return failed(`out of memory (OOMKilled): the job's container has ${limit}`);
  }
  if (START_FAILURES.includes(reason)) return failed(textOf(terminated));
  if (!pod.isOver && STATUSES_AFTER_STOP.includes(exitCode)) return { status: '' };
  if (pod.isDeleted || pod.reason !== '') return { outcome: 'POD_OUTCOME_STOPPED', status: pod.reason || DELETED };
  // The kubelet writes no reason into the pod when it stops a container for a failed probe or hook.
  const checks = Object.entries({
    livenessProbe: container?.['livenessProbe'],
    startupProbe: container?.['startupProbe'],
    'postStart hook': container?.lifecycle?.postStart,
  }).flatMap(([name, check]) => (check === undefined ? [] : name));
  if (exitCode === 143 && checks.length > 0) return failed(`the ${checks.join(' or ')} of the job's container failed`);
  // This is the status of the runtime, which reports that of the job itself.
  return {
    outcome: 'POD_OUTCOME_STOPPED',
    status: exitCode === 0 ? '' : `exit status ${exitCode} ${lastLine(message)}`,
  };
}

/** A sidecar is an init container too, but the kubelet restarts it, and stops it when the pod ends. */
function initFailureOf({ spec, status }: Pod): Observation | undefined {
  for (const { name, state } of status?.initContainerStatuses ?? []) {
    const { exitCode = 0, reason, message = '' } = state?.terminated ?? {};
    const isSidecar = spec.initContainers?.some((it) => it.name === name && it['restartPolicy'] === 'Always');
    if (exitCode === 0 || isSidecar || UNCERTAIN_ENDS.includes(reason)) continue;
    const cause = textOf({ reason: reason ?? '', message: lastLine(message) });
    return failed(`the init container ${name} failed with exit status ${exitCode}: ${cause}`);
  }
  return undefined;
}

function failed(status: string): Observation {
  return { outcome: 'POD_OUTCOME_FAILED', status };
}

function isJob({ name }: { readonly name: string }): boolean {
  return name === JOB_CONTAINER;
}

function waitOf({
  conditions = [],
  initContainerStatuses = [],
  containerStatuses = [],
}: PodStatus): string | undefined {
  const unscheduled = conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False');
  const needed = [...initContainerStatuses, ...containerStatuses.filter(isJob)];
  const waits = needed.map(({ state }) => state?.waiting);
  const cause = unscheduled ?? waits.find((waiting) => !ORDINARY_WAITS.includes(waiting?.reason));
  return cause && textOf(cause);
}

function textOf({ reason, message }: Cause): string {
  return [reason, message].filter(Boolean).join(': ');
}

function lastLine(text: string): string {
  return text.trimEnd().split('\n').at(-1) ?? '';
}
