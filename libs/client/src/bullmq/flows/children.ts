// A parent's children are the steps that its step needs. The flow's record has their states, so no child is fetched
// unless its value, its error or the job itself is asked for.
import type { Job } from '../../index.js';
import { ignoring } from '../errors.js';
import type { Child } from '../jobs/envelope.js';
import { findParent, getRecord, readEnvelope } from '../jobs/find.js';
import { collect, mapInParallel } from '../lists.js';
import type { Scope } from '../scope.js';

const KIND_OF_FAILURE = {
  wait: 'unprocessed',
  failParent: 'failed',
  continueParent: 'ignored',
  ignore: 'ignored',
  removeDependency: 'removed',
};
/** For more children than this, listing the steps of their flow is cheaper than a request for each child. */
const MAX_FETCHED_SINGLY = 100;
const LIST_PAGE_SIZE = 1_000;

export interface Dependency extends Child {
  /** BullMQ's word for how the child stands. */
  readonly kind: string;
  readonly flowId: string;
}

export interface FetchedDependency extends Dependency {
  readonly job: Job;
}

async function readNeeds(scope: Scope, parent: Job | undefined, namedStates: readonly ('succeeded' | 'failed')[]) {
  const flowId = parent?.parent;
  if (!parent || !flowId) return undefined;
  const reading = scope.client.bullmqReads.stepNeeds(flowId, parent.part ?? '', namedStates);
  const needs = await reading.catch(ignoring('notFound'));
  return needs && { parent, flowId, needs };
}

/** Counts a job's children of each kind. */
export async function countDependencies(scope: Scope, id: string): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  const add = (kind: string, count: number) => counts.set(kind, (counts.get(kind) ?? 0) + count);
  const found = await readNeeds(scope, await findParent(scope, id), ['failed']);
  if (!found) return counts;
  for (const [state, { count }] of found.needs) {
    if (state !== 'failed') add(state === 'succeeded' ? 'processed' : 'unprocessed', count);
  }
  const failed = new Set(found.needs.get('failed')?.names);
  // Only the parent's payload says what each child's failure means.
  const { children = [] } = failed.size > 0 ? await readEnvelope(scope, found.parent) : {};
  for (const { step, onFailure } of children) if (failed.has(step)) add(KIND_OF_FAILURE[onFailure], 1);
  return counts;
}

export async function readDependencies(scope: Scope, id: string): Promise<Dependency[]> {
  const parent = await findParent(scope, id);
  const { children = [] } = parent?.parent ? await readEnvelope(scope, parent) : {};
  const found = children.length > 0 && (await readNeeds(scope, parent, ['succeeded', 'failed']));
  if (!found) return [];
  const { flowId, needs } = found;
  const succeeded = new Set(needs.get('succeeded')?.names);
  const failed = new Set(needs.get('failed')?.names);
  return children.map((child) => {
    if (failed.has(child.step)) return { flowId, kind: KIND_OF_FAILURE[child.onFailure], ...child };
    return { flowId, kind: succeeded.has(child.step) ? 'processed' : 'unprocessed', ...child };
  });
}

/** Adds their jobs to children of one parent. Leaves out a child whose flow has been removed meanwhile. */
export async function fetchDependencies(scope: Scope, children: readonly Dependency[]): Promise<FetchedDependency[]> {
  const jobs = new Map((await readJobs(scope, children)).map((job) => [job?.part, job]));
  return children.flatMap((child) => {
    const job = jobs.get(child.step);
    return job ? [{ job, ...child }] : [];
  });
}

async function readJobs(scope: Scope, children: readonly Dependency[]): Promise<(Job | undefined)[]> {
  const [first] = children;
  if (!first || children.length <= MAX_FETCHED_SINGLY)
    return mapInParallel(children, ({ flowId, step }) => getRecord(scope, `${flowId}.${step}`));
  const steps = scope.client.list({ parent: first.flowId, pageSize: LIST_PAGE_SIZE });
  return (await collect(steps).catch(ignoring('notFound'))) ?? [];
}
