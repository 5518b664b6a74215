import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { JobRecord, JobSpec, RetryJob, Step } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { planRetry } from './retry-plan.js';
import type { PlanOptions } from './retry-plan.js';

type Values = Readonly<Record<string, string>>;

const FAILED = { outcome: 'failed' } as const;
const TEST = { target: 'test' };
const LIVE = { target: 'live' };
const IF_LIVE = { when: 'params.target == live' };

const doing = (task: JobSpec['task']) => ({ job: aSpec({ task }) });
const asking = (prompt = 'Publish?') => doing({ kind: 'wait', prompt, timeoutMs: 0 });
const running = (line: string) =>
  doing({ kind: 'exec', command: 'sh', args: ['-c', line], env: {}, cwd: '', stdin: '', user: '' });
const returning = (result: string) => ({ result: Buffer.from(result).toString('base64') });

function definition(steps: readonly Step[], values: Values): JobSpec {
  const params = Object.entries(values).map(([name, value]) => ({ name, type: 'string', value }) as const);
  return aSpec({ ...aWorkflow(...steps), inputs: { params } });
}

/** A workflow in a state machine, which is retried as a coordinator would retry it. */
class Run extends TestParent {
  constructor(
    private readonly steps: readonly Step[],
    values: Values,
  ) {
    super(definition(steps, values));
  }

  signal(part: number, rejected = false): void {
    this.apply({ type: 'signalJob', jobId: this.jobId, part, rejected, data: '', reason: '', sender: 'anna' });
  }

  async retry(values: Values, more: Partial<PlanOptions & RetryJob & { steps: readonly Step[] }> = {}) {
    const { steps = this.steps, alsoFrom = [], keepResults = false, ...selection } = more;
    const { jobId } = this;
    const { featureLevel } = this.machine;
    const job = await this.job();
    const corrected = definition(steps, values);
    const wanted = { type: 'retryJob', jobId, ifRevision: job.revision, corrected, ...selection } as const;
    const { command, plan } = await planRetry(job, wanted, { alsoFrom, keepResults, dryRun: false, featureLevel });
    expect(this.apply({ ...command, ended: job }).replies).toMatchObject([{ type: 'jobChanged' }]);
    return plan;
  }

  /** Returns the state of each named step or item, or what it waits for. */
  async states(...names: readonly string[]): Promise<string> {
    const jobs = await Promise.all(names.map((name) => this.job(name)));
    return jobs.map((job) => ('skipped' in job ? 'skipped' : (job.waitReason ?? job.state))).join(' ');
  }
}

describe('an approval', () => {
  const publishing = (approve: Partial<Step> = {}) => [
    aStep('approve', [], { ...asking(), ...approve }),
    aStep('publish', ['approve']),
  ];

  async function failedAfterApproval(values: Values = TEST): Promise<Run> {
    const run = new Run(publishing(), values);
    run.signal(0);
    await run.run('publish', FAILED);
    return run;
  }

  it.each([{}, { part: 1 }])('that was skipped is asked for once its condition is true (%j)', async (selection) => {
    const run = new Run(publishing(IF_LIVE), TEST);
    await run.run('publish', FAILED);
    expect(await run.retry(LIVE, selection)).toMatchObject({
      steps: ['approve', 'publish'],
      outdatedSteps: [{ step: 'approve', reason: 'is no longer skipped' }],
      changedParams: ['target'],
    });
    expect(await run.states('approve', 'publish')).toBe('signal waiting');
  });

  it('that was skipped does not use the signal that came early', async () => {
    const steps = [
      aStep('build', [], running('make')),
      aStep('approve', ['build'], { ...asking(), ...IF_LIVE }),
      aStep('go', ['approve']),
    ];
    const run = new Run(steps, TEST);
    run.signal(1);
    await run.run('build');
    await run.run('go', FAILED);
    expect(await run.retry(LIVE)).toMatchObject({ keptWithEarlierValues: ['build'] });
    expect(await run.states('build', 'approve')).toBe('succeeded signal');
  });

  it('that an earlier version left skipped under the new value is asked for', async () => {
    const steps = publishing(IF_LIVE);
    const run = new Run(steps, TEST);
    await run.run('publish', FAILED);
    run.apply({ type: 'retryJob', jobId: run.jobId, ifRevision: undefined, corrected: definition(steps, LIVE) });
    await run.run('publish', FAILED);
    await run.retry(LIVE);
    expect(await run.states('approve')).toBe('signal');
  });

  it.each<[string, Values, readonly Step[]]>([
    ['another value', LIVE, publishing()],
    ['one more parameter', { ...TEST, force: 'yes' }, publishing()],
    ['one parameter less', {}, publishing()],
    ['another prompt', TEST, publishing(asking('Delete?'))],
  ])('is asked for again with %s', async (_, values, steps) => {
    const run = await failedAfterApproval();
    expect(await run.retry(values, { steps, keepResults: true })).toMatchObject({ keptApprovals: [] });
    expect(await run.states('approve', 'publish')).toBe('signal waiting');
  });

  it('stands for the same values in another order, and the plan says so', async () => {
    const run = await failedAfterApproval({ a: '1', b: '2' });
    expect(await run.retry({ b: '2', a: '1' })).toMatchObject({ steps: ['publish'], keptApprovals: ['approve'] });
    expect(await run.states('approve', 'publish')).toBe('succeeded ready');
  });

  it('that was rejected for other parameters is asked for again by a retry from a later step', async () => {
    const run = new Run(publishing(), TEST);
    run.signal(0, true);
    await run.retry(LIVE, { part: 1 });
    expect(await run.states('approve')).toBe('signal');
  });

  it('needs --from if a step after it has succeeded', async () => {
    const run = new Run([...publishing(IF_LIVE), aStep('check', ['publish'])], TEST);
    await run.run('publish');
    await run.run('check', FAILED);
    await expect(run.retry(LIVE)).rejects.toThrow('Add --from approve to');
    await run.retry(LIVE, { part: 0 });
    expect(await run.states('approve', 'publish')).toBe('signal waiting');
  });

  it('that a result skipped needs --from the step with that result', async () => {
    const approve = aStep('approve', ['judge'], { ...asking(), when: 'judge == risky' });
    const run = new Run([aStep('judge', [], running('./judge')), approve, aStep('publish', ['approve'])], TEST);
    await run.run('judge', returning('harmless'));
    await run.run('publish', FAILED);
    await expect(run.retry(LIVE, { keepResults: true })).rejects.toThrow(/Add --from judge to run that again\.$/);
  });

  it.each<[string, readonly Step[]]>([
    ['the success of a check', [aStep('approve', [], { ...asking(), needs: { judge: 'failed' } })]],
    [
      'a skipped branch',
      [
        aStep('risky', ['judge'], { when: 'judge == risky' }),
        aStep('approve', [], { ...asking(), needs: { risky: 'ran' } }),
      ],
    ],
  ])('that %s skipped needs --from even with --keep-results', async (_, gate) => {
    const run = new Run([aStep('judge', [], running('./judge')), ...gate, aStep('publish', ['approve'])], TEST);
    await run.run('judge', returning('harmless'));
    await run.run('publish', FAILED);
    await expect(run.retry(LIVE, { keepResults: true })).rejects.toThrow('Add --from judge to');
  });
});

describe('a condition', () => {
  it('that has become false skips a step that had succeeded, and its branch', async () => {
    const run = new Run([aStep('a', [], IF_LIVE), aStep('b', [], { needs: { a: 'ran' } })], LIVE);
    await run.run('a');
    await run.run('b', FAILED);
    await run.retry(TEST);
    expect(await run.states('a', 'b')).toBe('skipped skipped');
  });

  it.each<[string, Partial<Step>, Partial<Step>]>([
    ['when', { when: 'count > 5' }, { when: 'count > 1' }],
    ['needs', { needs: { count: 'failed' } }, { needs: { count: 'finished' } }],
  ])('is decided again if its %s was corrected', async (_, before, after) => {
    const stepsWith = (step: Partial<Step>) => [aStep('count'), aStep('load', ['count'], step), aStep('other')];
    const run = new Run(stepsWith(before), TEST);
    await run.run('count', returning('3'));
    await run.run('other', FAILED);
    await run.retry(TEST, { steps: stepsWith(after) });
    expect(await run.states('count', 'load', 'other')).toBe('succeeded ready ready');
  });

  it('that still gives the same answer changes nothing', async () => {
    const run = new Run([aStep('a', [], IF_LIVE), aStep('b', [], { when: 'params.target != live' }), aStep('c')], TEST);
    await run.run('b');
    await run.run('c', FAILED);
    expect(await run.retry({ target: 'staging' }, { keepResults: true })).toMatchObject({
      steps: ['c'],
      outdatedSteps: [],
    });
  });
});

describe('a list', () => {
  const NAMES = { names: '["a", "typo"]' };
  const OTHER_NAMES = { names: '["b", "a"]' };
  const FROM_PARAMETER = { forEach: 'params.names' };

  async function partlyFailed(send: Partial<Step> = FROM_PARAMETER): Promise<Run> {
    const run = new Run([aStep('send', [], send)], NAMES);
    await run.run('send.0');
    await run.run('send.1', FAILED);
    return run;
  }

  it.each([{}, { part: 0, failedItemsOnly: true }, { part: 0, item: 1 }] as const)(
    'that has changed needs --from if an item has succeeded (%j)',
    async (selection) => {
      const run = await partlyFailed();
      await expect(run.retry(OTHER_NAMES, { ...selection, keepResults: true })).rejects.toThrow('Add --from send to');
    },
  );

  it('that is written in the workflow needs --from too', async () => {
    const run = await partlyFailed({ items: ['a', 'typo'] });
    const steps = [aStep('send', [], { items: ['b', 'a'] })];
    await expect(run.retry(NAMES, { steps })).rejects.toThrow('Add --from send to');
  });

  it('runs all of its new items with --from', async () => {
    const run = await partlyFailed();
    await run.retry(OTHER_NAMES, { part: 0 });
    expect(await run.states('send.0', 'send.1')).toBe('ready ready');
  });

  it('that is the same keeps the items that succeeded, whatever else has changed', async () => {
    const run = await partlyFailed();
    expect(await run.retry({ names: 'a\ntypo', ...LIVE }, { keepResults: true })).toMatchObject({
      partialSteps: ['send'],
      keptWithEarlierValues: ['send'],
    });
    expect(await run.states('send.0', 'send.1')).toBe('succeeded ready');
  });

  it('that has wholly succeeded needs --from each of its steps', async () => {
    const steps = [aStep('mail', [], FROM_PARAMETER), aStep('text', [], FROM_PARAMETER), aStep('other')];
    const run = new Run(steps, { names: '["a"]' });
    await run.run('mail.0');
    await run.run('text.0');
    await run.run('other', FAILED);
    await expect(run.retry(NAMES)).rejects.toThrow('Add --from mail --from text to');
    await expect(run.retry(NAMES, { part: 0 })).rejects.toThrow('Add --from text to');
    expect(await run.retry(NAMES, { part: 0, alsoFrom: ['text'] })).toMatchObject({ keptFailures: ['other'] });
    expect(await run.states('mail.0', 'mail.1', 'text.0', 'text.1')).toBe('ready ready ready ready');
  });

  it('that was empty runs its new items unasked', async () => {
    const run = new Run([aStep('send', [], FROM_PARAMETER), aStep('report', ['send'])], { names: '[]' });
    await run.run('report', FAILED);
    await run.retry(NAMES);
    expect(await run.states('send.0', 'send.1', 'report')).toBe('ready ready waiting');
  });

  it('that a handler returned needs --from that handler if a parameter changes', async () => {
    const run = new Run([aStep('list'), aStep('send', ['list'], { forEach: 'list' })], TEST);
    await run.run('list', returning('["a"]'));
    await run.run('send.0', FAILED);
    await expect(run.retry(LIVE)).rejects.toThrow('Add --from list to');
  });

  it('of workers needs --from if a broadcast has other constraints', async () => {
    const broadcast = (more: Partial<JobSpec>) => [
      aStep('all', [], { job: aSpec({ broadcast: true, ...more }) }),
      aStep('other'),
    ];
    const run = new Run(broadcast({}), TEST);
    await run.run('all.0');
    await run.run('other', FAILED);
    const steps = broadcast({ constraints: ['zone = b'] });
    await expect(run.retry(TEST, { steps })).rejects.toThrow('Add --from all to');
  });
});

describe('a step that has succeeded with another value', () => {
  async function built(build: Partial<Step>): Promise<Run> {
    const run = new Run([aStep('build', [], build), aStep('publish', ['build'])], TEST);
    await run.run('build');
    await run.run('publish', FAILED);
    return run;
  }

  it.each([
    ['its variable', running('make ${SYNOD_PARAM_TARGET}')],
    ['all parameters', running('echo "$SYNOD_PARAMS"')],
  ])('needs --from or --keep-results if it names %s', async (_, build) => {
    const run = await built(build);
    await expect(run.retry(LIVE)).rejects.toThrow(/Add --from build to .* or --keep-results/);
    expect(await run.retry(LIVE, { keepResults: true })).toMatchObject({ keptWithEarlierValues: ['build'] });
  });

  it('needs --from or --keep-results if it is a handler, unless a parameter is only added', async () => {
    const run = await built({});
    await expect(run.retry(LIVE)).rejects.toThrow(/may have read .* Add --from build to .* or --keep-results/);
    expect(await run.retry({ ...TEST, force: 'yes' })).toMatchObject({ steps: ['publish'] });
  });

  it('is kept and reported if it names only another parameter', async () => {
    const run = await built(running('make $SYNOD_PARAM_TARGET_DIR'));
    expect(await run.retry(LIVE)).toMatchObject({ steps: ['publish'], keptWithEarlierValues: ['build'] });
  });
});

it('a retry from a step that the run does not have is refused with the names of its steps', async () => {
  const run = new Run([aStep('only')], TEST);
  await run.run('only', FAILED);
  await expect(run.retry(TEST, { alsoFrom: ['other'] })).rejects.toThrow('which has only');
});

it('a dry run is refused for a workflow that has not finished', async () => {
  const job = await new Run([aStep('only')], TEST).job();
  const options = { alsoFrom: [], keepResults: false, dryRun: true, featureLevel: MAX_FEATURE_LEVEL };
  const retry = planRetry(job, { type: 'retryJob', jobId: job.jobId, ifRevision: undefined }, options);
  await expect(retry).rejects.toMatchObject({ facts: { reason: 'JOB_STATE_UNFIT' } });
});

it('the retry of allowed failures whose items were not kept is refused, unless it names their step', async () => {
  const run = new Run([aStep('fetch', [], { items: ['bus', 'tram'], allowFailure: true })], TEST);
  await run.run('fetch.0');
  await run.run('fetch.1', FAILED);
  const finished = await run.job();
  const parts = finished.parts as NonNullable<JobRecord['parts']>;
  const job = { ...finished, parts: { ...parts, notes: parts.notes.map(({ tasks: _, ...note }) => note) } };
  const retry = { type: 'retryJob', jobId: job.jobId, ifRevision: undefined } as const;
  const options = { alsoFrom: [], keepResults: false, dryRun: true, featureLevel: MAX_FEATURE_LEVEL };
  await expect(planRetry(job, retry, options)).rejects.toThrow('--from fetch');
  expect((await planRetry(job, { ...retry, part: 0 }, options)).plan?.steps).toEqual(['fetch']);
});

it('the retry of a failed run leaves a step with allowed failures alone if its items were not kept', async () => {
  const run = new Run(
    [aStep('fetch', [], { items: ['bus', 'tram'], allowFailure: true }), aStep('mail', ['fetch'])],
    TEST,
  );
  await run.run('fetch.0');
  await run.run('fetch.1', FAILED);
  await run.run('mail', FAILED);
  const finished = await run.job();
  const parts = finished.parts as NonNullable<JobRecord['parts']>;
  const job = { ...finished, parts: { ...parts, notes: parts.notes.map(({ tasks: _, ...note }) => note) } };
  const retry = { type: 'retryJob', jobId: job.jobId, ifRevision: undefined } as const;
  const options = { alsoFrom: [], keepResults: false, dryRun: true, featureLevel: MAX_FEATURE_LEVEL };
  expect((await planRetry(finished, retry, options)).plan?.steps).toEqual(['fetch', 'mail']);
  expect((await planRetry(job, retry, options)).plan?.steps).toEqual(['mail']);
});

it('a corrected definition that gives a successful step a new output asks to run that step again', async () => {
  const steps = (outputs?: string[]) => [
    aStep('build', [], doing({ ...running('make').job.task, ...(outputs && { outputs }) })),
    aStep('publish', ['build']),
  ];
  const run = new Run(steps(), TEST);
  await run.run('build');
  await run.run('publish', FAILED);
  await expect(run.retry(TEST, { steps: steps(['site']) })).rejects.toThrow(
    /step build has the new output site. Add --from build/,
  );
});
