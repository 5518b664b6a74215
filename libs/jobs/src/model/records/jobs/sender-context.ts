import type { JobSpec } from './job.js';
import { withoutTraceContext } from './trace-context.js';

// The libraries take a job's trace context and limit key from the request or job that sends it. So these can differ
// between two submissions of the same work, and an idempotency key ignores them.

/** Whether the job, one of its steps or its `onFailure` job has a limit key. */
export function hasLimitKeys({ limitKey, task, onFailure }: JobSpec): boolean {
  if (limitKey !== undefined) return true;
  if (task.kind === 'workflow' && task.steps.some(({ job }) => hasLimitKeys(job))) return true;
  return onFailure !== undefined && hasLimitKeys(onFailure);
}

/** Returns the spec without trace context and limit keys. */
export function withoutSenderContext(spec: JobSpec): JobSpec {
  return withoutLimitKeys(withoutTraceContext(spec));
}

function withoutLimitKeys<Spec extends JobSpec>(spec: Spec): Spec {
  if (!hasLimitKeys(spec)) return spec;
  const { task, onFailure } = spec;
  const steps = task.kind === 'workflow' && task.steps.map((step) => ({ ...step, job: withoutLimitKeys(step.job) }));
  return Object.assign({}, spec, {
    limitKey: undefined,
    task: steps ? { ...task, steps } : task,
    onFailure: onFailure && withoutLimitKeys(onFailure),
  });
}
