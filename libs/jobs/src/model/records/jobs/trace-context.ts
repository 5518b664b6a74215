import type { JobSpec, Step } from './job.js';

// Trace context travels in a job's labels. It says which request submitted the job, and not what the job does.

/** These names decide what an idempotency key matches, so a change needs a new feature level. */
const TRACE_LABELS: ReadonlySet<string> = new Set(['traceparent', 'tracestate', 'baggage', 'sentry-trace']);

export function isTraceLabel(name: string): boolean {
  return TRACE_LABELS.has(name);
}

/** Whether the job, one of its steps or its `onFailure` job has a trace label. */
export function hasTraceContext({ labels, task, onFailure }: JobSpec): boolean {
  for (const name in labels) if (isTraceLabel(name)) return true;
  if (task.kind === 'workflow' && task.steps.some(({ job }) => hasTraceContext(job))) return true;
  return onFailure !== undefined && hasTraceContext(onFailure);
}

/** Returns the spec as it would have been submitted outside any trace. */
export function withoutTraceContext<Spec extends JobSpec>(spec: Spec): Spec {
  if (!hasTraceContext(spec)) return spec;
  const { task, onFailure } = spec;
  const labels: Record<string, string> = {};
  for (const [name, value] of Object.entries(spec.labels)) if (!isTraceLabel(name)) labels[name] = value;
  return Object.assign({}, spec, {
    labels,
    task: task.kind === 'workflow' ? { ...task, steps: task.steps.map(untracedStep) } : task,
    onFailure: onFailure && withoutTraceContext(onFailure),
  });
}

function untracedStep(step: Step): Step {
  return { ...step, job: withoutTraceContext(step.job) };
}
