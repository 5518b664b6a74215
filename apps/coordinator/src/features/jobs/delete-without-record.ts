// A job under a keep policy is counted, and holds its unique key, even after the history has dropped its record. No list
// shows such a job, so a bulk deletion finds it in the index of kept jobs.
import { CommandRefusedError } from '@synod/contracts';
import type { Selection } from '@synod/contracts';
import { FINAL_JOB_STATES, keptOutcomeOf } from '@synod/jobs';
import type { JobFilter, JobId, KeptJobSummary, KeptOutcome } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { WireBulkResultInput } from '@synod/wire';
import { checkQueue, maySee } from '../../api/access/caller.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { isFinal } from '../../kernel/state/job-lookup.js';
import { changingFor } from './ended-jobs.js';
import { historyIncomplete } from './matching-jobs.js';
import type { MatchingModules } from './matching-jobs.js';

/** How many jobs of one outcome a call looks at. */
const MAX_JOBS = 1_000;

/** Deletes the selected jobs that have no record. A filter selects the oldest of them, and lists those first. */
export async function deleteJobsWithoutRecord(
  modules: RpcContext & Pick<MatchingModules, 'ownHistory'>,
  { jobIds, filter, dryRun }: Selection,
  call: CallContext,
): Promise<{ result: WireBulkResultInput }> {
  checkQueue(call, filter.queue);
  await modules.reads.pass(leaderWaitMs(call.remainingMs));
  const { view, findJob } = modules;
  const holder = filter.uniqueKey === undefined ? undefined : view.keptJobs.holderOf(filter.queue, filter.uniqueKey);
  const states = [...FINAL_JOB_STATES].filter((state) => filter.states.length === 0 || filter.states.includes(state));
  const outcomes = new Set(states.map(keptOutcomeOf));

  const withoutRecord: JobId[] = [];
  let more = false;
  if (jobIds.length > 0 || filter.uniqueKey !== undefined) {
    for (const jobId of jobIds.length > 0 ? jobIds : [holder]) {
      if (jobId !== undefined && (await findJob(jobId)) === undefined) withoutRecord.push(jobId);
    }
  } else {
    for (const outcome of outcomes) {
      const oldest = await oldestWithoutRecord(modules, filter, outcome);
      withoutRecord.push(...oldest);
      more ||= oldest.length === MAX_JOBS;
    }
  }
  // A record that this coordinator has yet to fetch would look dropped.
  if (withoutRecord.length > 0 && modules.ownHistory.missing !== undefined) throw historyIncomplete();

  const isSelected = ({ jobId, queue, outcome, finishedAtMs, queues }: KeptJobSummary) =>
    queue === filter.queue &&
    outcomes.has(outcome) &&
    finishedAtMs <= (filter.untilMs ?? Infinity) &&
    (filter.uniqueKey === undefined || jobId === holder) &&
    queues.every((it) => maySee(call, it));
  const isNeeded = ({ parentId }: KeptJobSummary) => {
    const parent = parentId === undefined ? undefined : view.job(parentId);
    return parent !== undefined && !isFinal(parent);
  };
  const jobs = withoutRecord
    .flatMap((jobId) => view.keptJobs.find(jobId) ?? [])
    .filter((job) => isSelected(job) && !isNeeded(job));
  const isDeleted = await Promise.all(jobs.map(async (job) => dryRun || deleteJob(modules, job, call)));
  const deletedIds = jobs.filter((_job, index) => isDeleted[index]).map(({ jobId }) => jobId);
  return { result: { jobIds: deletedIds, skipped: [], more } };
}

/** The history drops a queue's oldest records first, so the search ends at the first job that has one. */
async function oldestWithoutRecord(
  { view, findJob }: RpcContext,
  { queue, untilMs = Infinity }: JobFilter,
  outcome: KeptOutcome,
): Promise<JobId[]> {
  const range = { descending: false, after: undefined, skip: 0, limit: MAX_JOBS };
  const jobIds: JobId[] = [];
  for (const { jobId, rank: finishedAtMs } of view.sortedJobs.read({ queue, sort: 'finished', outcome }, range)) {
    if (finishedAtMs > untilMs || (await findJob(jobId)) !== undefined) break;
    jobIds.push(jobId);
  }
  return jobIds;
}

/** Returns false if another call has deleted the job, or retried its workflow, meanwhile. */
async function deleteJob(modules: RpcContext, { jobId, queues, parentId }: KeptJobSummary, call: CallContext) {
  const ancestorIds = parentId === undefined ? [] : [parentId];
  const command = { type: 'deleteJob', jobId, revision: 0, queues, childCount: 0, ancestorIds, related: [] } as const;
  try {
    expectReply(await changingFor(modules, call).propose(command, jobId), 'jobDeleted');
    return true;
  } catch (error) {
    if (error instanceof CommandRefusedError && ['jobUnknown', 'jobUnfinished'].includes(error.facts.code))
      return false;
    throw error;
  }
}
