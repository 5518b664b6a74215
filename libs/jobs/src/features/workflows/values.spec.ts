import { neededFeatureLevel } from '../../model/commands/commands.js';
import { anHttpTask, aScheduleSpec, aSpec, refused } from '../../testing/machine.spec-support.js';
import type { Step } from '../../model/records/jobs/job.js';
import { resultWarning } from './altered-results.js';
import { aStep, aWorkflow, WorkflowDriver } from './workflows.spec-support.js';

const AFTER_A = { a: 'succeeded' };
const HTTP_STEP = aStep('a', {}, { job: aSpec({ task: anHttpTask() }) });

const failedWith = (cause: string) => ({ state: 'failed', reason: expect.stringContaining(cause) as unknown });
const noteWith = (result: string) => ({ index: 0, jobId: '', reason: '', result });
const response = (body: string, truncated: boolean) => JSON.stringify({ status: 200, body, truncated });

/** Finishes the step `a` with `result`, and returns what was decided about a step that reads the result. */
function decide(reader: Partial<Step>, result: string, level = 10, producer = aStep('a')) {
  const driver = new WorkflowDriver({}, level);
  const id = driver.submitOne(aWorkflow(producer, aStep('b', AFTER_A, reader)));
  driver.run(id, 0, 'succeeded', result);
  const { jobId = '', reason = '' } = driver.job(id).parts?.notes.find(({ index }) => index === 1) ?? {};
  if (jobId === '') return { state: driver.states(id).split(' ')[2], reason };
  return { state: 'runs', items: driver.job(jobId).parts?.items };
}

describe('a comparison', () => {
  it.each([
    ['a.v == "3.10"', '{"v": "3.1"}', 'skipped', 'runs'],
    ["a.v != '3.10'", '{"v": 3.1}', 'runs', 'skipped'],
    ['a == "7"', '007', 'skipped', 'runs'],
    ['a == "1000"', '1e3', 'skipped', 'runs'],
    ['a == "0000000"', '00e1234', 'skipped', 'runs'],
    ['a == "1234567890123456788"', '"1234567890123456789"', 'skipped', 'runs'],
    ['a == 1234567890123456788', '1234567890123456789', 'skipped', 'runs'],
    ['a > 9007199254740992', '9007199254740993', 'runs', 'skipped'],
    ['a < -9007199254740992', '-9007199254740993', 'runs', 'skipped'],
    ['a > 0.1', '0.10000000000000000001', 'runs', 'skipped'],
    ['a < 2e999', '1e999', 'runs', 'skipped'],
    ['a > 0', '1e-99999999999999999999', 'runs', 'skipped'],
  ])('%s with the result %s: the step %s, but at level 9 it %s', (when, result, now, before) => {
    expect(decide({ when }, result).state).toBe(now);
    expect(decide({ when }, result, 9).state).toBe(before);
  });

  it.each([
    ['a == "3.10"', '3.10\n'],
    ['a == "true"', 'true'],
    ['a == true', '"true"'],
    ['a == 7', '007'],
    ['a == 1000', '1e3'],
    ['a == 0.0150', '15E-3'],
    ['a == 0', '-0.0'],
    ['a > "9"', '10'],
    ['a > -2', '-1.5'],
    ['a < 0.1', '0.09'],
    ['a >= -1', '0'],
  ])('%s is true of %j at both levels', (when, result) => {
    expect([9, 10].map((level) => decide({ when }, result, level).state)).toEqual(['runs', 'runs']);
  });

  it.each([
    ['a.rows  > 2', 'a.rows  > 2 is not true of 2'],
    ['a.name>0', 'a.name>0 needs a number, not "x"'],
    ['a.row > 0', 'the result of a has no row: it is {"rows": 2, "name": "x"}'],
  ])('%s stores the same reason at level 9 as version 0.2 did', (when, reason) => {
    expect(decide({ when }, '{"rows": 2, "name": "x"}', 9).reason).toBe(reason);
  });
});

describe('a combined condition', () => {
  const RESULT = '{"rows": 2, "dry": false}';

  it.each([
    ['a.rows > 0 and not a.dry == true', 'runs'],
    ['a.rows > 5 or a.dry == true', 'skipped'],
    ['a.rows > 0 or a.rows > 5 and a.dry == true', 'runs'],
    ['(a.rows > 0 or a.rows > 5) and a.dry == true', 'skipped'],
    ['a.rows > 5 and a.missing == 1', 'skipped'],
    ['a.rows > 0 or a.missing == 1', 'runs'],
    ['a.missing == 1 or a.rows > 0', 'failed'],
    ['not a.dry > 0', 'failed'],
  ])('%s: the step %s', (when, state) => {
    expect(decide({ when }, RESULT).state).toBe(state);
  });

  it('that is false names the values that it read', () => {
    expect(decide({ when: 'a.rows > 5 or a.dry == true' }, RESULT).reason).toMatch(/a.rows is 2, a.dry is false$/);
  });

  it.each([
    ['skip == 1 or a.rows > 0', 'ready'],
    ['not (skip == 1 and a.rows > 5)', 'ready'],
    ['skip == 1 and a.rows > 0', 'skipped'],
    ['not (skip == 1 or a.rows > 5)', 'skipped'],
    ['not skip == 1', 'skipped'],
  ])('%s, which reads a skipped step, leaves the step %s', (when, state) => {
    const driver = new WorkflowDriver();
    const reader = aStep('b', { ...AFTER_A, skip: 'succeeded' }, { when });
    const id = driver.submitOne(aWorkflow(aStep('a'), aStep('skip', { a: 'failed' }), reader));
    driver.run(id, 0, 'succeeded', RESULT);
    expect(driver.states(id).split(' ')[3]).toBe(state);
  });

  it.each(['a == 1 or a == 2', 'not a == 1', '(a == 1)', `a == ${'x'.repeat(252)}`])('%s needs level 10', (when) => {
    const spec = aSpec(aWorkflow(aStep('a'), aStep('b', AFTER_A, { when })));
    const tooLow = refused({ code: 'featureLevelTooLow', needed: 10, level: 9 });
    const driver = new WorkflowDriver({}, 9);
    for (const job of [spec, aSpec({ onFailure: spec })]) {
      expect(driver.command({ type: 'submitJobs', specs: [job], idempotencyKey: '' })).toEqual(tooLow);
      const schedule = aScheduleSpec({ job });
      expect(driver.command({ type: 'setSchedule', scheduleId: 's', spec: schedule, paused: false })).toEqual(tooLow);
    }
  });

  it.each(['not == and', 'a == (x)', `a == ${'x'.repeat(251)}`])('%s is none, and needs only level 8', (when) => {
    const specs = [aSpec(aWorkflow(aStep('b', {}, { when })))];
    expect(neededFeatureLevel({ type: 'submitJobs', specs, idempotencyKey: '' })).toBe(8);
  });
});

describe('forEach', () => {
  it.each([
    "['a.csv', 'b.csv']",
    "[\n  'a.csv',\n  'b.csv'\n]",
    "[{'id': 1}]",
    "[PosixPath('a.csv')]",
    "('a.csv',)",
    "{'a.csv', 'b.csv'}",
    '(1, 2)',
    '[None]',
    '["a.csv", "b.c',
    '{"files": ["a.csv"',
    '[1, 2',
    '["a.csv", "b.csv",]',
    '[1, 2,]',
    '[1, 2]]',
    '[a.csv, b.csv]',
    '[a.csv]',
    '[1 2 3]',
    '["a.csv"]\ndone',
    '[1, 2]\ndone',
  ])('over the malformed list %j fails, but runs at level 9', (result) => {
    const failure = failedWith('looks like a list but is not valid JSON');
    expect(decide({ forEach: 'a' }, result)).toEqual(failure);
    expect(decide({ forEach: 'a.files' }, JSON.stringify({ files: result }))).toEqual(failure);
    expect(decide({ forEach: 'a' }, result, 9)).toEqual({ state: 'runs', items: result.split('\n') });
  });

  it.each([
    '[INFO] done',
    '[INFO]',
    '[INFO] a, b [ok]\n[WARN] "c"',
    '[2026-12-20 10:00:00,123] started',
    '[1/3] build\n[2/3] test',
    '[1] first',
    '[::1]:80',
    '[fe80::1]',
    '[[...slug]].tsx',
    '[main]\nkey=1',
    '(1) copy.txt',
    '{a1b2-c3}',
    '{"id": 1}\n{"id": 2}',
    '["a", 1]\n["b", 2]',
    '007\n1e3\n1.10\ntrue',
  ])('over %j runs once for each line', (result) => {
    expect(decide({ forEach: 'a' }, result)).toEqual({ state: 'runs', items: result.split('\n') });
  });

  it('keeps the spelling of each item', () => {
    const { items } = decide({ forEach: 'a' }, '[1234567890123456789, 1.10, 1e3, "007", "[\'x\']"]');
    expect(items).toEqual(['1234567890123456789', '1.10', '1e3', '007', "['x']"]);
  });
});

describe('a result in which a secret was masked', () => {
  const RESULT = '{"db": "[synod:secret]_eu", "dbs": ["x", "[synod:secret]_eu"], "rows": 2}';

  it.each<[Partial<Step>, string]>([
    [{ when: 'a.db != shop_eu' }, RESULT],
    [{ forEach: 'a.dbs' }, RESULT],
    [{ forEach: 'a' }, '[synod:secret]_eu\nother'],
    [{ forEach: 'a' }, '[1, [synod:secret]]'],
  ])('fails a step with %j, but not at level 9', (reader, result) => {
    expect(decide(reader, result)).toEqual(failedWith('a secret was masked'));
    expect(decide(reader, result, 9).state).toBe('runs');
  });

  it('is named as the cause when the mask has broken the JSON', () => {
    expect(decide({ when: 'a.rows > 0' }, '{"pin": [synod:secret], "rows": 2}').reason).toContain('secret was masked');
  });

  it.each<Partial<Step>>([{}, { when: 'a.rows > 0' }, { when: 'a.dbs.length == 2' }, { forEach: 'a.dbs.0' }])(
    'lets a step with %j run',
    (reader) => {
      expect(decide(reader, RESULT).state).toBe('runs');
    },
  );
});

describe('a truncated HTTP response', () => {
  const TRUNCATED = response('a.csv\nb.c', true);

  it.each<Partial<Step>>([{ forEach: 'a.body' }, { when: 'a.body != ok' }])('fails a step with %j', (reader) => {
    expect(decide(reader, TRUNCATED, 10, HTTP_STEP).reason).toContain('the response was truncated');
    expect(decide(reader, TRUNCATED, 9, HTTP_STEP).state).toBe('runs');
    expect(decide(reader, response('{"truncated":true}\n1', false), 10, HTTP_STEP).state).toBe('runs');
  });

  it('still has a usable status, and a warning', () => {
    expect(decide({ when: 'a.status == 200' }, TRUNCATED, 10, HTTP_STEP).state).toBe('runs');
    expect(resultWarning(HTTP_STEP, noteWith(TRUNCATED))).toContain('truncated');
  });

  it('is not confused with a command that writes the same fields', () => {
    expect(decide({ forEach: 'a.body' }, TRUNCATED).state).toBe('runs');
    expect(resultWarning(aStep('a'), noteWith(TRUNCATED))).toBeUndefined();
  });

  it.each<[Partial<Step>, string]>([
    [{ when: 'a.0.body == ok' }, 'ready'],
    [{ when: 'a.1.status == 200' }, 'ready'],
    [{ when: 'a.length == 2' }, 'ready'],
    [{ when: 'a.1.body != ok' }, 'failed'],
    [{ forEach: 'a' }, 'failed'],
  ])('among the responses of a loop leaves a step with %j %s', (reader, state) => {
    const driver = new WorkflowDriver();
    const id = driver.submitOne(aWorkflow({ ...HTTP_STEP, items: ['x', 'y'] }, aStep('b', AFTER_A, reader)));
    const loop = driver.part(id, 0);
    driver.run(loop, 0, 'succeeded', response('ok', false));
    driver.run(loop, 1, 'succeeded', TRUNCATED);
    expect(driver.states(id).split(' ')[2]).toBe(state);
  });
});
