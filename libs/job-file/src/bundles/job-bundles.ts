import type { Bundle, JobSpec } from '@synod/client';
import { withStepJob } from '../read/steps.js';

/** Lists the bundles of a job, of its steps and of their `onFailure` jobs. A bundle may appear more than once. */
export function bundlesOf({ exec, workflow, onFailure }: JobSpec): Bundle[] {
  return [
    ...((exec ?? workflow)?.files ?? []),
    ...(workflow?.steps.flatMap((step) => bundlesOf(step.job)) ?? []),
    ...(onFailure === undefined ? [] : bundlesOf(onFailure)),
  ];
}

/** Returns a copy of the job in which each bundle that {@link bundlesOf} lists is replaced. */
export function mapBundles(job: JobSpec, replace: (bundle: Bundle) => Bundle): JobSpec {
  const withFiles = <Task extends { readonly files?: readonly Bundle[] }>(task: Task): Task =>
    task.files === undefined ? task : { ...task, files: task.files.map(replace) };
  const copy = job.onFailure === undefined ? job : { ...job, onFailure: mapBundles(job.onFailure, replace) };
  if (copy.exec !== undefined) return { ...copy, exec: withFiles(copy.exec) };
  if (copy.workflow === undefined) return copy;
  const steps = copy.workflow.steps.map((step) => withStepJob(step, mapBundles(step.job, replace)));
  return { ...copy, workflow: { ...withFiles(copy.workflow), steps } };
}
