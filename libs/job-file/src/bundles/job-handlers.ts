import type { HandlerTaskSpec, JobSpec } from '@synod/client';
import { withStepJob } from '../read/steps.js';

/** Lists the handler tasks of a job, of its steps and of their `onFailure` jobs. */
export function handlersOf({ handler, workflow, onFailure }: JobSpec): HandlerTaskSpec[] {
  return [
    ...(handler === undefined ? [] : [handler]),
    ...(workflow?.steps.flatMap((step) => handlersOf(step.job)) ?? []),
    ...(onFailure === undefined ? [] : handlersOf(onFailure)),
  ];
}

/** Returns a copy of the job in which each task that {@link handlersOf} lists is replaced. */
export function mapHandlers(job: JobSpec, replace: (task: HandlerTaskSpec) => HandlerTaskSpec): JobSpec {
  const copy = job.onFailure === undefined ? job : { ...job, onFailure: mapHandlers(job.onFailure, replace) };
  if (copy.handler !== undefined) return { ...copy, handler: replace(copy.handler) };
  if (copy.workflow === undefined) return copy;
  const steps = copy.workflow.steps.map((step) => withStepJob(step, mapHandlers(step.job, replace)));
  return { ...copy, workflow: { ...copy.workflow, steps } };
}
