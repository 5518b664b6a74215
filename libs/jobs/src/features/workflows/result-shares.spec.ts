import type { InnerSpec, JobId, Step } from '../../model/records/jobs/job.js';
import { CHILD_JOBS_LABEL, MAX_ITEMS, MAX_RESULT_UNITS } from '../../model/records/workflows/workflow.js';
import type { ChildPlace } from '../../model/records/workflows/workflow.js';
import { anEnd, aSpec, aWorker } from '../../testing/machine.spec-support.js';
import { aHandlerJob, aValue, BY_ATTEMPT, ValueDriver } from '../../services/values/values.spec-support.js';
import { resultWarning } from './altered-results.js';
import { anArray, aStep, aWorkflow } from './workflows.spec-support.js';

const HANDLER = { job: aHandlerJob() as InnerSpec };
const after = (...names: string[]) => Object.fromEntries(names.map((name) => [name, 'succeeded']));
const tasks = (size: number) => ({ job: aHandlerJob(undefined, anArray(size)) as InnerSpec });

function request(method: 'GET' | 'POST'): Partial<Step> {
  const task = {
    kind: 'http',
    method,
    url: 'https://example.com/',
    headers: {},
    body: '',
    expectedStatuses: [],
    requestTimeoutMs: 1_000,
    maxRedirects: 0,
  } as const;
  return { job: aSpec({ task }) };
}

let driver: ValueDriver;
beforeEach(() => (driver = new ValueDriver()));

const placeOf = (parent: JobId, index: number) => driver.job(driver.part(parent, index)).part as ChildPlace;
const shareOf = (parent: JobId, index = 0) => driver.machine.inlineResultShare(placeOf(parent, index));
const submitPair = (first: Partial<Step>, second: Partial<Step> = HANDLER) =>
  driver.submitOne(aWorkflow(aStep('a', {}, first), aStep('b', after('a'), second)));

function succeedWithCopy(parent: JobId, index: number, text: string): void {
  const resultRef = driver.upload(aValue(index + 1, Buffer.byteLength(text)), BY_ATTEMPT);
  const end = anEnd('succeeded', { result: Buffer.from(text).toString('base64'), resultRef });
  driver.finish('w1', driver.assign(driver.part(parent, index), 'w1'), end);
}

it.each([[[100]], [[MAX_ITEMS]], [[40, 300, 9_000]]])('loops of %j items share nearly all of the room', (sizes) => {
  const loops = sizes.map((size) => aStep(`of${size}`, {}, tasks(size)));
  const id = driver.submitOne(aWorkflow(...loops, aStep('join', after(...loops.map(({ name }) => name)), HANDLER)));
  const units = sizes.reduce((sum, size, index) => sum + size * (Number(shareOf(driver.part(id, index))) + 1), 0);
  expect(units).toBeLessThan(MAX_RESULT_UNITS);
  expect(units).toBeGreaterThan(0.95 * MAX_RESULT_UNITS);
});

it('a loop leaves room for the references of a later loop whose size is unknown', () => {
  const later = aStep('later', after('list', 'a'), { ...HANDLER, forEach: 'list' });
  const id = driver.submitOne(aWorkflow(aStep('a', {}, tasks(100)), aStep('list'), later, aStep('z', after('later'))));
  expect(100 * Number(shareOf(driver.part(id, 0))) + MAX_ITEMS * 133).toBeLessThan(MAX_RESULT_UNITS);
});

it('a small workflow, a last step and a plain array have no lower limit', () => {
  const last = driver.part(driver.submitOne(aWorkflow(aStep('a', {}, tasks(100)))), 0);
  for (const parent of [submitPair(HANDLER), last, driver.submitOne(anArray(100))]) {
    expect(shareOf(parent)).toBeUndefined();
  }
});

it.each<[string, boolean[], Partial<Step>]>([
  ['forEach', [true, true], { forEach: 'a' }],
  ['a condition on one item', [false, true], { when: 'a.1.rows > 0' }],
  ['a condition on the length', [false, false], { when: 'a.length > 0' }],
  ['a request that sends the results', [true, true], request('POST')],
  ['a request without a body', [false, false], request('GET')],
])('before %s, the first two results stay inline: %j', (_, expected, reader) => {
  const loop = driver.part(submitPair(tasks(100), reader), 0);
  expect([0, 1].map((index) => shareOf(loop, index) === undefined)).toEqual(expected);
});

it('results stay inline once a worker without the feature values could run a later step', () => {
  const loop = driver.part(submitPair(tasks(100)), 0);
  const labels = { [CHILD_JOBS_LABEL]: '' };
  driver.open(aWorker('unrelated', { handlers: ['other'], labels }));
  expect(shareOf(loop)).toBeDefined();
  driver.open(aWorker('old', { handlers: ['work'], labels }));
  expect(shareOf(loop)).toBeUndefined();
});

it('a workflow keeps the copy of a result, unless the result itself takes less room', () => {
  const id = submitPair(tasks(2));
  const short = '語'.repeat(100);
  succeedWithCopy(driver.part(id, 0), 0, 'x'.repeat(300));
  succeedWithCopy(driver.part(id, 0), 1, short);
  expect(driver.machine.partInput(placeOf(id, 1))).toMatchObject({
    results: { a: `[null,"${short}"]` },
    storedResults: [{ step: 'a', index: 0, value: aValue(1, 300) }],
  });
});

it('a list that fits into the header of a request stays inline despite a copy', () => {
  const id = submitPair(tasks(1), request('GET'));
  succeedWithCopy(driver.part(id, 0), 0, '1'.repeat(300));
  expect(driver.machine.partInput(placeOf(id, 1)).results).toEqual({ a: `[${'1'.repeat(300)}]` });
});

it('a request whose body would lack a stored result fails, and names that result', () => {
  const id = submitPair(HANDLER, request('POST'));
  const resultRef = driver.upload(aValue(1, 70_000), BY_ATTEMPT);
  driver.finish('w1', driver.assign(driver.part(id, 0), 'w1'), anEnd('succeeded', { resultRef }));
  const { state, parts } = driver.job(id);
  expect(state).toBe('failed');
  expect(parts?.notes.find(({ index }) => index === 1)?.reason).toContain('the result of a is in the value store');
});

it('the agent of a request without a body is told which results are stored', () => {
  const id = submitPair(tasks(1), request('GET'));
  succeedWithCopy(driver.part(id, 0), 0, 'x'.repeat(5_000));
  expect(driver.machine.partInput(placeOf(id, 1)).storedResults).toMatchObject([{ step: 'a', index: 0 }]);
});

it('a step still has its warning when the copy of a truncated response is kept', () => {
  const id = submitPair(request('GET'));
  succeedWithCopy(id, 0, `{"body":"${'x'.repeat(5_000)}","truncated":true}`);
  const values = driver.job(id).parts?.notes[0]?.values;
  expect(
    resultWarning(aStep('a', {}, request('GET')), {
      index: 0,
      jobId: '',
      reason: '',
      result: '',
      values: values ?? [],
    }),
  ).toMatch(/truncated/);
});
