import { estimateBytes } from '../../../record-declarations/estimate-bytes.js';
import { jobSpec } from './job.js';
import type { JobSpec } from './job.js';

/**
 * Estimates the size of specs that are encoded together. A task is stored once if all specs have it, as the runs of a
 * schedule and the tasks of an array do. As soon as one spec has another task, each may be stored in full.
 */
export function estimateSpecsBytes(specs: readonly JobSpec[]): number {
  const [first] = specs;
  if (first === undefined) return 0;
  const bytes = specs.reduce((sum, spec) => sum + estimateBytes(spec), 0);
  const shareTask = specs.every(({ task }) => jobSpec.fields.task.equal(task, first.task));
  return shareTask ? bytes - (specs.length - 1) * estimateBytes(first.task) : bytes;
}
