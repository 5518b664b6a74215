import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { JobSpec, RetryJob, Step } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { aNestedStep, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { correctedRetry, describeCorrection } from './corrected-retry.js';
import { withMarks } from './marked-steps.js';
import { retryOfChild } from './retry-child.js';
import { planRetry } from './retry-plan.js';
import { locateSteps } from './retry-scope.js';
import type { NamedSteps } from './retry-scope.js';

interface Variant {
  readonly fetch?: Partial<Step>;
  readonly load?: Partial<Step>;
  readonly report?: Partial<Step>;
  readonly params?: Readonly<Record<string, string>>;
}

interface Request extends Partial<NamedSteps>, Pick<RetryJob, 'failedItemsOnly'> {
  readonly from?: string;
  readonly corrected?: Variant;
}

const FAILED = { outcome: 'failed' } as const;
const INNER = ['fetch', 'load', 'check'];
const NAMES = ['each.0', 'each.1'].flatMap((item) => INNER.map((name) => `${item}.${name}`));

function running(line: string, more: { outputs?: string[] } = {}): Pick<Step, 'job'> {
  const task = { kind: 'exec', command: 'sh', args: ['-c', line], env: {}, cwd: '', stdin: '', user: '' } as const;
  return { job: aSpec({ task: { ...task, ...more } }) };
}

function definition({ fetch, load, report, params }: Variant = {}): JobSpec {
  const inner = [
    aStep('fetch', [], { ...running('fetch'), ...fetch }),
    aStep('load', ['fetch'], { ...running('load'), ...load }),
    aStep('check', ['load']),
  ];
  const task = {
    result: 'load',
    params: [{ name: 'mode', type: 'string' }],
    paramPaths: { mode: 'params.mode' },
  } as const;
  const values = Object.entries({ mode: 'full', other: 'a', ...params });
  return aSpec({
    ...aWorkflow(aNestedStep('each', inner, { items: ['eu', 'us'] }, task), aStep('report', ['each'], report)),
    inputs: { params: values.map(([name, value]) => ({ name, type: 'string', value })) },
  });
}

class Run extends TestParent {
  /** Retries the run as a coordinator would. */
  async retry({ from, corrected, alsoFrom = [], markSucceeded = [], ...fields }: Request = {}) {
    const job = await this.job();
    const jobId = from === undefined ? this.jobId : `${this.jobId}.${from}`;
    const modules = { findJob: this.findJob, readPoint: () => Promise.resolve() };
    const asked = { type: 'retryJob', jobId, ifRevision: undefined, ...fields } as const;
    const located = locateSteps(job, await retryOfChild(modules, asked), { alsoFrom, markSucceeded });
    const marking = withMarks(job, located.command, located.markSucceeded);
    const wanted = corrected ? correctedRetry(job, marking, definition(corrected)) : marking;
    const options = { alsoFrom: located.alsoFrom, keepResults: false, dryRun: false, featureLevel: MAX_FEATURE_LEVEL };
    const { command, plan } = await planRetry(job, wanted, options);
    expect(this.apply({ ...command, ended: job }).replies).toMatchObject([{ type: 'jobChanged' }]);
    return { ...plan, ...(corrected && plan && describeCorrection(job.spec, definition(corrected), plan)) };
  }

  /** Runs each step that is ready, in order, and returns their names. */
  async runAll(...failing: readonly string[]): Promise<string[]> {
    const ran: string[] = [];
    for (const name of [...NAMES, 'report']) {
      if ((await this.job(name)).state !== 'ready') continue;
      await this.run(name, failing.includes(name) ? FAILED : {});
      ran.push(name);
    }
    return ran;
  }
}

async function failedAt(names: readonly string[] = ['each.1.load'], variant?: Variant): Promise<Run> {
  const run = new Run(definition(variant));
  // Only a cluster with a value store accepts a definition with outputs.
  run.apply({
    type: 'setValueStore',
    marker: 'm',
    available: true,
    budgetBytes: 2 ** 30,
    keepForMs: 60_000,
    folder: 'a',
  });
  await run.runAll(...names);
  return run;
}

const RESUMED = ['each.1.load', 'each.1.check', 'report'];

it.each<Request>([
  {},
  { from: 'each.1.load' },
  { from: 'each.1', failedItemsOnly: true },
  { from: 'each', failedItemsOnly: true },
])('a retry resumes the failed inner step, and its plan names what runs (%j)', async (request) => {
  const run = await failedAt();
  expect(await run.retry(request)).toMatchObject({
    steps: ['each', 'each.1', ...RESUMED],
    partialSteps: ['each', 'each.1'],
    keptFailures: [],
  });
  expect(await run.runAll()).toEqual(RESUMED);
  expect((await run.job()).state).toBe('succeeded');
});

it('a retry from an item starts its workflow from the top', async () => {
  const run = await failedAt();
  expect(await run.retry({ from: 'each.1' })).toMatchObject({ steps: ['each', 'each.1', 'report'] });
  expect(await run.runAll()).toEqual(['each.1.fetch', ...RESUMED]);
});

it('a retry from one inner step says which failures it leaves, and a second retry finds the kept steps', async () => {
  const run = await failedAt(['each.0.load', 'each.1.load']);
  expect(await run.retry({ from: 'each.0.load' })).toMatchObject({ keptFailures: ['each.1'] });
  expect(await run.runAll()).toEqual(['each.0.load', 'each.0.check']);
  await run.retry({ from: 'each.1.load', alsoFrom: ['each.1.fetch'] });
  expect(await run.runAll()).toEqual(['each.1.fetch', ...RESUMED]);
  await run.retry({ from: 'each.0.check' });
  expect(await run.runAll()).toEqual(['each.0.check', 'report']);
});

it.each<[Request, string]>([
  [{ from: 'each.0.load', alsoFrom: ['each.1.load'] }, 'each.1.load and each.0.load are in different workflows'],
  [{ from: 'report', markSucceeded: ['each.1.load'] }, 'are in different workflows'],
  [{ markSucceeded: ['each.load'] }, 'each.INDEX.STEP'],
  [{ markSucceeded: ['each.1'] }, 'each.INDEX.STEP'],
  [{ markSucceeded: ['each.1.lod'] }, 'which has fetch, load, check'],
  [{ markSucceeded: ['each.7.load'] }, 'has not kept the steps of each.7'],
])('a retry with names that it cannot follow is refused (%j)', async (request, text) => {
  await expect((await failedAt()).retry(request)).rejects.toThrow(text);
});

it.each<Request>([
  { markSucceeded: ['each.1.load'] },
  { from: 'each.1', failedItemsOnly: true, markSucceeded: ['load'] },
])('a run goes on after a marked inner step (%j)', async (request) => {
  const run = await failedAt();
  expect(await run.retry(request)).toMatchObject({ steps: ['each', 'each.1', 'each.1.check', 'report'] });
  expect(await run.runAll()).toEqual(['each.1.check', 'report']);
  expect(await run.job('each.1.load')).toMatchObject({ state: 'succeeded', markedSucceeded: true });
});

it('an inner step cannot be marked if an outer step reads the result that it returns', async () => {
  const run = await failedAt(['each.1.load'], { report: running('cat $SYNOD_RESULTS/each') });
  await expect(run.retry({ markSucceeded: ['each.1.load'] })).rejects.toThrow('report reads $SYNOD_RESULTS/each');
});

describe('a corrected definition', () => {
  it('resumes with other commands and outputs, and says which corrections have no effect', async () => {
    const run = await failedAt(['each.0.load', 'each.1.load']);
    const corrected = { fetch: running('fetch -v'), load: running('load -v', { outputs: ['out'] }) };
    expect(await run.retry({ corrected })).toMatchObject({
      retriedSteps: ['each.INDEX.load'],
      keptSteps: ['each.INDEX.fetch'],
    });
    expect((await run.job('each.1.load')).spec.task).toMatchObject({ args: ['-c', 'load -v'] });
  });

  it('resumes if it changes a parameter that the nested workflow does not get', async () => {
    const run = await failedAt();
    await run.retry({ corrected: { params: { other: 'b' } } });
    expect(await run.runAll()).toEqual(RESUMED);
  });

  it.each<[string, Variant]>([
    ['a parameter', { params: { mode: 'quick' } }],
    ['a condition', { load: { when: 'params.mode == full' } }],
    ['an output', { fetch: running('fetch', { outputs: ['out'] }) }],
  ])('that changes %s repeats inner successes only if the user names the nested step', async (_what, corrected) => {
    const run = await failedAt(['each.0.load', 'each.1.load']);
    await expect(run.retry({ corrected })).rejects.toThrow('Add --from each');
    await expect(run.retry({ corrected, from: 'each.1.load' })).rejects.toThrow('instead: --from each');
    await run.retry({ corrected, from: 'each' });
    expect((await run.job('each.0.fetch')).state).toBe('ready');
  });
});
