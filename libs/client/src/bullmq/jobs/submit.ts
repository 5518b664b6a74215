// A flow's workflow holds the `jobId` of its root, even for a while after that root has been removed.
import type { JobSpec, SubmitResult } from '../../index.js';
import { ignoring } from '../errors.js';
import { ROOT_STEP } from '../flows/ids.js';
import { mapInParallel } from '../lists.js';
import type { Scope } from '../scope.js';
import { findStep, getRecord } from './find.js';

/** Submits a job, and returns its id in Synod or that of the job it duplicates. */
export async function submitJob(scope: Scope, spec: JobSpec): Promise<string> {
  return settle(scope, spec, await scope.client.submit(spec));
}

export async function submitJobs(scope: Scope, specs: readonly JobSpec[]): Promise<string[]> {
  const results = await scope.client.submitBatch(specs);
  return mapInParallel([...results.entries()], ([index, result]) => settle(scope, specs[index] as JobSpec, result));
}

/** Submits a job again if it was only the duplicate of a flow that has lost its root. */
async function settle(scope: Scope, spec: JobSpec, { jobId, duplicate }: SubmitResult): Promise<string> {
  if (!duplicate || !spec.keep?.freesKey) return jobId;
  const { client } = scope;
  const holder = await getRecord(scope, jobId);
  const rootScope = { ...scope, queue: spec.queue ?? scope.queue };
  if (!holder?.spec.workflow || (await findStep(rootScope, holder, ROOT_STEP))) return jobId;
  await client.delete(jobId, { immediate: true }).catch(ignoring('notFound'));
  return (await client.submit(spec)).jobId;
}
