import { RequestRefusedError } from '@synod/contracts';
import type { CancelJob } from '@synod/jobs';
import type { CallContext, UnaryHandler } from '@synod/rpc';
import { TaskStoreError } from '@synod/task-store';
import { VirtualClock } from '@synod/testkit';
import { BULK_MAX_JOBS } from '@synod/wire';
import { TimeSlices } from '../../kernel/time-slices.js';
import { aFinishedJob, TestState } from '../../testing/basics.spec-support.js';
import { bulkRpcs } from './bulk-actions.js';
import type { BulkModules } from './bulk-actions.js';

const JOBS = 10;
const MS_PER_JOB = 1_000;
const timeSlices = new TimeSlices(new VirtualClock());

/** Previews a bulk cancellation on a coordinator that takes a second to search each job. */
function previewWithin(deadlineMs: number) {
  const state = new TestState();
  state.submit(JOBS);
  const call = { remainingMs: deadlineMs, signal: new AbortController().signal };
  const findJobs: BulkModules['view']['findJobs'] = (filter, before, limit) => {
    call.remainingMs -= MS_PER_JOB;
    return state.machine.findJobs(filter, before, limit, 1);
  };
  const modules = {
    view: { findJobs },
    ownHistory: { timeSlices },
    reads: { pass: () => Promise.resolve() },
  } as unknown as BulkModules;
  const { handle } = bulkRpcs(modules).cancelJobs.handler as UnaryHandler<unknown, unknown>;
  return handle({ jobIds: [], reason: '', dryRun: true }, call as CallContext);
}

describe('the search of a bulk action', () => {
  it.each([30_000, Infinity])('finds every job within a deadline of %d ms', async (deadlineMs) => {
    expect(await previewWithin(deadlineMs)).toHaveProperty('result.jobIds.length', JOBS);
  });

  it('continues from its cursor, and so reaches each job once', async () => {
    const state = new TestState();
    const jobIds = [...state.submit(BULK_MAX_JOBS), ...state.submit(2)];
    const modules = {
      view: state.machine,
      ownHistory: { timeSlices },
      reads: { pass: () => Promise.resolve() },
    } as unknown as BulkModules;
    const { handle } = bulkRpcs(modules).cancelJobs.handler as UnaryHandler<unknown, unknown>;
    const call = { remainingMs: Infinity, signal: new AbortController().signal } as CallContext;
    const preview = (cursor?: string) => handle({ jobIds: [], reason: '', dryRun: true, cursor }, call);
    const [oldest, second, nextCursor] = jobIds;
    expect(await preview()).toEqual({
      result: { jobIds: jobIds.slice(2).reverse(), skipped: [], more: true, nextCursor },
    });
    expect(await preview(nextCursor)).toEqual({ result: { jobIds: [second, oldest], skipped: [], more: false } });
  });

  it('says that nothing was changed when its time runs out', async () => {
    await expect(previewWithin(5_100)).rejects.toMatchObject({ reason: 'SEARCH_TIMED_OUT' });
  });
});

describe('a bulk cancellation of jobs whose worker answers no recall', () => {
  const WAIT_MS = 5_000;

  /** Cancels two jobs, of which `silentJobs` are on a worker that answers after `silentMs`. */
  function cancel(silentJobs: number, silentMs: number) {
    const state = new TestState();
    const jobIds = state.submit(2);
    const call = { remainingMs: 30_000, signal: new AbortController().signal };
    const answersAtMs = call.remainingMs - silentMs;
    async function propose(command: CancelJob) {
      const { jobId } = command;
      const isSilent = jobIds.indexOf(jobId) < silentJobs && call.remainingMs > answersAtMs;
      if (!isSilent) return state.apply(command).replies[0];
      call.remainingMs -= WAIT_MS;
      throw new RequestRefusedError({ code: 'recallUnanswered', jobId });
    }
    const modules = {
      view: state.machine,
      findJob: (jobId: string) => Promise.resolve(state.machine.job(jobId)),
      propose,
      reads: { pass: () => Promise.resolve() },
      workingMemory: { waitForCheckpoint: () => undefined },
    } as unknown as BulkModules;
    const { handle } = bulkRpcs(modules).cancelJobs.handler as UnaryHandler<unknown, unknown>;
    return handle({ jobIds, filter: null, reason: '' }, call as CallContext);
  }

  it('waits for the worker again while the call has time', async () => {
    expect(await cancel(1, 3 * WAIT_MS)).toMatchObject({ result: { jobIds: { length: 2 }, skipped: [] } });
  });

  it('fails as incomplete if it has cancelled other jobs', async () => {
    await expect(cancel(1, Infinity)).rejects.toMatchObject({ status: 'UNAVAILABLE', reason: 'BULK_INCOMPLETE' });
  });

  it('fails as without effect if it has cancelled none', async () => {
    await expect(cancel(2, Infinity)).rejects.toMatchObject({ facts: { code: 'recallUnanswered' } });
  });
});

describe('the search of a bulk deletion', () => {
  const own = [aFinishedJob(30), aFinishedJob(10)];
  const stored = [aFinishedJob(30), aFinishedJob(20), aFinishedJob(5)];
  const idsOf = (...slots: readonly number[]) => slots.map((slot) => aFinishedJob(slot).jobId);
  const below = (jobs: typeof own, before = 'z') => jobs.filter(({ jobId }) => jobId < before);

  /** Previews a deletion on a coordinator whose task store takes a second to read each job. */
  function preview(deadlineMs: number, cursor?: string, outage?: Error) {
    const call = { remainingMs: deadlineMs, signal: new AbortController().signal };
    const listStored: BulkModules['listStored'] = (_filter, before) => {
      call.remainingMs -= MS_PER_JOB;
      const records = below(stored, before).slice(0, 1);
      return outage ? Promise.reject(outage) : Promise.resolve({ records, nextBeforeJobId: records[0]?.jobId });
    };
    const ownHistory = {
      find: (jobId: string) => own.find((job) => job.jobId === jobId),
      scan: (_filter: unknown, before?: string) => [below(own, before)],
      horizon: () => ({ completeFromMs: 1 }),
      timeSlices,
    };
    const modules = { view: new TestState().machine, reads: { pass: () => Promise.resolve() }, ownHistory, listStored };
    const { handle } = bulkRpcs(modules as unknown as BulkModules).deleteJobs.handler as UnaryHandler<unknown, unknown>;
    return handle({ jobIds: [], dryRun: true, cursor }, call as CallContext);
  }

  it('also finds the jobs that only the task store has', async () => {
    expect(await preview(Infinity)).toEqual({ result: { jobIds: idsOf(30, 20, 10, 5), skipped: [], more: false } });
  });

  it('returns a cursor if the task store takes too long', async () => {
    const [nextCursor] = idsOf(20);
    expect(await preview(3_000)).toMatchObject({ result: { jobIds: idsOf(30, 20), more: true, nextCursor } });
    expect(await preview(Infinity, nextCursor)).toMatchObject({ result: { jobIds: idsOf(10, 5), more: false } });
  });

  it('is refused while the task store is unreachable', async () => {
    const outage = new TaskStoreError({ code: 'unavailable', reason: 'down' }, 'down');
    await expect(preview(Infinity, undefined, outage)).rejects.toMatchObject({ reason: 'TASK_STORE_UNAVAILABLE' });
  });
});
