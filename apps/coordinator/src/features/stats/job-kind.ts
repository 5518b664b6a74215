import type { JobRecord } from '@synod/jobs';

/**
 * How a job counts in figures. Job lists show `single` jobs and `parent` jobs (workflows and arrays). Workers run
 * `single` jobs and `child` jobs.
 */
export type JobKind = 'single' | 'parent' | 'child';

/** Returns undefined for a step that is itself an array. Its workflow and its tasks already count for it. */
export function kindOf({ part, parts }: JobRecord): JobKind | undefined {
  if (part === undefined) return parts === undefined ? 'single' : 'parent';
  return parts === undefined ? 'child' : undefined;
}
