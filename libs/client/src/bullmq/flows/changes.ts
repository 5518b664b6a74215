import { isFinal, type Job } from '../../index.js';
import { ignoring, refuse, warn } from '../errors.js';
import { JOBS_PER_REQUEST } from '../jobs/bulk.js';
import { getRecord, isVisible } from '../jobs/find.js';
import { collect } from '../lists.js';
import { handlerOf } from '../names.js';
import type { Scope } from '../scope.js';
import { waitingParents } from './parents.js';

/** Removes a whole flow. Returns false, and removes nothing, if one of its jobs is active. */
export async function removeFlow(scope: Scope, flowId: string): Promise<boolean> {
  const flow = await getRecord(scope, flowId);
  if (flow?.parts?.running) return false;
  if (flow && !isFinal(flow.state)) {
    await scope.client.cancel(flowId, { force: true });
    await scope.client.wait(flowId);
  }
  await scope.client.delete(flowId, { immediate: true }).catch(ignoring('notFound'));
  return true;
}

/**
 * Returns the flows of unfinished jobs that are to be removed. BullMQ removes a parent of the same queue together with
 * its last child, and then nothing is left of the flow. Any other case would change a flow, and is refused.
 */
export async function flowsEmptiedBy(scope: Scope, jobs: readonly Job[]): Promise<ReadonlySet<string>> {
  const jobIds = new Set(jobs.map(({ jobId }) => jobId));
  const flowIds = new Set(jobs.flatMap(({ parent }) => parent ?? []));
  for (const flowId of flowIds) {
    const { spec, parts } = await scope.client.get(flowId);
    const goesOn = parts?.steps.some(
      ({ state, jobId }) => (state === 'ready' || state === 'running') && !jobIds.has(jobId),
    );
    if (goesOn || spec.queue !== scope.queue) refuse('Removing a part of a flow', "remove the flow's root first");
  }
  return flowIds;
}

/** Refuses to empty a queue with jobs that a flow from another queue needs. That flow's root would wait for ever. */
export async function checkNoPartOfOtherFlows(scope: Scope): Promise<void> {
  const steps = [...(await unsucceededSteps(scope)), ...(await waitingParents(scope, true))];
  const flows = new Map<string, Job | undefined>();
  for (const step of steps) {
    const { parent = '' } = step;
    if (!flows.has(parent)) flows.set(parent, await getRecord(scope, parent));
    const flow = flows.get(parent);
    if (!flow || flow.cancelRequested || flow.spec.queue === scope.queue) continue;
    if (await isNeededInFlow(scope, step))
      refuse(
        'Removing a part of a flow',
        `first obliterate the queue ${flow.spec.queue}, or remove the flow's root there`,
      );
  }
}

async function unsucceededSteps(scope: Scope): Promise<Job[]> {
  const { client, queue } = scope;
  const filter = {
    queue,
    handler: handlerOf(queue),
    states: ['waiting', 'ready', 'assigned', 'running', 'failed'],
  } as const;
  // Most queues have no steps, and two counts spare reading all their jobs.
  const [withSteps, withoutSteps] = await Promise.all([
    client.bulk.count({ ...filter, childJobs: true }),
    client.bulk.count(filter),
  ]);
  if (withSteps.total === withoutSteps.total) return [];
  const jobs = await collect(client.list({ ...filter, childJobs: true, view: 'summary', pageSize: JOBS_PER_REQUEST }));
  return jobs.filter((job) => job.parent && isVisible(scope, job));
}

/** Whether the job's flow is running, or can't go on without this job. */
export async function isNeededInFlow(scope: Scope, { parent, part = '', state }: Job): Promise<boolean> {
  if (!parent) return false;
  const flow = await getRecord(scope, parent);
  if (flow && !isFinal(flow.state)) return true;
  if (!isFinal(state)) return true;
  const steps = flow?.parts?.steps ?? [];
  if (state === 'succeeded' || steps.find(({ name }) => name === part)?.allowedFailures) return false;
  // A parent that another child's failure has started no longer waits for this job.
  return steps.some(({ needs, jobId }) => part in needs && jobId === '');
}

/** A workflow's retry also repeats the steps downstream, while BullMQ never runs a completed parent again. */
export async function checkRetryInFlow({ client }: Scope, { parent = '', part = '' }: Job): Promise<void> {
  const { state, parts } = await client.get(parent);
  if (!isFinal(state))
    refuse(
      'Retrying a job while its flow is running',
      'give the job attempts, or retry it when the other jobs have ended',
    );
  const repeated = new Set([part]);
  // A flow's steps are listed with the children before their parents.
  for (const step of parts?.steps ?? []) {
    if (!Object.keys(step.needs).some((name) => repeated.has(name))) continue;
    if (step.state === 'succeeded') refuse('Retrying a job whose parent has completed', 'add it again as a new job');
    if (step.state === 'failed') warn('On Synod, retrying a child also retries the parent that it has failed.');
    repeated.add(step.name);
  }
}
