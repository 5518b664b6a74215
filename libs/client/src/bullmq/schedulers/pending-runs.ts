// A scheduler's pending run is its job that is due and has never started.
import { isFinal, type Job } from '../../index.js';
import { ignoring } from '../errors.js';
import { wasStarted } from '../jobs/counters.js';
import { isPrefetched, stateOf } from '../jobs/json.js';
import { collect } from '../lists.js';
import type { Scope } from '../scope.js';

function isPending(job: Job): boolean {
  if (isFinal(job.state) || stateOf(job) === 'active' || job.failedAttempts > 0) return false;
  return !job.attempts.slice(0, isPrefetched(job) ? -1 : undefined).some(wasStarted);
}

/** A schedule has at most one, but version 0.6 let a second one wait behind it. */
export async function pendingRuns({ client, queue }: Scope, schedule: string): Promise<Job[]> {
  return (await collect(client.list({ queue, schedule, states: ['waiting', 'ready'] }))).filter(isPending);
}

/** Returns whether this call has removed the run. Rejects with `aborted` if the run has changed since it was read. */
export async function removeRun({ client }: Scope, { jobId, revision }: Job, reason = ''): Promise<boolean> {
  const reply = await client.cancel(jobId, { ifRevision: revision, reason }).catch(ignoring('notFound'));
  return reply?.alreadyFinal === false;
}

/** Whether the job is the pending run of a scheduler that still exists. BullMQ lets only the scheduler remove it. */
export async function belongsToScheduler({ client }: Scope, job: Job): Promise<boolean> {
  if (!job.scheduleId || !isPending(job)) return false;
  return (await client.schedules.get(job.scheduleId).catch(ignoring('notFound'))) !== undefined;
}
