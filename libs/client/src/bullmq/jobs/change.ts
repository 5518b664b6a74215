import { setTimeout as sleep } from 'node:timers/promises';
import type { IQueueBackend } from 'bullmq';
import type { Job, JobSelection } from '../../index.js';
import { hasCode, ignoring, missingJob, refuse, retryOnConflict, warn } from '../errors.js';
import { checkRetryInFlow } from '../flows/changes.js';
import { collect, mapInParallel } from '../lists.js';
import { USE_PRIORITIES } from '../refusals.js';
import { schedulesOf } from '../schedulers/methods.js';
import type { Scope } from '../scope.js';
import { actOnUnchanged } from './bulk.js';
import { encode, type Envelope } from './envelope.js';
import { readEnvelope, requireJob } from './find.js';
import { stateOf } from './json.js';
import { summariesIn } from './list.js';
import { negated } from './spec.js';

const ASSIGNMENT_CHECK_MS = 50;
const MAX_ASSIGNMENT_CHECKS = 40;

/** Reads a job once its worker has started it or given it back, as a worker does that has just become full. */
async function requireSettledJob(scope: Scope, id: string, command: string): Promise<Job> {
  await scope.activeJobs.awaitOutcome(scope.queue, id);
  for (let checks = 1; ; checks += 1) {
    const job = await requireJob(scope, id, command);
    if (job.state !== 'assigned' || checks === MAX_ASSIGNMENT_CHECKS) return job;
    await sleep(ASSIGNMENT_CHECK_MS);
  }
}

function changedPayload(envelope: Envelope, change: Partial<Envelope>): Uint8Array {
  if (envelope.opts.parent || envelope.children) {
    refuse(
      'Changing the data or the counters of a job in a flow',
      'keep that state in its progress or in your database',
    );
  }
  return encode({ ...envelope, ...change });
}

export function changeMethods(scope: Scope) {
  const { client } = scope;

  async function rewrite(job: Job, change: Partial<Envelope>): Promise<void> {
    const payload = changedPayload(await readEnvelope(scope, job), change);
    await client.change(job.jobId, { payload, ifRevision: job.revision });
  }

  async function retry(job: Job): Promise<void> {
    if (job.parent) {
      await checkRetryInFlow(scope, job);
      await client.retry(`${job.parent}.${job.part}`);
    } else {
      await client.retry(job.jobId, { ifRevision: job.revision });
    }
  }

  async function retryAll(jobs: readonly Job[], state: 'succeeded' | 'failed'): Promise<void> {
    const retryMany = (selection: JobSelection) => client.bulk.retry({ ...selection, filter: { states: [state] } });
    const retriedIds = await actOnUnchanged(jobs, retryMany);
    // The bulk action also skips a job that the cluster refuses to retry. Retrying it alone throws that refusal.
    await mapInParallel(
      jobs.filter(({ jobId }) => !retriedIds.has(jobId)),
      (job) => retry(job).catch(ignoring('aborted', 'notFound')),
    );
  }

  return {
    promote(id) {
      return retryOnConflict(async () => {
        const { jobId, revision } = await requireJob(scope, id, 'promote', 'delayed');
        await client.change(jobId, { delayMs: 0, ifRevision: revision });
      });
    },

    changeDelay(id, delay) {
      const delayMs = Math.max(0, Math.ceil(delay));
      return retryOnConflict(async () => {
        const job = await requireJob(scope, id, 'changeDelay', 'delayed');
        const changedDelay = { delayMs, attempts: job.attempts.at(-1)?.attempt ?? 0 };
        if (job.parent)
          warn("On Synod, changeDelay moves a flow's job, but its property delay keeps the earlier value.");
        const payload = job.parent ? undefined : encode({ ...(await readEnvelope(scope, job)), changedDelay });
        await client.change(job.jobId, { delayMs, ...(payload && { payload }), ifRevision: job.revision });
      });
    },

    async promoteJobs() {
      if ((await schedulesOf(scope)).some(({ nextNominalMs }) => nextNominalMs !== undefined))
        warn("On Synod, promoteJobs doesn't start a scheduler's next run early. Add a job to run it now.");
      const jobs = await collect(summariesIn(scope, 'delayed'));
      await actOnUnchanged(jobs, (selection) => client.bulk.change({ ...selection, delayMs: 0 }));
      return 0;
    },

    async changePriority(id, priority, lifo) {
      if (lifo) refuse('The option lifo', USE_PRIORITIES);
      const job = await requireJob(scope, id, 'changePriority');
      if (!['waiting', 'prioritized', 'delayed'].includes(stateOf(job))) {
        refuse(
          `Changing the priority of a job that is ${stateOf(job)}`,
          'change it while the job is waiting or delayed',
        );
      }
      await client.change(job.jobId, { priority: negated(priority) });
    },

    async updateData({ id = '' }, data) {
      const active = scope.activeJobs.find(scope.queue, id);
      if (active) {
        const { jobId, fencingToken } = active.context;
        const payload = changedPayload(active.envelope, { data });
        return active.write(() => client.change(jobId, { payload, fencingToken }));
      }
      return retryOnConflict(async () => {
        const job = await requireSettledJob(scope, id, 'updateData');
        if (stateOf(job) === 'active')
          refuse("Changing an active job's data from elsewhere than its worker", 'do it in the processor');
        await rewrite(job, { data }).catch((error: unknown) => {
          throw hasCode(error, 'notFound') && error.facts.reason !== 'VALUE_EXPIRED'
            ? missingJob(id, 'updateData')
            : error;
        });
      });
    },

    retryFinishedJob({ id = '' }, state, { resetAttemptsMade, resetAttemptsStarted } = {}) {
      const read = () => requireJob(scope, id, 'reprocessJob', state);
      return retryOnConflict(async () => {
        if (resetAttemptsMade || resetAttemptsStarted) {
          const job = await read();
          const attempt = job.attempts.at(-1)?.attempt ?? 0;
          await rewrite(job, {
            ...(resetAttemptsMade && { madeResetAt: attempt }),
            ...(resetAttemptsStarted && { startedResetAt: attempt }),
          });
        }
        await retry(await read());
      });
    },

    async retryFinishedJobs(state = 'failed', _batchSize, finishedByMs = Infinity) {
      const jobs = (await collect(summariesIn(scope, state))).filter(
        ({ finishedAtMs = 0 }) => finishedAtMs <= finishedByMs,
      );
      const steps = jobs.filter(({ parent }) => parent);
      await mapInParallel(steps, (step) => checkRetryInFlow(scope, step));
      await retryAll(
        jobs.filter(({ parent }) => !parent),
        state === 'completed' ? 'succeeded' : 'failed',
      );
      // Only a finished workflow can be retried, so all of its steps go into one request.
      for (const flowId of new Set(steps.map(({ parent }) => parent))) {
        const [first, ...alsoFrom] = steps.filter(({ parent }) => parent === flowId).map(({ part = '' }) => part);
        await client.retry(`${flowId}.${first}`, { alsoFrom });
      }
      return 0;
    },
  } satisfies Partial<IQueueBackend>;
}
