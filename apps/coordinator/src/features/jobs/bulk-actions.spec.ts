import type { CallContext, UnaryHandler } from '@synod/rpc';
import { BULK_MAX_JOBS } from '@synod/wire';
import { TestState } from '../../testing/basics.spec-support.js';
import { bulkRpcs } from './bulk-actions.js';
import type { BulkModules } from './bulk-actions.js';

const JOBS = 10;
const MS_PER_JOB = 1_000;

/** Previews a bulk cancellation on a coordinator that takes a second to search each job. */
function previewWithin(deadlineMs: number) {
  const state = new TestState();
  state.submit(JOBS);
  const call = { remainingMs: deadlineMs, signal: new AbortController().signal };
  const findJobs: BulkModules['view']['findJobs'] = (filter, before, limit) => {
    call.remainingMs -= MS_PER_JOB;
    return state.machine.findJobs(filter, before, limit, 1);
  };
  const modules = { view: { findJobs }, reads: { pass: () => Promise.resolve() } } as unknown as BulkModules;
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
    const modules = { view: state.machine, reads: { pass: () => Promise.resolve() } } as unknown as BulkModules;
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
