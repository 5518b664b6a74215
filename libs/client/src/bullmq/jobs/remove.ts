import type { IQueueBackend } from 'bullmq';
import { isFinal, type Job, type JobSetFilter } from '../../index.js';
import { ignoring, ownedByScheduler, refuse, retryOnConflict, warn } from '../errors.js';
import { checkNoPartOfOtherFlows, flowsEmptiedBy, isNeededInFlow, removeFlow } from '../flows/changes.js';
import { ROOT_STEP } from '../flows/ids.js';
import { FLOW_LABELS } from '../flows/parents.js';
import { chunksOf, collect, mapInParallel } from '../lists.js';
import { handlerOf, keyOf } from '../names.js';
import { resetSettings } from '../queue-settings.js';
import { isNextRun } from '../schedulers/ids.js';
import { schedulesOf } from '../schedulers/methods.js';
import { belongsToScheduler } from '../schedulers/pending-runs.js';
import { readQueue, type Scope } from '../scope.js';
import { actOnUnchanged, deleteFinished, JOBS_PER_REQUEST } from './bulk.js';
import { hasKeptJob } from './deduplication.js';
import { findJob, getRecord, isIdOnlyInPayload, readId } from './find.js';
import { stateOf } from './json.js';
import { FINISHED_STATES, summariesIn } from './list.js';
import { endAllTtls, endTtls } from './throttle.js';
import { deleteWithoutRecord } from './without-record.js';

const KEPT_JOB_STAYS =
  "On Synod, removing a job doesn't discard the job that keepLastIfActive has kept to run after it.";

/**
 * Removes a job that is not active. Returns false if the job has finished since it was read, and rejects with `aborted`
 * if it has changed in another way.
 */
async function removeJob(scope: Scope, job: Job): Promise<boolean> {
  if (await hasKeptJob(scope, [job])) warn(KEPT_JOB_STAYS);
  const isRemoved = await removeRecord(scope, job);
  if (isRemoved) await endTtls(scope, [job]);
  return isRemoved;
}

async function removeRecord({ client }: Scope, { jobId, state, revision: ifRevision }: Job): Promise<boolean> {
  if (isFinal(state)) {
    await client.delete(jobId, { ifRevision, immediate: true }).catch(ignoring('notFound'));
    return true;
  }
  // Cancelling is enough for an unfinished job, because its spec says that it isn't kept afterwards.
  const reply = await client.cancel(jobId, { ifRevision }).catch(ignoring('notFound'));
  return reply?.alreadyFinal === false;
}

/**
 * Removes the jobs that have changed since they were listed, if they are still in their state or in one of `states`. A
 * prefetched job that comes back from a lost worker is still waiting, but has a new revision.
 */
async function removeChanged(scope: Scope, jobs: readonly Job[], states: readonly string[]): Promise<string[]> {
  // Most of these jobs have started, and the dry run saves reading them one by one.
  const { jobIds } = await scope.client.bulk.cancel({
    jobIds: jobs.map(({ jobId }) => jobId),
    filter: { states: ['waiting', 'ready'] },
    dryRun: true,
  });
  const unstartedIds = new Set(jobIds);
  const unstarted = jobs.filter(({ jobId }) => unstartedIds.has(jobId));
  const removed = await mapInParallel(unstarted, (listed) =>
    retryOnConflict(async () => {
      const job = await getRecord(scope, listed.jobId);
      return job !== undefined && [stateOf(listed), ...states].includes(stateOf(job)) && removeRecord(scope, job);
    }),
  );
  return unstarted.filter((_job, index) => removed[index]).map(({ jobId }) => jobId);
}

/** Reads what a job's summary lacks. Returns the summary if the job has gone. */
async function wholeRecordOf(scope: Scope, summary: Job): Promise<Job> {
  return (await getRecord(scope, summary.jobId)) ?? summary;
}

/** Returns the past time by which a job's list is sorted, or 0 for a list by due time or priority. */
function listedTimeOf(job: Job): number {
  const state = stateOf(job);
  return state === 'delayed' || state === 'prioritized' ? 0 : (job.finishedAtMs ?? job.submittedAtMs);
}

/** Removes jobs that no flow or scheduler needs, and returns them. */
async function removeBatch(scope: Scope, jobs: readonly Job[], states: readonly string[]): Promise<Job[]> {
  const finished = jobs.filter(({ state }) => isFinal(state));
  const unfinished = jobs.filter(({ state }) => !isFinal(state));
  const deletedIds = await deleteFinished(scope, finished);
  const cancelledIds = await actOnUnchanged(unfinished, (selection) => scope.client.bulk.cancel(selection));
  const changed = unfinished.filter(({ jobId }) => !cancelledIds.has(jobId));
  const removedIds = new Set([...deletedIds, ...cancelledIds, ...(await removeChanged(scope, changed, states))]);
  const removed = jobs.filter(({ jobId }) => removedIds.has(jobId));
  await endTtls(scope, removed);
  return removed;
}

/**
 * Returns for each job whether it was removed. A finished job stays if it has changed since it was read. An unfinished
 * job stays if it has left its state for one that is not among `states`.
 */
export async function removeJobs(
  scope: Scope,
  jobs: readonly Job[],
  states: readonly string[] = [],
): Promise<boolean[]> {
  const isPendingStep = ({ parent, state }: Job) => parent !== undefined && !isFinal(state);
  const removedFlows = new Set<string | undefined>();
  for (const flowId of await flowsEmptiedBy(scope, jobs.filter(isPendingStep))) {
    if (await removeFlow(scope, flowId)) removedFlows.add(flowId);
  }
  const isNeeded = await mapInParallel(jobs, async (job) => {
    const mayBePendingRun = job.scheduleId && !isFinal(job.state);
    return isPendingStep(job) || (mayBePendingRun && belongsToScheduler(scope, await wholeRecordOf(scope, job)));
  });
  const removable = jobs.filter((_job, index) => !isNeeded[index]);
  if (await hasKeptJob(scope, removable)) warn(KEPT_JOB_STAYS);
  const removed = new Set<Job>();
  for (const batch of chunksOf(removable, JOBS_PER_REQUEST)) {
    for (const job of await removeBatch(scope, batch, states)) removed.add(job);
  }
  return jobs.map((job) => (isPendingStep(job) ? removedFlows.has(job.parent) : removed.has(job)));
}

async function cancelAll({ client }: Scope, filter: JobSetFilter): Promise<void> {
  let cursor: string | undefined;
  do {
    cursor = (await client.bulk.cancel({ filter, force: true, cursor })).nextCursor;
  } while (cursor);
}

/** Returns 1 if the job is gone, and 0 if it is active, which BullMQ calls locked. */
async function removeById(scope: Scope, id: string, removeChildren: boolean): Promise<number> {
  const job = await findJob(scope, id);
  if (!job && (await isNextRun(scope, id))) throw ownedByScheduler(id);
  if (!job) {
    await deleteWithoutRecord(scope, { uniqueKey: keyOf('id', id) });
    return 1;
  }
  if (stateOf(job) === 'active') return 0;
  if (await belongsToScheduler(scope, job)) throw ownedByScheduler(id);
  if (job.parent && job.part === ROOT_STEP && removeChildren) return Number(await removeFlow(scope, job.parent));
  if (await isNeededInFlow(scope, job)) refuse('Removing a part of a flow', "remove the flow's root with its children");
  // The cluster refuses to delete a finished job that has been retried meanwhile, or whose flow still runs.
  const isRemoved = await removeJob(scope, job).catch(ignoring('failedPrecondition'));
  if (isRemoved === undefined) return 0;
  return isRemoved ? 1 : removeById(scope, id, removeChildren);
}

/** Removes at most `limit` of a state's listed jobs that haven't changed after `untilMs`, and returns their ids. */
async function cleanListed(scope: Scope, type: string, untilMs: number, limit: number): Promise<string[]> {
  if (limit === 0) return [];
  const jobs: Job[] = [];
  for await (const job of summariesIn(scope, type)) {
    if (listedTimeOf(job) > untilMs) break;
    const changedAtMs = job.finishedAtMs ?? job.startedAtMs ?? job.submittedAtMs;
    if (changedAtMs > untilMs) continue;
    if (isFinal(job.state) && (await isNeededInFlow(scope, job))) {
      warn("On Synod, clean leaves the finished jobs that an unfinished flow needs. Remove the flow's root instead.");
    } else if (jobs.push(job) === limit) {
      break;
    }
  }
  const ids = await mapInParallel(jobs, async (job) =>
    readId(scope, isIdOnlyInPayload(job) ? await wholeRecordOf(scope, job) : job),
  );
  const removed = await removeJobs(scope, jobs);
  return ids.filter((_id, index) => removed[index]);
}

/** Like {@link cleanListed}, but also removes the finished jobs that have lost their records. */
async function clean(scope: Scope, type: string, untilMs: number, limit: number): Promise<string[]> {
  const states = FINISHED_STATES[type];
  if (states === undefined) return cleanListed(scope, type, untilMs, limit);
  const conditions = { states, untilMs: Math.max(0, Math.floor(untilMs)) };
  const oldest = await deleteWithoutRecord(scope, conditions, limit);
  const listed = await cleanListed(scope, type, untilMs, limit - oldest.length);
  if (listed.length === 0) return oldest;
  // The search for jobs without a record ends at the first job that has one, so it may find more now.
  const hidden = await deleteWithoutRecord(scope, conditions, limit - oldest.length - listed.length);
  return [...oldest, ...listed, ...hidden];
}

export function removeMethods(scope: Scope) {
  const { client, queue } = scope;
  return {
    remove: (id, removeChildren) => retryOnConflict(() => removeById(scope, id, removeChildren)),

    async drain(delayed) {
      const types = ['waiting', 'prioritized', ...(delayed ? ['delayed'] : [])];
      const jobs = await Promise.all(types.map((type) => collect(summariesIn(scope, type))));
      await removeJobs(scope, jobs.flat(), types);
    },

    async cleanJobsByState(type, untilMs, limit = 0) {
      // BullMQ cleans only those active jobs that no worker holds, and the cluster has none.
      if (type === 'active') return [];
      return clean(scope, type, untilMs, limit > 0 ? limit : Infinity);
    },

    async obliterate({ force }) {
      if (!force && (await readQueue(scope))?.running) throw new Error('Cannot obliterate queue with active jobs');
      await checkNoPartOfOtherFlows(scope);
      for (const { scheduleId } of await schedulesOf(scope))
        await client.schedules.delete(scheduleId).catch(ignoring('notFound'));
      for (const filter of [
        { queue, labels: FLOW_LABELS },
        { queue, handler: handlerOf(queue), childJobs: true },
      ]) {
        await cancelAll(scope, filter);
        const states = ['succeeded', 'failed', 'cancelled'] as const;
        const finished = await collect(client.list({ ...filter, states, view: 'summary', pageSize: JOBS_PER_REQUEST }));
        await deleteFinished(scope, finished);
      }
      await deleteWithoutRecord(scope, { states: ['succeeded', 'failed'] });
      // A `ttl` may outlast its job, so nothing shows whether the queue has one.
      await endAllTtls(scope);
      await resetSettings(scope);
      return 0;
    },
  } satisfies Partial<IQueueBackend>;
}
