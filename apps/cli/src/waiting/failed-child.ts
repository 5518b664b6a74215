import { SynodClientError, type Job, type JobState, type SynodClient } from '@synod/client';

/** The most child jobs that are examined in one workflow or array. */
const MAX_EXAMINED = 100;

export interface FailedChild {
  /** The name under which users address the child job, such as `ID.load` or `ID.convert.0`. */
  readonly name: string;
  readonly job: Job;
}

/**
 * Finds the child job whose output explains why a workflow or an array has failed: the first one that failed, or else
 * the first one that was stopped, as after a timeout. Returns undefined for other jobs, if that child never ran, or if
 * the cluster doesn't answer.
 */
export async function failedChildOf(client: SynodClient, parent: Job): Promise<FailedChild | undefined> {
  if (parent.state !== 'failed') return undefined;
  try {
    return await search(client, parent, parent.jobId);
  } catch (error) {
    if (error instanceof SynodClientError) return undefined;
    throw error;
  }
}

async function search(client: SynodClient, { jobId, parts }: Job, path: string): Promise<FailedChild | undefined> {
  if (parts === undefined) return undefined;
  // A step that was allowed to fail doesn't explain the failure.
  const allowed = parts.steps.filter(({ allowedFailures }) => allowedFailures !== undefined);
  const allowedNames = new Set(allowed.map(({ name }) => name));
  const states: JobState[] =
    parts.failed > allowed.filter(({ state }) => state === 'failed').length ? ['failed'] : ['cancelled'];
  let examined = 0;
  for await (const child of client.list({ parent: jobId, states, view: 'summary', pageSize: MAX_EXAMINED })) {
    if (allowedNames.has(child.part ?? '')) continue;
    const name = `${path}.${child.part}`;
    const found =
      child.attempts.length > 0 ? { name, job: await client.get(child.jobId) } : await search(client, child, name);
    examined += 1;
    if (found !== undefined || examined === MAX_EXAMINED) return found;
  }
  return undefined;
}
