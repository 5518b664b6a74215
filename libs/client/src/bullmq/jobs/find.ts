import type { JobState } from 'bullmq';
import { isFinal, type Job, type JobFilter } from '../../index.js';
import { ifExpired, ignoring, missingJob, refuse, wrongState } from '../errors.js';
import { findFlowOfChild } from '../flows/find-flow.js';
import { ROOT_STEP, parseChildId } from '../flows/ids.js';
import { handlerOf, idOfKey, isHashOfId, keyOf } from '../names.js';
import { Recent } from '../recent.js';
import { isNextRun } from '../schedulers/ids.js';
import type { Scope } from '../scope.js';
import { loadEnvelope, type Envelope } from './envelope.js';
import { idOf, isPrefetched, stateOf } from './json.js';

const SYNOD_ID = /^j[\da-z]{16}$/;

const recentSteps = new Recent<Job>();

/** Finds a job by its BullMQ id. Each kind of id leads to an index, so a miss costs no scan. Loads no stored result. */
export async function findJob(scope: Scope, id: string): Promise<Job | undefined> {
  const own = scope.activeJobs.find(scope.queue, id);
  const job = await findRecord(scope, id);
  // The cluster learns late of a prefetched job's start.
  return own && job?.jobId === own.context.jobId && isPrefetched(job) ? { ...job, state: 'running' } : job;
}

/** Notes a job that is about to be returned to BullMQ, which may ask for its children next. */
export function noteStep({ client, queue }: Scope, id: string, job: Job | undefined): void {
  if (job?.parent) recentSteps.set(client, `${queue} ${id}`, job);
}

/** Finds a job in order to read its children. Its state may be out of date, because its children never change. */
export async function findParent(scope: Scope, id: string): Promise<Job | undefined> {
  // The summary of its flow spares the specs of all other steps.
  return recentSteps.get(scope.client, `${scope.queue} ${id}`) ?? findRecord(scope, id, 'summary');
}

async function findRecord(scope: Scope, id: string, view?: JobFilter['view']): Promise<Job | undefined> {
  const job = SYNOD_ID.test(id) ? await getRecord(scope, id) : await findGeneratedChild(scope, id);
  if (job && isVisible(scope, job)) return job;
  const holder = await findHolder(scope, id, view);
  if (holder?.spec.workflow) return findStep(scope, holder, ROOT_STEP);
  // A retry of the flow may have put the step back to waiting since its last job.
  const flow = holder?.parent && isFinal(holder.state) ? await getRecord(scope, holder.parent) : undefined;
  if (flow) return findStep(scope, flow, holder?.part ?? '');
  if (!holder || !isVisible(scope, holder)) return undefined;
  return view === 'summary' ? getRecord(scope, holder.jobId) : holder;
}

async function findGeneratedChild(scope: Scope, id: string): Promise<Job | undefined> {
  const child = parseChildId(id);
  if (!child) return undefined;
  const flow = await findFlowOfChild(scope, child.rootId, child.step);
  return flow && findStep(scope, flow, child.step);
}

/** Like {@link findJob}, but throws BullMQ's errors if the job is missing or in another state. */
export async function requireJob(scope: Scope, id: string, command: string, state?: JobState): Promise<Job> {
  const job = await findJob(scope, id);
  if (!job && (await isNextRun(scope, id)))
    refuse("Changing a scheduler's next run before it is due", 'upsert the scheduler, or add a job');
  if (!job) throw missingJob(id, command);
  if (state && stateOf(job) !== state) throw wrongState(id, state, command);
  return job;
}

/** Returns the newest job, step or workflow that was added with this `jobId`. */
function findHolder(scope: Scope, id: string, view?: JobFilter['view']): Promise<Job | undefined> {
  return newestWithKey(scope, keyOf('id', id), view);
}

export async function newestWithKey(
  { client, queue }: Scope,
  uniqueKey: string,
  view?: JobFilter['view'],
): Promise<Job | undefined> {
  for await (const job of client.list({ queue, uniqueKey, pageSize: 1, ...(view && { view }) })) return job;
  return undefined;
}

export async function findStep(
  scope: Scope,
  flow: Pick<Job, 'jobId' | 'cancelRequested'>,
  step: string,
): Promise<Job | undefined> {
  const job = await getRecord(scope, `${flow.jobId}.${step}`);
  if (!job) return undefined;
  // A workflow cancels the steps that need a failed step. In BullMQ they go on waiting, until the child is retried.
  const isBlocked = job.state === 'cancelled' && !job.cancelRequested && !job.attemptsNotKept && !flow.cancelRequested;
  const shown: Job = isBlocked ? { ...job, state: 'waiting', finishedAtMs: undefined } : job;
  return isVisible(scope, shown) ? shown : undefined;
}

export function getRecord({ client }: Scope, jobId: string): Promise<Job | undefined> {
  return client.get(jobId, { loadResult: false }).catch(ignoring('notFound', 'invalidArgument'));
}

export function isVisible({ queue }: Scope, job: Job): boolean {
  return (
    job.spec.handler?.handler === handlerOf(queue) && !job.removed && !job.attemptsNotKept && stateOf(job) !== 'unknown'
  );
}

export function readEnvelope({ client }: Scope, { jobId, spec }: Job): Promise<Envelope> {
  return loadEnvelope(client, { jobId }, spec);
}

/** Like {@link readEnvelope}, but a job that has outlived its stored payload can still be listed and cleaned. */
export function readShownEnvelope(scope: Scope, job: Job): Promise<Envelope> {
  const jobId = idOfKey(job.spec.alias ?? job.spec.uniqueKey);
  const name = job.spec.labels?.['name'] ?? '';
  return readEnvelope(scope, job).catch(
    ifExpired({ name, data: null, opts: jobId ? { jobId } : {}, timestamp: job.submittedAtMs }),
  );
}

/** Whether only the payload has the job's BullMQ id. That holds for the jobs of flows, and for ids that no key can hold. */
export function isIdOnlyInPayload({ parent, spec }: Job): boolean {
  return Boolean(parent) || isHashOfId(spec.alias ?? spec.uniqueKey);
}

/** Returns the job's BullMQ id. */
export async function readId(scope: Scope, job: Job): Promise<string> {
  if (isIdOnlyInPayload(job)) return idOf(await readShownEnvelope(scope, job), job.jobId);
  return idOfKey(job.spec.alias ?? job.spec.uniqueKey) ?? job.jobId;
}
