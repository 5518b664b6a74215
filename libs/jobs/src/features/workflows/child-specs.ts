import { WORKER_ID_LABEL } from '../placement/constraints.js';
import type { JobSpec, Step } from '../jobs/job.js';
import { PARTS_LABEL } from './records.js';

/** A step as a job: labels and priority of its workflow count where it has none of its own. */
export function stepSpec(workflow: JobSpec, { job, forEach, items }: Step): JobSpec {
  const isLoop = forEach !== undefined || items !== undefined;
  return {
    ...(workflow.priority === undefined ? {} : { priority: workflow.priority }),
    ...(workflow.waitForWorker ? { waitForWorker: true } : {}),
    ...(isLoop ? { array: { size: 0, maxRunning: 0, maxFailed: 0 } } : {}),
    ...job,
    labels: { ...workflow.labels, ...job.labels },
    workerLabels: { ...workflow.workerLabels, ...job.workerLabels, [PARTS_LABEL]: '' },
  };
}

/** An index of an array or a broadcast as a job: without what is said of the whole. */
export function indexSpec(parent: JobSpec): JobSpec {
  const {
    array: _array,
    broadcast: _broadcast,
    onFailure: _onFailure,
    delayMs: _delay,
    runAtMs: _runAt,
    ...spec
  } = parent;
  return { ...spec, workerLabels: { ...spec.workerLabels, [PARTS_LABEL]: '' } };
}

/** For this worker and no other. */
export function pinnedSpec(spec: JobSpec, workerId: string): JobSpec {
  return { ...spec, constraints: [`${WORKER_ID_LABEL} = ${workerId}`, ...(spec.constraints ?? [])] };
}
