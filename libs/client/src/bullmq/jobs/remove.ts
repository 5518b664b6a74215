import type { IQueueBackend } from 'bullmq';
import { isFinal, type Job, type JobSetFilter } from '../../index.js';
import { ignoring, ownedByScheduler, refuse, retryOnConflict, warn } from '../errors.js';
import { flowsEmptiedBy, isNeededInFlow, removeFlow } from '../flows/changes.js';
import { ROOT_STEP } from '../flows/ids.js';
import { FLOW_LABELS } from '../flows/parents.js';
import { collect, mapInParallel } from '../lists.js';
import { handlerOf } from '../names.js';
import { resetSettings } from '../queue-settings.js';
import { isNextRun } from '../schedulers/ids.js';
import { schedulesOf } from '../schedulers/methods.js';
import { belongsToScheduler } from '../schedulers/pending-runs.js';
import { readQueue, type Scope } from '../scope.js';
import { hasKeptJob } from './deduplication.js';
import { findJob, getRecord, readId } from './find.js';
import { stateOf } from './json.js';
import { jobsIn } from './list.js';
import { hasRunningTtl, isThrottling, warnOfLastingTtl } from './throttle.js';

/** Removes a job that is not active. Rejects with `aborted` if the job has changed since it was read. */
async function removeJob(scope: Scope, job: Job): Promise<void> {
  const { client } = scope;
  const { jobId, state, revision: ifRevision } = job;
  if (isThrottling(job)) warnOfLastingTtl();
  if (!isFinal(state) && (await hasKeptJob(scope, job)))
    warn("On Synod, removing a job doesn't discard the job that keepLastIfActive has kept to run after it.");
  // Cancelling is enough for an unfinished job, because its spec says that it isn't kept afterwards.
  const removal = isFinal(state)
    ? client.delete(jobId, { ifRevision, immediate: true })
    : client.cancel(jobId, { ifRevision });
  await removal.catch(ignoring('notFound'));
}

/**
 * Removes an unfinished job for as long as it is in one of `states`, and returns whether it was removed. A prefetched job
 * that comes back from a lost worker is still waiting, but has a new revision.
 */
function removeWhileIn(scope: Scope, listed: Job, states: readonly string[]): Promise<boolean> {
  let tries = 0;
  return retryOnConflict(async () => {
    tries += 1;
    const job = tries === 1 ? listed : await getRecord(scope, listed.jobId);
    if (!job || !states.includes(stateOf(job))) return false;
    await removeJob(scope, job);
    return true;
  });
}

/**
 * Returns for each job whether it was removed. A finished job stays if it has changed since it was read. An unfinished
 * job stays if it has left its state for one that is not among `states`.
 */
async function removeJobs(
  scope: Scope,
  jobs: readonly Job[],
  states: readonly string[] = [],
): Promise<(boolean | undefined)[]> {
  const isPendingStep = ({ parent, state }: Job) => parent !== undefined && !isFinal(state);
  const removedFlows = new Set<string | undefined>();
  for (const flowId of await flowsEmptiedBy(scope, jobs.filter(isPendingStep))) {
    if (await removeFlow(scope, flowId)) removedFlows.add(flowId);
  }
  return mapInParallel(jobs, async (job) => {
    if (isPendingStep(job)) return removedFlows.has(job.parent);
    if (await belongsToScheduler(scope, job)) return false;
    if (!isFinal(job.state)) return removeWhileIn(scope, job, [stateOf(job), ...states]);
    return removeJob(scope, job).then(() => true, ignoring('aborted', 'failedPrecondition'));
  });
}

async function cancelAll({ client }: Scope, filter: JobSetFilter): Promise<void> {
  let cursor: string | undefined;
  do {
    cursor = (await client.bulk.cancel({ filter, force: true, cursor })).nextCursor;
  } while (cursor);
}

export function removeMethods(scope: Scope) {
  const { client, queue } = scope;
  return {
    remove(id, removeChildren) {
      return retryOnConflict(async () => {
        const job = await findJob(scope, id);
        if (!job && (await isNextRun(scope, id))) throw ownedByScheduler(id);
        if (!job) return 1;
        if (stateOf(job) === 'active') return 0;
        if (await belongsToScheduler(scope, job)) throw ownedByScheduler(id);
        if (job.parent && job.part === ROOT_STEP && removeChildren) return Number(await removeFlow(scope, job.parent));
        if (await isNeededInFlow(scope, job))
          refuse('Removing a part of a flow', "remove the flow's root with its children");
        // A coordinator of 0.7 refuses a prefetched job whose worker doesn't answer. BullMQ takes 0 for a locked job.
        return (await removeJob(scope, job).then(() => 1, ignoring('failedPrecondition'))) ?? 0;
      });
    },

    async drain(delayed) {
      const types = ['waiting', 'prioritized', ...(delayed ? ['delayed'] : [])];
      const jobs = await Promise.all(types.map((type) => collect(jobsIn(scope, type))));
      await removeJobs(scope, jobs.flat(), types);
    },

    async cleanJobsByState(type, untilMs, limit) {
      // BullMQ cleans only those active jobs that no worker holds, and the cluster has none.
      if (type === 'active') return [];
      const jobs: Job[] = [];
      for await (const job of jobsIn(scope, type)) {
        if (job.submittedAtMs > untilMs) break;
        const changedAtMs = job.finishedAtMs ?? job.startedAtMs ?? job.submittedAtMs;
        if (changedAtMs > untilMs) continue;
        if (isFinal(job.state) && (await isNeededInFlow(scope, job))) {
          warn(
            "On Synod, clean leaves the finished jobs that an unfinished flow needs. Remove the flow's root instead.",
          );
        } else if (jobs.push(job) === limit) {
          break;
        }
      }
      const ids = await mapInParallel(jobs, (job) => readId(scope, job));
      const removed = await removeJobs(scope, jobs);
      return ids.filter((_id, index) => removed[index]);
    },

    async obliterate({ force }) {
      if (!force && (await readQueue(scope))?.running) throw new Error('Cannot obliterate queue with active jobs');
      for (const { scheduleId } of await schedulesOf(scope))
        await client.schedules.delete(scheduleId).catch(ignoring('notFound'));
      if (await hasRunningTtl(scope)) warnOfLastingTtl();
      for (const filter of [
        { queue, labels: FLOW_LABELS },
        { queue, handler: handlerOf(queue), childJobs: true },
      ]) {
        await cancelAll(scope, filter);
        const states = ['succeeded', 'failed', 'cancelled'] as const;
        await removeJobs(scope, await collect(client.list({ ...filter, states, view: 'summary', pageSize: 1_000 })));
      }
      await resetSettings(scope);
      return 0;
    },
  } satisfies Partial<IQueueBackend>;
}
