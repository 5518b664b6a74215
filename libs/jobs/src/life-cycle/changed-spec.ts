import type { JobSpec } from '../model/records/jobs/job.js';

/** A new priority, a new queue, or both. An undefined field stays as it is. */
export interface SpecChange {
  readonly priority: number | undefined;
  readonly queue: string | undefined;
}

/**
 * Returns the spec with the new priority and queue, or the same object if nothing changes. Priority 0 is stored as an
 * absent field, as in a submission.
 */
export function changedSpec(spec: JobSpec, { priority = spec.priority ?? 0, queue = spec.queue }: SpecChange): JobSpec {
  if (priority === (spec.priority ?? 0) && queue === spec.queue) return spec;
  const { priority: _, ...rest } = spec;
  return priority === 0 ? { ...rest, queue } : { ...rest, queue, priority };
}
