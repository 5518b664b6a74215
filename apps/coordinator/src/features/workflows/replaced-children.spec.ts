import type { CancelJob, JobRecord, RetryJob } from '@synod/jobs';
import { aNestedStep, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { cancelOfChild, changeOfChild } from './change-children.js';
import { replacementOf } from './replaced-children.js';
import { retryOfChild } from './retry-child.js';

const FAILED = { outcome: 'failed' } as const;
const MISMATCH = { code: 'revisionMismatch' };
const ITEMS = { items: ['eu'] };

class Run extends TestParent {
  readonly lookUp = { findJob: this.findJob, readPoint: () => Promise.resolve() };

  retryOf(jobId: string, ifRevision?: number): Promise<RetryJob> {
    return retryOfChild(this.lookUp, { type: 'retryJob', jobId, ifRevision });
  }

  async retry(jobId = this.jobId): Promise<void> {
    const { replies } = this.apply({ ...(await this.retryOf(jobId)), ended: await this.job() });
    expect(replies).toMatchObject([{ type: 'jobChanged' }]);
  }

  cancellationOf({ jobId, revision }: JobRecord): Promise<CancelJob> {
    return cancelOfChild(this.lookUp, { type: 'cancelJob', jobId, reason: '', ifRevision: revision }, this.machine);
  }
}

describe.each([
  ['a step', aStep('load'), 'load', 'load'],
  ['an item', aStep('load', [], ITEMS), 'load.0', 'load.0'],
  ['a step with items', aStep('load', [], ITEMS), 'load', 'load.0'],
  ['an inner step', aNestedStep('load', [aStep('copy')], ITEMS), 'load.0.copy', 'load.0.copy'],
  ['a nested workflow', aNestedStep('load', [aStep('copy')], ITEMS), 'load.0', 'load.0.copy'],
])('after a retry has replaced %s with a job that succeeded', (_what, step, name, worked) => {
  let run: Run;
  let earlier: JobRecord;

  beforeEach(async () => {
    run = new Run(aWorkflow(step));
    await run.run(worked, FAILED);
    earlier = await run.job(name);
    await run.retry();
    await run.run(worked);
  });

  it('the earlier job names its replacement, and a retry of it is refused', async () => {
    expect(await replacementOf(run.findJob, earlier)).toBe(`${run.jobId}.${name}`);
    await expect(run.retryOf(earlier.jobId)).rejects.toThrow(`was replaced by ${run.jobId}.${name} `);
  });

  it('a retry by name with the earlier revision is refused', async () => {
    await expect(run.retryOf(`${run.jobId}.${name}`, earlier.revision)).rejects.toMatchObject({ facts: MISMATCH });
  });

  it('the new job can be retried by its id', async () => {
    await run.retry((await run.job(name)).jobId);
    expect((await run.job(worked)).state).toBe('ready');
  });
});

it('a step or an item that a retry has kept is not replaced', async () => {
  const run = new Run(
    aWorkflow(aNestedStep('each', [aStep('fetch'), aStep('load', ['fetch'], { items: ['a', 'b'] })])),
  );
  await run.run('each.fetch');
  await run.run('each.load.0');
  await run.run('each.load.1', FAILED);
  const kept = [await run.job('each.fetch'), await run.job('each.load.0')];
  await run.retry();
  await run.run('each.load.1');
  for (const job of kept) expect(await replacementOf(run.findJob, job)).toBeUndefined();
});

it('an item that no longer exists is replaced by its step', async () => {
  const run = new Run(aWorkflow(aStep('list'), aStep('load', ['list'], { forEach: 'list' })));
  await run.run('list', { result: btoa('["eu"]') });
  await run.run('load.0', FAILED);
  const earlier = await run.job('load.0');
  await run.retry(`${run.jobId}.list`);
  await run.run('list', { result: btoa('[]') });
  expect(await replacementOf(run.findJob, earlier)).toBe(`${run.jobId}.load`);
});

it('a retry of a job is refused if another retry replaces that job before the command is applied', async () => {
  const run = new Run(aWorkflow(aStep('load')));
  await run.run('load', FAILED);
  const late = await run.retryOf((await run.job('load')).jobId);
  await run.retry();
  await run.run('load');
  expect(run.apply({ ...late, ended: await run.job() }).replies).toMatchObject([{ refusal: MISMATCH }]);
});

describe('a step that waits for its turn', () => {
  const newRun = () => new Run(aWorkflow(aStep('first'), aStep('other'), aStep('load', ['first'])));

  it('is cancelled with its revision, however the other steps have progressed', async () => {
    const run = newRun();
    const seen = await run.job('load');
    expect(seen.revision).toBeGreaterThan(0);
    await run.run('other');
    await run.start('first');
    run.apply(await run.cancellationOf(seen));
    expect((await run.job('load')).state).toBe('cancelled');
  });

  it('is not cancelled with that revision once it has a job, even by a command that is already under way', async () => {
    const run = newRun();
    const seen = await run.job('load');
    const underWay = await run.cancellationOf(seen);
    await run.run('first');
    expect(run.apply(underWay).replies).toMatchObject([{ refusal: MISMATCH }]);
    await expect(run.cancellationOf(seen)).rejects.toMatchObject({ facts: MISMATCH });
    expect((await run.job('load')).state).toBe('ready');
  });

  it('gets a new revision from a change, which the reply names', async () => {
    const run = newRun();
    const seen = await run.job('load');
    const asked = {
      type: 'changeJob',
      jobId: seen.jobId,
      ifRevision: seen.revision,
      priority: 3,
      queue: undefined,
    } as const;
    const change = await changeOfChild(run.lookUp, asked, run.machine);
    const { replies } = run.apply(change, change);
    expect(replies).toMatchObject([{ revision: (await run.job('load')).revision }, { refusal: MISMATCH }]);
  });

  it('is not retried with the revision that it had when it was cancelled, after a retry has run it', async () => {
    const run = newRun();
    await run.run('other');
    await run.run('first', FAILED);
    const seen = await run.job('load');
    await run.retry();
    await run.run('first');
    await run.run('load');
    await expect(run.retryOf(seen.jobId, seen.revision)).rejects.toMatchObject({ facts: MISMATCH });
  });
});
