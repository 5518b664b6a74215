import type { Command, TriggerSchedule } from '../../model/commands/commands.js';
import { aScheduleSpec, aSpec, aWorker, anEnd, Driver, refused } from '../../testing/machine.spec-support.js';
import type { JobId, JobSpec, Step } from '../../model/records/jobs/job.js';
import { featureLabels } from '../placement/worker-features.js';
import { workerFits } from '../placement/worker-fit.js';
import { ON_REQUEST_TIMING } from '../../model/records/schedules/schedule.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import type { ChildPlace } from '../../model/records/workflows/workflow.js';
import { anArray, aStep, aWorkflow, WorkflowDriver } from '../../features/workflows/workflows.spec-support.js';
import type { Parameter, ParameterType } from '../../model/records/workflows/parameter.js';
import { inputsOf, parameterVariable, withInputs } from './run-inputs.js';

const PARAMS: readonly Parameter[] = [
  { name: 'region', type: 'string', default: 'eu' },
  { name: 'id', type: 'integer' },
];
const VALUES = [
  { name: 'region', type: 'string', value: 'eu' },
  { name: 'id', type: 'integer', value: '1234567890123456789' },
] as const;
const SCHEDULE = { scheduleId: 's', nominalMs: expect.any(Number) as number };
const INPUTS = { schedule: SCHEDULE, date: '2026-12-20', params: VALUES };
const currentWorker = aWorker('w2', { labels: { [CHILD_JOBS_LABEL]: '', ...featureLabels(['params']) } });

/** Returns a driver with the schedule `s`, the older worker w1 and the current worker w2. */
function withSchedule(job: Partial<JobSpec> = {}, params = PARAMS): WorkflowDriver {
  const driver = new WorkflowDriver();
  driver.open(currentWorker);
  const spec = aScheduleSpec({ timing: ON_REQUEST_TIMING, overlap: 'allowAll', job: aSpec(job), params });
  driver.command({ type: 'setSchedule', scheduleId: 's', spec, paused: false });
  return driver;
}

const aTrigger = (changes: Partial<TriggerSchedule> = {}): TriggerSchedule => ({
  type: 'triggerSchedule',
  scheduleId: 's',
  params: { id: '1234567890123456789' },
  today: '2026-12-20',
  ...changes,
});

function trigger(driver: Driver, changes: Partial<TriggerSchedule> = {}): JobId {
  const reply = driver.command(aTrigger(changes));
  if (reply.type !== 'scheduleTriggered' || reply.jobId === undefined) throw new Error(JSON.stringify(reply));
  return reply.jobId;
}

describe('a triggered run', () => {
  it('gets the values that were given, and the defaults', () => {
    const driver = withSchedule();
    expect(inputsOf(driver.job(trigger(driver)))).toEqual(INPUTS);
  });

  it('is for the date that the caller gave', () => {
    const driver = withSchedule();
    expect(inputsOf(driver.job(trigger(driver, { date: '2020-02-29' })))?.date).toBe('2020-02-29');
  });

  it('keeps an empty value, and does not mistake a name of Object for a given value', () => {
    const params = ['note', 'constructor'].map((name) => ({ name, type: 'string', default: 'x' }) as const);
    const driver = withSchedule({}, params);
    const { spec } = driver.job(trigger(driver, { params: { note: '' } }));
    expect(spec.inputs?.params?.map(({ value }) => value)).toEqual(['', 'x']);
  });

  it.each<[string, Partial<TriggerSchedule>]>([
    ['was checked against another revision', { revision: 1_000 }],
    ['lacks a required value', { params: {} }],
  ])('is refused if it %s', (_, changes) => {
    const driver = withSchedule();
    expect(driver.command(aTrigger(changes))).toMatchObject({ refusal: { code: 'revisionMismatch' } });
    expect(driver.machine.schedule('s')?.counts.fired).toBe(0);
  });

  it('is returned again for its key, unless the values or the given date differ', () => {
    const driver = withSchedule();
    const jobId = trigger(driver, { idempotencyKey: 'k' });
    expect(trigger(driver, { idempotencyKey: 'k', today: '2026-12-21', revision: 1_000 })).toBe(jobId);
    for (const changes of [{ params: { id: '2' } }, { date: '2026-12-20' }]) {
      expect(driver.command(aTrigger({ idempotencyKey: 'k', ...changes }))).toEqual(
        refused({ code: 'idempotencyKeyReused', idempotencyKey: 'k' }),
      );
    }
  });

  it('passes its inputs to its onFailure job, and keeps them through a retry after an edit', () => {
    const driver = withSchedule({ onFailure: aSpec() });
    const jobId = trigger(driver);
    const events = driver.eventsOf(() => driver.finish('w2', driver.assign(jobId, 'w2'), anEnd('failed')));
    const followUp = driver.job(events.flatMap((event) => (event.type === 'jobSubmitted' ? event.jobId : []))[0] ?? '');
    expect(inputsOf(followUp)).toEqual(INPUTS);
    expect(workerFits(aWorker('w1'), followUp.spec)).toBe(false);
    driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec(), paused: false });
    driver.retry(jobId);
    expect(inputsOf(driver.job(jobId))).toEqual(INPUTS);
  });
});

describe.each<[string, Partial<JobSpec>, number]>([
  ['a step', aWorkflow(aStep('a')), 1],
  ['an array task', anArray(2), 1],
  ['an item of a step', aWorkflow(aStep('a', {}, { items: ['x'] })), 2],
])('%s', (_, job, depth) => {
  it('gets the inputs of its run without a copy, and only on a worker that supports them', () => {
    const driver = withSchedule(job);
    let jobId = trigger(driver);
    for (let level = 0; level < depth; level += 1) jobId = driver.part(jobId, 0);
    const { spec, part } = driver.job(jobId);
    expect(spec.inputs).toBeUndefined();
    expect(driver.machine.partInput(part as ChildPlace).inputs).toEqual(INPUTS);
    expect(inputsOf(driver.job(jobId), (parentId) => driver.job(parentId))).toEqual(INPUTS);
    expect(workerFits(currentWorker, spec)).toBe(true);
    expect(workerFits(aWorker('w1', { labels: { [CHILD_JOBS_LABEL]: '' } }), spec)).toBe(false);
  });
});

it('the runs of a backfill share one spec, however long their values are', () => {
  const driver = withSchedule({}, [{ name: 'text', type: 'string', default: 'x'.repeat(10_000) }]);
  const revision = driver.machine.schedule('s')?.revision ?? 0;
  driver.command({ type: 'backfillSchedule', scheduleId: 's', revision, nominalMs: [1, 2, 3], overlap: 'allowAll' });
  const specs = driver.machine.scheduleJobs('s').active.map((jobId) => driver.job(jobId).spec);
  expect([specs.length, new Set(specs).size]).toEqual([3, 1]);
});

it('a scheduled job without parameters has a date, and still the spec of its schedule, which older workers run', () => {
  const driver = new WorkflowDriver();
  driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec(), paused: false });
  const job = driver.job(trigger(driver, { params: {} }));
  expect(inputsOf(job)).toEqual({ schedule: SCHEDULE, date: '2026-12-20' });
  expect(job.spec).toEqual(aScheduleSpec().job);
});

describe('a step that reads a parameter', () => {
  function run(type: ParameterType, value: string, ...steps: Step[]) {
    const driver = new WorkflowDriver();
    const [jobId = ''] = driver.submit(
      withInputs(aSpec(aWorkflow(...steps)), { params: [{ name: 'x', type, value }] }),
    );
    return { driver, jobId };
  }

  it.each<[ParameterType, string, string, string]>([
    ['integer', '1234567890123456789', 'params.x == 1234567890123456789', 'ready'],
    ['integer', '1234567890123456789', 'params.x == 1234567890123456788', 'skipped'],
    ['integer', '1234567890123456789', 'params.x > 1234567890123456788', 'ready'],
    ['integer', '007', 'params.x == 7', 'ready'],
    ['number', '1.50', 'params.x == 1.5', 'ready'],
    ['string', '007', 'params.x == 7', 'skipped'],
    ['string', '007', 'params.x == 007', 'ready'],
    ['string', '1.10', 'params.x != 1.1', 'ready'],
    ['string', ' a\n', 'params.x == "a"', 'skipped'],
    ['string', '"a"', 'params.x == "a"', 'skipped'],
    ['string', 'Prod', 'params.x == prod', 'failed'],
    ['string', "it's $(x)", `params.x == "it's $(x)"`, 'ready'],
    ['string', '{"rows": 3}', 'params.x.rows > 2', 'ready'],
    ['string', '{"rows": 3}', 'params.x.typo > 2', 'failed'],
    ['boolean', 'false', 'not params.x == true', 'ready'],
  ])('of the type %s with %j: %s leaves it %s', (type, value, when, state) => {
    const { driver, jobId } = run(type, value, aStep('a', {}, { when }));
    expect(driver.states(jobId).split(': ')[1]).toBe(state);
  });

  it.each([
    ['["a b", 1234567890123456789]', ['a b', '1234567890123456789']],
    ['eu\n007', ['eu', '007']],
    ['007', ['007']],
  ])('loops over %j', (value, items) => {
    const { driver, jobId } = run('string', value, aStep('a', {}, { forEach: 'params.x' }));
    expect(driver.job(driver.part(jobId, 0)).parts?.items).toEqual(items);
  });

  it('reads the result instead if a step is named params', () => {
    const reader = aStep('a', { params: 'succeeded' }, { when: 'params.x == result' });
    const { driver, jobId } = run('string', 'parameter', aStep('params'), reader);
    driver.open(currentWorker);
    const result = Buffer.from('{"x": "result"}').toString('base64');
    driver.finish('w2', driver.assign(driver.part(jobId, 0), 'w2'), anEnd('succeeded', { result }));
    expect(driver.states(jobId)).toBe('running: succeeded ready');
  });
});

it.each([
  ['region', 'SYNOD_PARAM_REGION'],
  ['dryRun', 'SYNOD_PARAM_DRY_RUN'],
  ['dry-run', 'SYNOD_PARAM_DRY_RUN'],
  ['s3URL', 'SYNOD_PARAM_S3_URL'],
])('the parameter %s arrives in %s', (name, variable) => {
  expect(parameterVariable(name)).toBe(variable);
});

it.each<Command>([
  { type: 'submitJobs', specs: [withInputs(aSpec(), { params: VALUES })], idempotencyKey: '' },
  { type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec({ params: PARAMS }), paused: false },
  { type: 'triggerSchedule', scheduleId: 's', date: '2026-12-20' },
  { type: 'triggerSchedule', scheduleId: 's', today: '2026-12-20' },
  { type: 'backfillSchedule', scheduleId: 's', revision: 1, nominalMs: [1], overlap: 'skip', dates: ['1970-01-01'] },
  {
    type: 'fireSchedules',
    due: [{ scheduleId: 's', revision: 1, afterMs: 0, nominalMs: [1], more: false, dates: ['1970-01-01'] }],
  },
])('$type with parameters or dates is refused at feature level 9', (command) => {
  const driver = new Driver();
  driver.raiseLevel(9);
  expect(driver.command(command)).toEqual(refused({ code: 'featureLevelTooLow', needed: 10, level: 9 }));
});
