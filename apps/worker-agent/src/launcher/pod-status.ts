import type { WireObservedPodInput } from '@synod/wire';
import { JOB_CONTAINER } from './kubernetes/objects.js';
import type { Cause, ContainerStatus, Pod, PodStatus } from './kubernetes/objects.js';

type Observation = Omit<WireObservedPodInput, 'name'>;
type Termination = NonNullable<NonNullable<ContainerStatus['state']>['terminated']>;

/** Kubernetes gives these reasons to a container that it has lost track of, and that may still run. */
const UNCERTAIN_ENDS: readonly unknown[] = ['ContainerStatusUnknown', 'Unknown'];
const START_FAILURES: readonly unknown[] = ['StartError', 'ContainerCannotRun'];
const ORDINARY_WAITS: readonly unknown[] = ['ContainerCreating', 'PodInitializing', undefined];
/** No retry by the kubelet can end these waits. */
const HOPELESS_WAITS: readonly unknown[] = ['InvalidImageName', 'ErrImageNeverPull'];

/** Says what has become of a pod. Only the job's container counts, because another container may never end. */
export function observePod({ spec, status = {} }: Pod): Observation {
  const { terminated, waiting } = status.containerStatuses?.find(({ name }) => name === JOB_CONTAINER)?.state ?? {};
  const eviction = evictionOf(status);
  if (terminated !== undefined && !UNCERTAIN_ENDS.includes(terminated.reason)) {
    if (eviction !== undefined) return { outcome: 'POD_OUTCOME_STOPPED', status: eviction };
    const limit = spec.containers?.find(({ name }) => name === JOB_CONTAINER)?.resources?.limits?.['memory'];
    return endOf(terminated, limit);
  }
  if (status.phase === 'Failed') {
    return { outcome: 'POD_OUTCOME_ABANDONED', status: eviction ?? initFailureOf(status) ?? textOf(status) };
  }
  if (waiting !== undefined && HOPELESS_WAITS.includes(waiting.reason)) {
    return { outcome: 'POD_OUTCOME_FAILED', status: textOf(waiting) };
  }
  return { status: eviction ?? waitOf(status) ?? '' };
}

function endOf(terminated: Termination, memoryLimit: string | undefined): Observation {
  const { reason, exitCode, message = '' } = terminated;
  if (reason === 'OOMKilled') {
    const limit =
      memoryLimit === undefined ? 'no memory limit' : `a memory limit of ${memoryLimit}, with Synod's share`;
    return { outcome: 'POD_OUTCOME_FAILED', status: `out of memory (OOMKilled): the job's container has ${limit}` };
  }
  if (START_FAILURES.includes(reason)) return { outcome: 'POD_OUTCOME_FAILED', status: textOf(terminated) };
  // This is the status of the runtime, which reports that of the job itself.
  return {
    outcome: 'POD_OUTCOME_STOPPED',
    status: exitCode === 0 ? '' : `exit status ${exitCode} ${lastLine(message)}`,
  };
}

function evictionOf(status: PodStatus): string | undefined {
  if (status.reason === 'Evicted') return textOf(status);
  const disruption = status.conditions?.find((it) => it.type === 'DisruptionTarget' && it.status === 'True');
  return disruption && textOf(disruption);
}

function initFailureOf({ initContainerStatuses = [] }: PodStatus): string | undefined {
  const failed = initContainerStatuses.find(({ state }) => (state?.terminated?.exitCode ?? 0) !== 0);
  if (failed?.state?.terminated === undefined) return undefined;
  const { reason, message = '' } = failed.state.terminated;
  return `the init container ${failed.name} failed: ${textOf({ reason: reason ?? '', message: lastLine(message) })}`;
}

function waitOf({
  conditions = [],
  initContainerStatuses = [],
  containerStatuses = [],
}: PodStatus): string | undefined {
  const unscheduled = conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False');
  const needed = [...initContainerStatuses, ...containerStatuses.filter(({ name }) => name === JOB_CONTAINER)];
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
