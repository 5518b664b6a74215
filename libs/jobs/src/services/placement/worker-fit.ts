import { unreachable } from '@synod/base';
import { coversQueue } from '../../model/records/cluster/tokens.js';
import { meetsConstraint } from '../../model/records/workers/constraints.js';
import { hasResources } from '../../model/records/workers/resources.js';
import type { ReadyClass } from '../../model/tables/queues/ready-view.js';
import type { WorkerDescription } from '../../model/records/workers/worker.js';
import { HOST_LABEL, launcherRefusal } from './pod-fit.js';

/** A job's requirements for a worker. Both `ReadyClass` and `JobSpec` satisfy this interface. */
export interface WorkerNeeds extends Pick<ReadyClass, 'resources' | 'constraints'> {
  readonly task: ReadyClass['task'];
  readonly workerLabels: Readonly<Record<string, string>>;
  /** The job's queue. If absent, the worker's access to the queue is not checked. */
  readonly queue?: string;
}

/**
 * Whether a worker can run jobs with these requirements, ignoring its current load. The worker must support the task
 * kind, have all labels and resources, meet all constraints and be allowed to serve the queue. The planner and the
 * state machine both use this function.
 */
export function workerFits(
  worker: Pick<WorkerDescription, 'runsExec' | 'runsHttp' | 'handlers' | 'labels' | 'token' | 'launcher'> & {
    readonly workerId?: string;
  },
  needs: WorkerNeeds,
): boolean {
  const { task, workerLabels } = needs;
  if (worker.launcher === undefined) {
    if (!runsTask(worker, task)) return false;
  } else if (task.kind !== 'exec' || launcherRefusal(worker.launcher, { ...needs, task }) !== undefined) {
    return false;
  }
  if (worker.token !== undefined && needs.queue !== undefined && !coversQueue(worker.token, needs.queue)) return false;
  for (const label in workerLabels) {
    if (label === HOST_LABEL) continue;
    if (!Object.hasOwn(worker.labels, label) || worker.labels[label] !== workerLabels[label]) return false;
  }
  if (needs.constraints?.some((text) => !meetsConstraint(worker, text))) return false;
  return hasResources(worker.labels, needs.resources);
}

function runsTask(
  worker: Pick<WorkerDescription, 'runsExec' | 'runsHttp' | 'handlers'>,
  task: WorkerNeeds['task'],
): boolean {
  switch (task.kind) {
    case 'exec':
      return worker.runsExec;
    case 'http':
      return worker.runsHttp === true;
    case 'handler':
      return worker.handlers.includes(task.handler);
    case 'wait':
    case 'workflow':
      return false;
    default:
      return unreachable(task);
  }
}
