import { SynodClientError, type Job, type JobState, type SynodClient } from '@synod/client';

/** The most child jobs that are examined in one workflow or array. */
const MAX_EXAMINED = 100;

export interface FailedChild {
  /** The child job's name, with the items on the way to it, such as `ID.load` or `ID.convert.0 (bern)`. */
  readonly name: string;
  readonly job: Job;
}

/**
 * Finds the child job whose output explains why a workflow or an array has failed: the first one that failed, or else
 * the first one that was stopped, as after a timeout. Returns undefined for other jobs, if that child has nothing to add, or if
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
  // A workflow's own failure already says why one of its steps has failed.
  const isInner = path.includes('.') || parts.steps.length === 0;
  let examined = 0;
  for await (const child of client.list({ parent: jobId, states, view: 'summary', pageSize: MAX_EXAMINED })) {
    if (allowedNames.has(child.part ?? '')) continue;
    const name = `${path}.${child.part}`;
    // An item or a step can fail without an attempt, for example if it is rejected or a parameter's value doesn't fit.
    const mayBeCause = child.attempts.length > 0 || (child.state === 'failed' && isInner);
    let found = await search(client, child, name);
    if (found === undefined && mayBeCause)
      found = { name: child.displayName ?? name, job: await client.get(child.jobId) };
    examined += 1;
    if (found !== undefined || examined === MAX_EXAMINED) return found;
  }
  return undefined;
}
