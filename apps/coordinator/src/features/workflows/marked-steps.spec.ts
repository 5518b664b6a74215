import { jobToWire } from '@synod/contracts';
import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { RetryJob, Step } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { withMarks } from './marked-steps.js';
import { planRetry } from './retry-plan.js';

const OPTIONS = { alsoFrom: [], keepResults: false, dryRun: false, featureLevel: MAX_FEATURE_LEVEL };

function running(line: string, more: { outputs?: string[] } = {}): Pick<Step, 'job'> {
  const task = { kind: 'exec', command: 'sh', args: ['-c', line], env: {}, cwd: '', stdin: '', user: '' } as const;
  return { job: aSpec({ task: { ...task, ...more } }) };
}

class Run extends TestParent {
  async mark(names: readonly string[], fields: Partial<RetryJob> = {}) {
    const job = await this.job();
    const asked = withMarks(job, { type: 'retryJob', jobId: this.jobId, ifRevision: undefined, ...fields }, names);
    const { command, plan } = await planRetry(job, asked, OPTIONS);
    expect(this.apply({ ...command, ended: job }).replies).toMatchObject([{ type: 'jobChanged' }]);
    return plan;
  }
}

/** Runs the steps `extract`, `load` and `report` until `load` has failed. */
async function failedAtLoad(report: Partial<Step> = {}): Promise<Run> {
  const run = new Run(aWorkflow(aStep('extract'), aStep('load', ['extract']), aStep('report', ['load'], report)));
  await run.run('extract');
  await run.run('load', { outcome: 'failed', result: Buffer.from('half').toString('base64') });
  return run;
}

it('a marked step shows its mark and its failed attempt, but not the result of that attempt', async () => {
  const run = await failedAtLoad();
  expect(await run.mark(['load'])).toMatchObject({ steps: ['report'], keptFailures: [] });
  const step = await run.job('load');
  expect(step).toMatchObject({ state: 'succeeded', attempts: [{ end: { outcome: 'failed', result: '' } }] });
  expect(jobToWire(step)).toMatchObject({ markedSucceeded: true, cancelReason: 'marked as succeeded' });
  expect(jobToWire(step).attemptsNotKept).toBeUndefined();
  const steps = jobToWire(await run.job()).parts?.steps;
  expect(steps?.map(({ markedSucceeded }) => markedSucceeded)).toEqual([undefined, true, undefined]);
});

it.each<[string, string[], Partial<RetryJob>, string]>([
  ['a mistyped name', ['laod'], {}, 'which has extract, load, report'],
  ['a step that has succeeded', ['extract'], {}, 'extract has succeeded'],
  ['a step behind one that is retried', ['report'], {}, 'it depends on load'],
  ['a step behind the one to start from', ['load'], { part: 0 }, 'it depends on extract'],
  ['the step to start from', ['load'], { part: 1 }, 'both run again and be marked'],
])('the refusal to mark %s says why', async (_, names, fields, text) => {
  await expect((await failedAtLoad()).mark(names, fields)).rejects.toThrow(text);
});

it('a repeated request changes nothing, but one with a further step marks that step', async () => {
  const run = await failedAtLoad();
  await run.mark(['load']);
  await expect(run.mark(['load'])).rejects.toThrow('already marked');
  await expect(run.mark(['report'])).rejects.toThrow('only after its workflow has ended');
  await run.run('report', { outcome: 'failed' });
  await expect(run.mark(['load'])).rejects.toThrow('already marked');
  await run.mark(['load', 'report']);
  expect((await run.job()).state).toBe('succeeded');
});

it.each<[string, Partial<Step>]>([
  ['reads the result of load in its when', { when: 'load.rows > 0' }],
  ['reads the result of load in its forEach', { forEach: 'load' }],
  ['reads $SYNOD_RESULTS/load', running('echo $(cat "${SYNOD_RESULTS}/load")')],
  ['may read the result of load', running('cat $SYNOD_RESULTS/lo*')],
])('a mark is refused if a later step %s, unless that step is marked too', async (need, report) => {
  const run = await failedAtLoad(report);
  await expect(run.mark(['load'])).rejects.toThrow(`Step report ${need}`);
  await run.mark(['load', 'report']);
  expect((await run.job()).state).toBe('succeeded');
});

it('a step with outputs can be marked only if the commands after it also run without them', async () => {
  const run = await failedAtLoad();
  const load = aStep('load', ['extract'], running('load', { outputs: ['rows.csv'] }));
  const planWith = async (need: string) => {
    const report = aStep('report', [], { ...running('report'), needs: { load: need } });
    const corrected = aSpec(aWorkflow(aStep('extract'), load, report));
    const command = { type: 'retryJob', jobId: run.jobId, ifRevision: undefined, corrected, markedSteps: [1] } as const;
    return (await planRetry(await run.job(), command, OPTIONS)).plan;
  };
  await expect(planWith('succeeded')).rejects.toThrow('Step report gets the output files of load');
  expect(await planWith('finished')).toMatchObject({ steps: ['report'] });
});

it('a later step may read the results of other steps', async () => {
  const run = await failedAtLoad(running('cat $SYNOD_RESULTS/extract'));
  expect(await run.mark(['load'])).toMatchObject({ steps: ['report'] });
});

it('a step can be marked together with a correction in which nothing reads its result', async () => {
  const run = await failedAtLoad({ when: 'load.rows > 0' });
  const corrected = aSpec(aWorkflow(aStep('extract'), aStep('load', ['extract']), aStep('report', ['load'])));
  await run.mark(['load'], { corrected });
  expect((await run.job('report')).state).toBe('ready');
});
