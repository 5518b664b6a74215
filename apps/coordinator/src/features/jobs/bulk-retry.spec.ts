import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, JobRecord } from '@synod/jobs';
import { aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { BulkRetry } from './bulk-retry.js';

function aJob(jobId: string, state: string, parent?: string): JobRecord {
  return { jobId, state, revision: 1, ...(parent && { part: { parent, index: 0 } }) } as JobRecord;
}

/** Returns a workflow that has succeeded although one item has failed. */
async function withFailedItem(): Promise<JobRecord> {
  const run = new TestParent(aWorkflow(aStep('fetch', [], { items: ['bus', 'tram'], allowFailure: true })));
  await run.run('fetch.0');
  await run.run('fetch.1', { outcome: 'failed' });
  return { ...(await run.job()), jobId: 'flow' };
}

/** Retries the selected jobs in one bulk action. Returns the reasons for skipping, and the jobs that commands named. */
async function retry(selected: readonly JobRecord[], ...parents: readonly JobRecord[]) {
  const retried: string[] = [];
  const propose = (command: Command): Promise<CommandReply> => {
    const { jobId } = command as { jobId: string };
    retried.push(jobId);
    return Promise.resolve({ type: 'jobChanged', jobId, revision: 2 });
  };
  const findJob = (jobId: string) => Promise.resolve(parents.find((job) => job.jobId === jobId));
  const bulkRetry = new BulkRetry(findJob, {
    findAnyJob: findJob,
    isInState: () => true,
    isInOpenCall: (jobId) => jobId === 'awaited',
    featureLevel: () => MAX_FEATURE_LEVEL,
  });
  const reasons = await Promise.all(selected.map((job) => bulkRetry.retry({ propose, findJob }, job)));
  return { reasons, retried };
}

describe('a bulk retry', () => {
  it('retries a workflow once for all of its selected steps and items', async () => {
    const selected = [aJob('step', 'failed', 'flow'), aJob('item', 'expired', 'loop'), aJob('single', 'failed')];
    const { reasons, retried } = await retry(selected, aJob('flow', 'failed'), aJob('loop', 'failed', 'flow'));
    expect(reasons).toEqual([undefined, undefined, undefined]);
    expect(retried.sort()).toEqual(['flow', 'single']);
  });

  it('retries a workflow that has succeeded with failures for its failed item', async () => {
    const flow = await withFailedItem();
    const outcome = await retry([aJob('item', 'failed', 'loop')], flow, aJob('loop', 'succeeded', 'flow'));
    expect(outcome).toEqual({ reasons: [undefined], retried: ['flow'] });
  });

  it('skips a workflow that had no room to keep its items, whether it or its failed item is selected', async () => {
    const kept = await withFailedItem();
    const parts = kept.parts as NonNullable<JobRecord['parts']>;
    const flow = { ...kept, parts: { ...parts, notes: parts.notes.map(({ tasks: _, ...note }) => note) } };
    const outcome = await retry([flow, aJob('item', 'failed', 'loop')], flow, aJob('loop', 'succeeded', 'flow'));
    const reason: unknown = expect.stringContaining('flow --from fetch');
    expect(outcome).toEqual({ reasons: [reason, reason], retried: [] });
  });

  it('skips a called job whose caller has gone on without it', async () => {
    const called = { ...aJob('label', 'failed'), calledBy: { jobId: 'order', name: 'label', index: 0, depth: 1 } };
    const outcome = await retry([called], aJob('order', 'succeeded'));
    expect(outcome).toEqual({ reasons: [expect.stringContaining('its caller order')], retried: [] });
  });

  it('retries a called job that is still awaited, although the job that first called it has ended', async () => {
    const called = { ...aJob('awaited', 'failed'), calledBy: { jobId: 'order', name: 'label', index: 0, depth: 1 } };
    expect(await retry([called], aJob('order', 'failed'))).toEqual({ reasons: [undefined], retried: ['awaited'] });
  });

  it('skips a child job whose parent the caller may not see', async () => {
    expect(await retry([aJob('step', 'failed', 'hidden')])).toEqual({ reasons: [expect.any(String)], retried: [] });
  });

  it.each(['succeeded', 'running', 'cancelled'])('skips a failed child job of a parent that is %s', async (state) => {
    expect(await retry([aJob('task', 'failed', 'array')], aJob('array', state))).toEqual({
      reasons: [expect.stringContaining(state)],
      retried: [],
    });
  });
});
