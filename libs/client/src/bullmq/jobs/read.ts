import type { IQueueBackend, JobJson, JobProgress } from 'bullmq';
import type { Job } from '../../index.js';
import { ifExpired, ignoring, missingJob } from '../errors.js';
import { collect, rangeOf } from '../lists.js';
import type { Scope } from '../scope.js';
import { textOf } from './envelope.js';
import { findJob, noteStep, readShownEnvelope } from './find.js';
import { jobJson, stateOf } from './json.js';
import { readRows } from './log-lines.js';

/** Only its worker knows a running job's progress. A worker that has died must not hold up a read for long. */
const PROGRESS_TIMEOUT_MS = 2_000;

/** The answers of `isFinished`. */
const STATUS = { missing: -1, unfinished: 0, completed: 1, failed: 2 };

/** Describes a job to BullMQ, with its stored values and its current progress. */
export async function readJson(scope: Scope, job: Job): Promise<JobJson> {
  const json = jobJson(job, await readShownEnvelope(scope, job));
  if (job.state === 'succeeded') json.returnvalue = await readResult(scope, job).catch(ifExpired('null'));
  if (stateOf(job) === 'active') json.progress = (await readProgress(scope, job, json.id)) ?? json.progress;
  return json;
}

/**
 * Describes the job with this id as it is when the read ends. An active job may end while its worker is asked for the
 * progress, and a program that then calls `getState` would see a completed job without its return value.
 * `fetched` is the job's record, if the caller has just read it.
 */
export async function findJson(scope: Scope, id: string, fetched?: Job): Promise<JobJson | undefined> {
  const job = fetched ?? (await findJob(scope, id));
  const json = job && (await readJson(scope, job));
  noteStep(scope, id, job);
  if (stateOf(job) !== 'active' || scope.activeJobs.find(scope.queue, id)) return json;
  const latest = await findJob(scope, id);
  return stateOf(latest) === 'active' ? json : latest && readJson(scope, latest);
}

/** Returns the return value of a completed job, as JSON text. */
export async function readResult(
  { client }: Scope,
  { jobId, attempts }: Pick<Job, 'jobId' | 'attempts'>,
): Promise<string> {
  const { result, resultRef } = attempts.at(-1) ?? {};
  const bytes = resultRef ? Buffer.concat(await collect(client.downloadValue({ jobId }, resultRef))) : result;
  return textOf(bytes) || 'null';
}

async function readProgress(scope: Scope, { jobId }: Job, id: string): Promise<JobProgress | undefined> {
  const own = scope.activeJobs.find(scope.queue, id);
  if (own) return own.json.progress;
  const updates = scope.client.progress(jobId, { follow: false, signal: AbortSignal.timeout(PROGRESS_TIMEOUT_MS) });
  const all = await collect(updates).catch(ignoring('cancelled', 'notFound', 'unavailable'));
  return all?.at(-1)?.value as JobProgress | undefined;
}

async function readOutcome(scope: Scope, id: string, key: string): Promise<[number, string]> {
  const job = await findJob(scope, id);
  if (!job) return [STATUS.missing, missingJob(key, 'isFinished').message];
  if (job.state === 'succeeded') return [STATUS.completed, await readResult(scope, job)];
  return job.state === 'failed' ? [STATUS.failed, job.attempts.at(-1)?.message ?? ''] : [STATUS.unfinished, ''];
}

export function readMethods(scope: Scope, qualifiedName: string) {
  return {
    async getState(id) {
      return stateOf(await findJob(scope, id));
    },

    async isJobInState(state, id) {
      return stateOf(await findJob(scope, id)) === (state === 'wait' ? 'waiting' : state);
    },

    async isFinished(id, withValue) {
      const outcome = await readOutcome(scope, id, `${qualifiedName}:${id}`);
      return withValue ? outcome : outcome[0];
    },

    async getJobLogs(id, start, end, ascending) {
      const job = await findJob(scope, id);
      if (!job) return { logs: [], count: 0 };
      const { opts, lateRows = [] } = await readShownEnvelope(scope, job);
      const rows = await readRows(scope.client, job, lateRows, opts.keepLogs);
      return { logs: rangeOf(ascending ? rows : rows.toReversed(), start, end), count: rows.length };
    },
  } satisfies Partial<IQueueBackend>;
}
