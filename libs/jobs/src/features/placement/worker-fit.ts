import { unreachable } from '@synod/base';
import { coversQueue } from '../access/tokens.js';
import { meetsConstraint } from './constraints.js';
import { hasResources } from './resources.js';
import type { ReadyClass } from '../../state-machine/state-machine-port.js';
import type { WorkerDescription } from '../workers/worker.js';

/** What a job needs of a worker; a `ReadyClass` and a `JobSpec` both say it. */
export interface WorkerNeeds extends Pick<ReadyClass, 'resources' | 'constraints'> {
  readonly task: ReadyClass['task'];
  readonly workerLabels: Readonly<Record<string, string>>;
  /** Absent: any will do. */
  readonly queue?: string;
}

/**
 * Whether a worker can run jobs with these needs at all, full or not: it runs such tasks, has all labels and resources, meets all constraints and may serve the queue.
 * The one rule for the planner, which proposes, and for the state machine, which checks.
 */
export function workerFits(
  worker: Pick<WorkerDescription, 'runsExec' | 'runsHttp' | 'handlers' | 'labels' | 'token'> & {
    readonly workerId?: string;
  },
  needs: WorkerNeeds,
): boolean {
  const { task, workerLabels } = needs;
  if (!runsTask(worker, task)) return false;
  if (worker.token !== undefined && needs.queue !== undefined && !coversQueue(worker.token, needs.queue)) return false;
  for (const label in workerLabels) {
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
    case 'workflow':
      return false;
    default:
      return unreachable(task);
  }
}
