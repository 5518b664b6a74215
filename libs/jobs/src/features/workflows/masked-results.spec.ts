import type { AttemptEnd, ExecTask, InnerSpec, Step } from '../../model/records/jobs/job.js';
import type { ChildNote } from '../../model/records/workflows/workflow.js';
import { anEnd, anHttpTask, aSpec } from '../../testing/machine.spec-support.js';
import { resultWarning } from './altered-results.js';
import { aNestedStep, NestingDriver } from './nested.spec-support.js';
import { aStep, aWorkflow, aWorkflowWorker } from './workflows.spec-support.js';

const anExecTask = (changes: Partial<ExecTask>): ExecTask => ({ ...(aSpec().task as ExecTask), ...changes });

const AFTER_A = { a: 'succeeded' };
const RESULT = '{"path": "/exports/[synod:secret]/orders.csv", "rows": 2}';
const WITH_SECRET = aSpec({ task: anExecTask({ env: { PASSWORD: 'warehouse' }, secretEnv: ['PASSWORD'] }) });

const command = (text: string): InnerSpec => aSpec({ task: anExecTask({ command: 'sh', args: ['-c', text] }) });
const request = (method: string, body = ''): InnerSpec => aSpec({ task: anHttpTask({ method, body }) });
const READER = aStep('b', AFTER_A, { job: command('cat "$SYNOD_RESULTS/a"') });

class Run extends NestingDriver {
  readonly id: string;

  constructor(steps: readonly Step[], level?: number) {
    super({}, level);
    this.id = this.submitOne(aWorkflow(...steps));
  }

  succeed(name: string, result: string, fact: Pick<AttemptEnd, 'resultMasked'> = {}): this {
    const end = anEnd('succeeded', { result: Buffer.from(result).toString('base64'), ...fact });
    this.finish('w1', this.assign(this.readyJob(name).jobId, 'w1'), end);
    return this;
  }

  /** Finishes many jobs in each log entry, because the driver checks the whole state after every entry. */
  succeedReadyJobs(result: string): void {
    const end = anEnd('succeeded', { result: Buffer.from(result).toString('base64') });
    const times = { startedAtMs: this.nowMs, finishedAtMs: this.nowMs };
    this.open({ ...aWorkflowWorker('large'), capacity: 1_000 });
    for (let ready = this.runnable(); ready.size > 0; ready = this.runnable()) {
      const jobIds = Array.from(ready.values(), ({ jobId }) => jobId);
      this.command({ type: 'assignJobs', assignments: jobIds.map((jobId) => this.proposal(jobId, 'large')) });
      const reports = jobIds.map((jobId) => ({ ...this.attemptOf(jobId), ...times, end }));
      this.command({ type: 'reportAttempts', workerId: 'large', incarnation: 1, reports });
    }
  }

  mask(name: string, result = RESULT): this {
    return this.succeed(name, result, { resultMasked: true });
  }

  noteOf(index: number): ChildNote {
    return this.job(this.id).parts?.notes.find((note) => note.index === index) as ChildNote;
  }

  expectReaderToFail(): void {
    expect(this.noteOf(1)).toMatchObject({
      jobId: '',
      reason: expect.stringContaining('a secret was masked') as unknown,
    });
    expect(this.job(this.id).state).toBe('failed');
  }
}

it.each<[string, Partial<Step>]>([
  ['a shell line that names its file', { job: command('cat "$SYNOD_RESULTS/a"') }],
  ['a shell line with braces', { job: command('cat "${SYNOD_RESULTS}"/a | wc') }],
  ['a Python line that names its file', { job: command('open(os.environ["SYNOD_RESULTS"] + "/a")') }],
  ['a POST without a body', { job: request('POST') }],
  ['a condition on the masked field', { when: 'a.path != x' }],
  ['a loop over the masked field', { forEach: 'a.path' }],
])('a masked result fails %s before it starts', (_, reader) => {
  new Run([aStep('a'), aStep('b', AFTER_A, reader)]).mask('a').expectReaderToFail();
});

it('a masked value is not given to a nested workflow as a parameter', () => {
  const params = [{ name: 'path', type: 'string', description: '' } as const];
  const nested = aNestedStep('b', [aStep('inner')], { needs: AFTER_A, params, paramPaths: { path: 'a.path' } });
  new Run([aStep('a'), nested]).mask('a').expectReaderToFail();
});

it('a condition fails on a binary response in which a secret was masked, although base64 hides the mask', () => {
  const reader = aStep('b', AFTER_A, { when: 'a.bodyBase64 != x' });
  new Run([aStep('a'), reader]).mask('a', '{"bodyBase64": "/1tzeW5vZDpzZWNyZXRd"}').expectReaderToFail();
});

it.each<[string, Partial<Step>]>([
  ['a command that lists the folder', { job: command('ls "$SYNOD_RESULTS"') }],
  ['a command that names other files', { job: command('cat $SYNOD_RESULTS/a2 $SYNOD_RESULTS/a.outcomes') }],
  ['a GET', { job: request('GET') }],
  ['a POST with a body', { job: request('POST', 'e30=') }],
  ['a step whose condition reads an intact field', { when: 'a.rows == 2' }],
])('%s runs, and receives every result but the masked one', (_, reader) => {
  const run = new Run([aStep('a'), aStep('a2', AFTER_A), aStep('b', { a2: 'succeeded' }, reader)]);
  const { results, maskedResults } = run.mask('a').succeed('a2', 'intact').inputOf('b');
  expect({ results, maskedResults }).toEqual({ results: { a2: 'intact' }, maskedResults: ['a'] });
});

it('each item of a later step lacks the masked result', () => {
  const run = new Run([aStep('a'), aStep('b', AFTER_A, { items: ['x'] })]).mask('a');
  expect(run.inputOf('b.0')).toMatchObject({ item: 'x', maskedResults: ['a'] });
  expect(run.inputOf('b.0').results).toEqual({});
});

it.each<[string, InnerSpec, Pick<AttemptEnd, 'resultMasked'>]>([
  ['its job has no secrets', aSpec(), {}],
  ['its agent has masked nothing', WITH_SECRET, { resultMasked: false }],
])('a result that contains the text of the mask is handed on if %s', (_, job, fact) => {
  const run = new Run([aStep('a', {}, { job }), { ...READER, when: 'a.path != x' }]).succeed('a', RESULT, fact);
  expect(run.inputOf('b').results).toEqual({ a: RESULT });
  expect(resultWarning(aStep('a'), run.noteOf(0))).toBeUndefined();
});

it('a result counts as masked if an agent that does not report masking returns the mask for a job with secrets', () => {
  const run = new Run([aStep('a', {}, { job: WITH_SECRET }), READER]);
  const { jobId } = run.readyJob('a');
  run.succeed('a', RESULT).expectReaderToFail();
  expect(run.job(jobId).attempts[0]?.end?.resultMasked).toBe(true);
});

it('one masked item withholds the list of its step', () => {
  const run = new Run([aStep('a', {}, { items: ['x', 'y'] }), READER]);
  run.mask('a.0').succeed('a.1', 'intact').expectReaderToFail();
});

it('a nested workflow that returns a masked result has a masked result itself', () => {
  new Run([aNestedStep('a', [aStep('inner')], { result: 'inner' }), READER]).mask('a.inner').expectReaderToFail();
});

it('a nested workflow hands on an intact result, although another of its steps has a masked one', () => {
  const inner = [aStep('first'), aStep('last', { first: 'succeeded' })];
  const run = new Run([aNestedStep('a', inner, { result: 'last' }), READER]);
  expect(run.mask('a.first').succeed('a.last', 'intact').inputOf('b').results).toEqual({ a: 'intact' });
});

it.each([false, true])('a retry that keeps an item remembers that it was masked, with allowFailure: %s', (mayFail) => {
  const producer = aStep('a', {}, { items: ['x', 'y'], ...(mayFail && { allowFailure: true }) });
  // Only the recorded fact can tell, because the mask of a binary response is not visible.
  const run = new Run([producer, READER]).mask('a.0', '{"bodyBase64": "/1tzeW5vZDpzZWNyZXRd"}');
  run.runStep('a.1', 'failed');
  run.retryRun(run.id);
  run.succeed('a.1', 'intact').expectReaderToFail();
});

it('a retry of more than 1,000 items with allowFailure remembers the one that was masked', () => {
  const items = Array.from({ length: 1_200 }, (_, index) => String(index));
  const run = new Run([aStep('a', {}, { items, allowFailure: true }), READER]);
  run.mask('a.0', '{"bodyBase64": "/1tzeW5vZDpzZWNyZXRd"}').runStep('a.1', 'failed');
  run.succeedReadyJobs('intact');
  run.retryRun(run.id);
  expect(run.readyNames()).toEqual(['a.1']);
  run.succeed('a.1', 'intact').expectReaderToFail();
});

it('a step that runs again without a masked result hands its new result on', () => {
  const run = new Run([aStep('a'), READER]).mask('a');
  run.retryRun(run.id, { part: 0 });
  expect(run.succeed('a', 'intact').inputOf('b').results).toEqual({ a: 'intact' });
});

it('level 18 hands a masked result on, and level 19 withholds one that was kept at level 18', () => {
  const run = new Run([aStep('a', {}, { job: WITH_SECRET }), READER], 18).succeed('a', RESULT);
  expect(run.inputOf('b').results).toEqual({ a: RESULT });
  run.raiseLevel(19);
  expect(run.inputOf('b').maskedResults).toEqual(['a']);
});

it('a step with a masked result has a warning', () => {
  const run = new Run([aStep('a'), aStep('b', AFTER_A)]).mask('a');
  expect(resultWarning(aStep('a'), run.noteOf(0))).toContain('a secret was masked');
});

it.each([
  ['a POST without a body', request('POST'), 19, 'failed'],
  ['a command that names its file', READER.job, 19, 'failed'],
  ['a POST with a body', request('POST', 'e30='), 19, 'ready'],
  ['any other command', command('cd "$SYNOD_RESULTS" && jq .status a'), 19, 'ready'],
  ['a POST without a body', request('POST'), 18, 'ready'],
])('a truncated response decides about %s as a masked result does (case %#)', (_, job, level, state) => {
  const run = new Run([aStep('a', {}, { job: request('GET') }), aStep('b', AFTER_A, { job })], level);
  run.succeed('a', '{"status":200,"body":"half","truncated":true}');
  expect(run.states(run.id).split(' ')[2]).toBe(state);
});
