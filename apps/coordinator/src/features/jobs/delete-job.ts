import { sleep } from '@synod/base';
import type { Clock, Timers } from '@synod/base';
import { CommandRefusedError, deleteJobFromWire, RequestRefusedError } from '@synod/contracts';
import { deletedJobOf, hasItems, isNested, queuesOfSpec, stepsOf } from '@synod/jobs';
import type { CommandRefusal, DeletedJob, DeleteJob, JobId, JobRecord, JobSpec, Step } from '@synod/jobs';
import { apiError, unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { findJobFor, queuesOf } from '../../api/access/caller.js';
import { SUBMIT } from '../../api/access/permissions.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { isFinal } from '../../kernel/state/job-lookup.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { isChildName } from '../workflows/index.js';
import { storeAnswer } from '../writes/index.js';
import { changingFor } from './ended-jobs.js';
import type { Ancestor } from './own-ancestors.js';

export interface DeleteModules extends RpcContext {
  /** The clock that stamps log entries, and so the ends of jobs. */
  readonly stampClock: Pick<Clock, 'wallMs'>;
  readonly timers: Timers;
}

/**
 * A job is deleted no sooner than this after it has finished. A caller that waits for the job learns of its end from an
 * event, on any coordinator, and only then fetches the result.
 */
export const RESULT_FETCH_MS = 2_000;

export function deleteRpcs(modules: DeleteModules) {
  return defineRpcs({
    deleteJob: {
      permission: SUBMIT,
      http: {
        method: 'DELETE',
        path: '/v1/jobs/{jobId}',
        tag: 'jobs',
        summary: 'Delete a finished job with its payload, its output and its child jobs',
        inPath: ['jobId'],
        inQuery: ['ifRevision', 'immediate'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        const { jobId, ifRevision } = deleteJobFromWire(request);
        await modules.reads.pass(leaderWaitMs(call.remainingMs));
        const job = await findJobFor(call, modules.findJob)(jobId);
        if (job === undefined) {
          await freeKeyOfPrunedJob(modules, jobId, call);
          return {};
        }
        if (ifRevision !== undefined && ifRevision !== job.revision)
          throw new CommandRefusedError({ code: 'revisionMismatch', revision: job.revision });
        const command = await prepareDeletion(modules, job, request);
        const answer = { parent: command.ancestorIds.at(-1) };
        storeAnswer(call, answer);
        await proposeDeletion(modules, command, call);
        return answer;
      }),
    },
  });
}

/**
 * A reserved unique key outlives its job's record in the history. The job's queue is unknown by then, so only a caller
 * with access to all queues may free the key.
 */
async function freeKeyOfPrunedJob(modules: DeleteModules, jobId: JobId, call: CallContext): Promise<void> {
  if (queuesOf(call).length > 0 || !modules.view.idempotencyKeys.isReservedFor(jobId, modules.stampClock.wallMs())) {
    throw new RequestRefusedError({ code: 'jobUnknown', jobId });
  }
  const command: DeleteJob = {
    type: 'deleteJob',
    jobId,
    revision: 0,
    queues: [],
    childCount: 0,
    ancestorIds: [],
    related: [],
  };
  await proposeDeletion(modules, command, call);
}

async function proposeDeletion(modules: DeleteModules, command: DeleteJob, call: CallContext): Promise<void> {
  expectReply(await changingFor(modules, call).propose(command), 'jobDeleted');
}

/** Resolves with the command that deletes a job, when it is time to propose it. Throws if the job can't be deleted. */
export async function prepareDeletion(
  modules: DeleteModules,
  job: JobRecord,
  { immediate = false } = {},
): Promise<DeleteJob> {
  const { findJob } = modules;
  const ancestors = await ancestorsOf(findJob, job);
  const refusal = refusalOfDeletion(job, ancestors);
  if (refusal !== undefined) throw new CommandRefusedError(refusal);
  const { jobId, revision, spec, firing, part } = job;
  if (isChildName(jobId)) {
    throw apiError(
      'JOB_STATE_UNFIT',
      `${jobId} has no record of its own that could be deleted. To delete all of its parent, run: synod job delete ${part?.parent}`,
    );
  }
  const command: DeleteJob = {
    type: 'deleteJob',
    ...deletedJobOf(job),
    revision,
    queues: [...new Set(allQueuesOf(spec))],
    ancestorIds: [job, ...ancestors].flatMap((it) => it.part?.parent ?? []),
    related: await relatedJobs(findJob, job),
    ...(firing && { scheduleId: firing.scheduleId }),
  };
  if (!immediate) await letCallersFetchResult(modules, ancestors.at(-1) ?? job);
  return command;
}

/** Refuses a job that has not finished, or that belongs to such a job. `ancestors` starts with the job's parent. */
export function refusalOfDeletion(job: JobRecord, ancestors: readonly Ancestor[]): CommandRefusal | undefined {
  const unfinished = [job, ...ancestors].findLast((it) => !isFinal(it));
  if (unfinished === undefined) return undefined;
  return { code: 'jobUnfinished', jobId: job.jobId, unfinishedId: unfinished.jobId, state: unfinished.state };
}

function allQueuesOf(spec: JobSpec): readonly string[] {
  return [...queuesOfSpec(spec), ...(spec.onFailure === undefined ? [] : queuesOfSpec(spec.onFailure))];
}

async function ancestorsOf(findJob: FindJob, { part }: JobRecord): Promise<readonly JobRecord[]> {
  const parent = part && (await findJob(part.parent));
  return parent === undefined ? [] : [parent, ...(await ancestorsOf(findJob, parent))];
}

/** Finds the jobs that go with this one, and that members can't recognize by their parent alone. */
async function relatedJobs(findJob: FindJob, job: JobRecord): Promise<readonly DeletedJob[]> {
  const related = await withEarlierJobs(findJob, job.part?.previous?.jobId);
  const steps = stepsOf(job.spec);
  // The jobs inside a nested workflow name all jobs above them.
  if (steps.length === 0 || job.part !== undefined) return related;
  for (const { index, jobId, lastRun } of job.parts?.notes ?? []) {
    const step = steps[index] as Step;
    // A plain step has no children. After a retry, its earlier jobs may have some, if it was corrected.
    if (job.retriedAtMs === undefined && !hasItems(step) && !isNested(step)) continue;
    // A step's newest job may have been deleted, or may never have run.
    const newestId = jobId !== '' && (await findJob(jobId)) !== undefined ? jobId : lastRun?.jobId;
    related.push(...(await withEarlierJobs(findJob, newestId)).filter(({ childCount }) => childCount > 0));
  }
  return related;
}

/** Returns a child job, and the jobs that ran the same step or task before retries of its parent. */
async function withEarlierJobs(findJob: FindJob, newestId: JobId | undefined): Promise<DeletedJob[]> {
  const jobs: DeletedJob[] = [];
  for (let jobId = newestId; jobId !== undefined;) {
    const job: JobRecord | undefined = await findJob(jobId);
    if (job !== undefined) jobs.push(deletedJobOf(job));
    jobId = job?.part?.previous?.jobId;
  }
  return jobs;
}

async function letCallersFetchResult({ stampClock, timers }: DeleteModules, { finishedAtMs = 0 }: JobRecord) {
  const waitMs = Math.min(RESULT_FETCH_MS, finishedAtMs + RESULT_FETCH_MS - stampClock.wallMs());
  if (waitMs > 0) await sleep(timers, waitMs);
}
