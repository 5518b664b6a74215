import type { BundleRef, JobSpec, Task, WorkflowTask } from '../jobs/job.js';

const NONE: readonly BundleRef[] = [];

/** A workflow may have thousands of steps, which mostly name the same bundles. */
const workflowBundles = new WeakMap<WorkflowTask, readonly BundleRef[]>();

/** Returns the bundles that a job, its steps and its `onFailure` job name. A bundle may be listed more than once. */
export function bundlesOf({ task, onFailure }: Pick<JobSpec, 'task' | 'onFailure'>): readonly BundleRef[] {
  const own = bundlesOfTask(task);
  return onFailure === undefined ? own : [...own, ...bundlesOfTask(onFailure.task)];
}

function bundlesOfTask(task: Task): readonly BundleRef[] {
  if (task.kind === 'exec') return task.files ?? NONE;
  if (task.kind !== 'workflow') return NONE;
  let bundles = workflowBundles.get(task);
  if (bundles === undefined) {
    const all = task.steps.flatMap(({ job }) => bundlesOfTask(job.task));
    bundles = [...new Map(all.map((bundle) => [bundle.sha256, bundle])).values()];
    workflowBundles.set(task, bundles);
  }
  return bundles;
}
