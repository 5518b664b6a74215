import { MAX_FEATURE_LEVEL, MIN_SERVING_LEVEL } from '@synod/jobs';
import type { JobSpec, Step } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { aNestedStep, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { correctedRetry } from './corrected-retry.js';
import { retryOfChild } from './retry-child.js';
import { planRetry } from './retry-plan.js';
import { signalStep } from './signal-step.js';

const WAIT = { job: aSpec({ task: { kind: 'wait', prompt: 'Deploy?', timeoutMs: 0 } }) };
const FAILED = { outcome: 'failed' } as const;
const ITEMS = { items: ['eu', 'us'] };
const BUILD_AND_APPROVE = [aStep('build'), aStep('approve', ['build'], WAIT)];

function result(text: string) {
  return { result: Buffer.from(text).toString('base64') };
}

function definition(steps: readonly Step[], target: string): JobSpec {
  return aSpec({ ...aWorkflow(...steps), inputs: { params: [{ name: 'target', type: 'string', value: target }] } });
}

/** A run for the target `staging`, whose last step `deploy` needs the step `gate`. */
class Deployment extends TestParent {
  private readonly steps: readonly Step[];

  constructor(steps: readonly Step[], level = MAX_FEATURE_LEVEL) {
    const all = [...steps, aStep('deploy', ['gate'])];
    super(definition(all, 'staging'), level);
    this.steps = all;
  }

  signal(name: string, idempotencyKey = '', rejected = false) {
    const propose = (command: Parameters<TestParent['apply']>[0]) => Promise.resolve(this.apply(command).replies[0]);
    const modules = { findJob: this.findJob, readPoint: () => Promise.resolve(), propose };
    const request = { jobId: `${this.jobId}.${name}`, rejected, data: '', reason: '', sender: '', idempotencyKey };
    return signalStep(modules as never, request);
  }

  async retry(target: string, from?: string) {
    const job = await this.job();
    const jobId = from === undefined ? this.jobId : `${this.jobId}.${from}`;
    const modules = { findJob: this.findJob, readPoint: () => Promise.resolve() };
    const asked = await retryOfChild(modules, { type: 'retryJob', jobId, ifRevision: undefined });
    const wanted = correctedRetry(job, asked, definition(this.steps, target));
    const options = { alsoFrom: [], keepResults: true, dryRun: false, featureLevel: this.machine.featureLevel };
    const { command, plan } = await planRetry(job, wanted, options);
    expect(this.apply({ ...command, ended: job }).replies).toMatchObject([{ type: 'jobChanged' }]);
    return plan;
  }

  /** Returns the state of each step, or `asks` for an approval that waits for its signal. */
  statesOf(...names: readonly string[]): Promise<string[]> {
    return Promise.all(
      names.map(async (name) => {
        const { state, waitReason } = await this.job(name);
        return waitReason === 'signal' ? 'asks' : state;
      }),
    );
  }

  /** Builds and approves in each of these nested workflows. */
  async pass(workflows: readonly string[]): Promise<void> {
    for (const name of workflows) {
      await this.run(`${name}.build`);
      await this.signal(`${name}.approve`);
    }
  }
}

describe.each<[string, Step, readonly string[]]>([
  ['a nested step', aNestedStep('gate', BUILD_AND_APPROVE), ['gate']],
  ['items', aNestedStep('gate', BUILD_AND_APPROVE, ITEMS), ['gate.0', 'gate.1']],
  ['the second level', aNestedStep('gate', [aNestedStep('inner', BUILD_AND_APPROVE)]), ['gate.inner']],
  [
    'items of items',
    aNestedStep('gate', [aNestedStep('inner', BUILD_AND_APPROVE, ITEMS)], ITEMS),
    ['gate.0.inner.0', 'gate.0.inner.1', 'gate.1.inner.0', 'gate.1.inner.1'],
  ],
])('with approvals in %s', (_where, gate, workflows) => {
  const approvals = workflows.map((name) => `${name}.approve`);

  async function failedDeployment(level?: number): Promise<Deployment> {
    const run = new Deployment([gate], level);
    await run.pass(workflows);
    await run.run('deploy', FAILED);
    return run;
  }

  it.each([undefined, 'deploy', approvals[0]])(
    'a retry with another parameter asks them again, and keeps the steps before them (from %s)',
    async (from) => {
      const run = await failedDeployment();
      expect(await run.retry('prod', from)).toMatchObject({ keptApprovals: [] });
      expect(await run.statesOf(...approvals, 'deploy')).toEqual([...approvals.map(() => 'asks'), 'waiting']);
      for (const name of approvals) await run.signal(name);
      expect(await run.statesOf('gate', 'deploy')).toEqual(['succeeded', 'ready']);
    },
  );

  it('a retry with the same parameters keeps them', async () => {
    const run = await failedDeployment();
    await run.retry('staging');
    expect(await run.statesOf('deploy')).toEqual(['ready']);
  });

  it('a cluster at level 18 refuses a retry with another parameter, unless it starts the nested step again', async () => {
    const run = await failedDeployment(MIN_SERVING_LEVEL);
    await expect(run.retry('prod')).rejects.toThrow('Add --from gate');
    await run.retry('prod', 'gate');
    expect(await run.statesOf(`${workflows[0]}.build`)).toEqual(['ready']);
  });

  it('a signal that is repeated with its key approves nothing after a retry from an earlier step', async () => {
    const run = new Deployment([aStep('first'), { ...gate, needs: { first: 'succeeded' } }]);
    for (const outcome of ['delivered', 'repeated']) {
      await run.run('first');
      for (const name of workflows) {
        await run.run(`${name}.build`);
        expect(await run.signal(`${name}.approve`, 'ticket-1')).toBe(outcome);
      }
      if (outcome === 'repeated') break;
      await run.run('deploy', FAILED);
      await run.retry('staging', 'first');
    }
    expect(await run.statesOf(...approvals)).toEqual(approvals.map(() => 'asks'));
    expect(await run.signal(approvals[0] as string, 'ticket-2')).toBe('delivered');
  });
});

const TAKES_TARGET = { params: [{ name: 'target', type: 'string' }], paramPaths: { target: 'params.target' } } as const;
const APPROVE_AND_PUSH = [aStep('approve', [], WAIT), aStep('push', ['approve'])];

it.each([{}, TAKES_TARGET])(
  'a nested workflow that failed after its approval asks again for another parameter (%j)',
  async (task) => {
    const run = new Deployment([aNestedStep('gate', APPROVE_AND_PUSH, {}, task)]);
    await run.signal('gate.approve');
    await run.run('gate.push', FAILED);
    await run.retry('prod');
    expect(await run.statesOf('gate.approve', 'gate.push')).toEqual(['asks', 'waiting']);
  },
);

it('work that succeeded after an inner approval is repeated only if the user names a step', async () => {
  const run = new Deployment([aNestedStep('gate', APPROVE_AND_PUSH)]);
  await run.signal('gate.approve');
  await run.run('gate.push');
  await run.run('deploy', FAILED);
  await expect(run.retry('prod')).rejects.toThrow(/would repeat work.*answered for other parameters. Add --from gate/);
  await run.retry('prod', 'gate.approve');
  expect(await run.statesOf('gate.approve', 'gate.push')).toEqual(['asks', 'waiting']);
});

it('an inner approval that was rejected is asked again for another parameter, whichever step the retry names', async () => {
  const run = new Deployment([aNestedStep('gate', APPROVE_AND_PUSH), aStep('other')]);
  await run.signal('gate.approve', '', true);
  await run.run('other');
  await run.retry('prod', 'other');
  expect(await run.statesOf('gate.approve')).toEqual(['asks']);
});

it('an inner step whose result skipped an approval is not kept for another parameter', async () => {
  const approve = aStep('approve', ['assess'], { ...WAIT, when: 'assess == risky' });
  const run = new Deployment([aNestedStep('gate', [aStep('assess'), approve], ITEMS)]);
  for (const item of [0, 1]) await run.run(`gate.${item}.assess`, result('safe'));
  await run.run('deploy', FAILED);
  await expect(run.retry('prod')).rejects.toThrow('Add --from gate');
});

it.each<[string, Step, string]>([
  [
    'a parameter',
    aNestedStep('gate', [aStep('approve', [], { ...WAIT, when: 'params.target == risky' })], undefined, {
      ...TAKES_TARGET,
      paramPaths: { target: 'assess' },
    }),
    'safe',
  ],
  ['an empty list', aNestedStep('gate', APPROVE_AND_PUSH, { forEach: 'assess' }), '[]'],
])('an outer step that skipped an inner approval with %s is not kept for another parameter', async (_, gate, text) => {
  const run = new Deployment([aStep('assess'), { ...gate, needs: { assess: 'succeeded' } }]);
  await run.run('assess', result(text));
  await run.run('deploy', FAILED);
  await expect(run.retry('prod')).rejects.toThrow('Add --from assess');
});
