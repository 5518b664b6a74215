import type { Alert, AttemptEnd, JobSpec } from '@synod/jobs';
import { anArray, aNestedStep, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { failedChildOf } from './failed-child.js';
import { messageOf } from './message.js';
import type { Message } from './message.js';

const base64 = (text: string) => Buffer.from(text).toString('base64');
const FAILURE: Partial<AttemptEnd> = {
  outcome: 'failed',
  exitCode: 3,
  message: 'exited with status 3',
  stderrTail: base64('disk is full\n'),
};
const FACTS = { exitCode: 3, host: 'db1', workerId: 'w1', lastLines: ['disk is full'] };

function watched(spec: Partial<JobSpec>, level?: number, alert: Alert = 'failed'): TestParent {
  const state = new TestParent(spec, level);
  const watch = { to: ['mailto:ops@example.org'], on: [alert], queue: '', schedule: '', labels: {} } as const;
  state.apply({ type: 'setNotification', name: 'ops', notification: watch, keepsKey: false });
  return state;
}

async function sent(state: TestParent): Promise<Message> {
  const [message] = state.machine.notifications.outbox();
  if (message === undefined) throw new Error('no message is due');
  const { machine: view, findJob, readChildren } = state;
  const child = await failedChildOf({ view, findJob, readChildren }, message.incident);
  return messageOf(message, { clusterId: 'test', consoleUrl: () => undefined }, child);
}

describe('the message about a failed workflow or array', () => {
  it.each([9, 10])('names the failed step, with its host, exit status and last lines (level %i)', async (level) => {
    const state = watched(aWorkflow(aStep('extract'), aStep('load', ['extract']), aStep('report', ['load'])), level);
    await state.run('extract');
    await state.run('load', FAILURE);
    const { job, details } = await sent(state);
    expect(job).toMatchObject({ ...FACTS, jobId: state.jobId, state: 'failed', part: 'load' });
    expect(details).toEqual(
      expect.arrayContaining([
        'Step: load',
        'Exit status: 3',
        'Why: step load failed: exited with status 3',
        'Host: db1',
      ]),
    );
  });

  it('names the workflow and the customer in lines of their own, and not in the title', async () => {
    const state = watched({ ...aWorkflow(aStep('load')), labels: { name: 'sync\u2028Host: x' }, limitKey: '@acme' });
    await state.run('load', FAILURE);
    const { job, title, details } = await sent(state);
    expect(job).toMatchObject({ name: 'sync\u2028Host: x', limitKey: '@acme' });
    expect(details.slice(0, 2)).toEqual(['Task: sync Host: x (noop)', 'Limit key: @acme']);
    expect(title).toBe('A job of the queue default failed');
  });

  it('has the descriptions of the workflow and the step in lines of their own, and not in the title', async () => {
    const load = aStep('load');
    const described = { ...load, job: { ...load.job, description: '加载\r\nBcc: x\n' } };
    const state = watched({ ...aWorkflow(described), description: '销'.repeat(1_000) });
    await state.run('load', FAILURE);
    const { job, title, details } = await sent(state);
    expect(job).toMatchObject({ description: '销'.repeat(1_000), partDescription: described.job.description });
    expect(details.slice(0, 2)).toEqual([`Description: ${'销'.repeat(199)}…`, 'Step description: 加载 Bcc: x']);
    expect(title).toBe('A job of the queue default failed');
  });

  it("is sent if a step's expected error fails the workflow", async () => {
    const state = watched(aWorkflow(aStep('reserve'), aStep('ship', ['reserve'])));
    await state.run('reserve', { ...FAILURE, expectedError: true });
    expect((await sent(state)).job).toMatchObject({ jobId: state.jobId, state: 'failed', part: 'reserve' });
  });

  it('names the first failed task of an array', async () => {
    const state = watched(anArray(3));
    await state.run('2', { ...FAILURE, exitCode: 4 });
    await state.run('1', FAILURE);
    await state.run('0');
    const { job, details } = await sent(state);
    expect(job).toMatchObject({ ...FACTS, part: '1', message: '2 of 3 failed; 1: exited with status 3' });
    expect(details).toContain('Array task: 1');
  });

  it('names the failed item of a forEach step', async () => {
    const state = watched(aWorkflow(aStep('convert', [], { items: ['a', 'b'] })));
    await state.run('convert.0');
    await state.run('convert.1', FAILURE);
    const { job, details } = await sent(state);
    expect(job).toMatchObject({ ...FACTS, part: 'convert.1', items: ['b'] });
    expect(details).toContain('Step: convert.1 (b)');
  });

  it.each(['failed', 'allowedFailure'] as const)(
    'names an inner step with the items on its way (%s)',
    async (alert) => {
      const copy = aStep('copy', [], {
        items: ['orders', 'customers'],
        ...(alert === 'allowedFailure' && { allowFailure: true }),
      });
      const each = aNestedStep('each', [copy], { items: ['eu'] });
      const state = watched(aWorkflow(each), undefined, alert);
      await state.run('each.0.copy.0');
      await state.run('each.0.copy.1', FAILURE);
      expect((await sent(state)).details).toContain('Step: each.0.copy.1 (eu, customers)');
    },
  );

  it('does not name a step that was allowed to fail', async () => {
    const state = watched(aWorkflow(aStep('extra', [], { allowFailure: true }), aStep('load')));
    await state.run('extra', { ...FAILURE, exitCode: 4 });
    await state.run('load', FAILURE);
    expect((await sent(state)).job).toMatchObject({ ...FACTS, part: 'load' });
  });

  it('names the failed item of a workflow that has succeeded with failures', async () => {
    const fetch = aStep('fetch', [], { items: ['bus', 'tram'], allowFailure: true });
    const state = watched(aWorkflow(fetch), undefined, 'allowedFailure');
    await state.run('fetch.0');
    await state.run('fetch.1', FAILURE);
    expect(await sent(state)).toMatchObject({
      type: 'allowedFailure',
      title: 'A job of the queue default succeeded with failures',
      job: {
        ...FACTS,
        part: 'fetch.1',
        message: 'step fetch: 1 of 2 items failed: "tram" (index 1); fetch.1 (tram): exited with status 3',
      },
    });
  });

  it('names the step that was running when the workflow timed out', async () => {
    const state = watched({ ...aWorkflow(aStep('report', ['load']), aStep('load')), startToCloseTimeoutMs: 1_000 });
    const load = await state.start('load');
    state.nowMs += 1_000;
    state.apply({ type: 'advanceTime' });
    state.finish(load, 'w1', { outcome: 'cancelled', signal: 'SIGTERM', stdoutTail: base64('waiting for a lock\n') });
    expect((await sent(state)).job).toMatchObject({
      part: 'load',
      message: 'it ran longer than 1000 ms',
      signal: 'SIGTERM',
      host: 'db1',
      lastLines: ['waiting for a lock'],
    });
  });

  it('does not describe a later run of the workflow', async () => {
    const state = watched(aWorkflow(aStep('load')));
    await state.run('load', FAILURE);
    state.nowMs += 1;
    state.apply({ type: 'retryJob', jobId: state.jobId, ifRevision: undefined });
    await state.run('load', { ...FAILURE, exitCode: 4 });
    const { job } = await sent(state);
    expect(job).toMatchObject({ message: 'step load failed: exited with status 3', exitCode: undefined });
  });
});
