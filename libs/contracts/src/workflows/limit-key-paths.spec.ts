import { MAX_LIMIT_KEY_CHARACTERS } from '@synod/jobs';
import { LIMIT_KEY_MAX_CHARACTERS } from '@synod/wire';
import type { WireJobSpecInput, WireStepInput } from '@synod/wire';
import { overTheWire, violatedFields, wireSpec } from '../contracts.spec-support.js';
import { setScheduleFromWire } from '../schedules/schedules.js';
import { jobSpecFromWire, jobSpecToWire } from '../specs/job-spec.js';
import { assignmentToWire } from '../workers/attempts.js';
import { changedValuesFromWire, checkScheduleValues } from './run-values.js';

const exec = { command: 'true' };
const params = [
  { name: 'account', default: 'acme' },
  { name: 'id', type: 'PARAMETER_TYPE_INTEGER', default: '7' },
] as const;
const keyed = { exec, limitKeyFrom: 'params.account' };
const STEP = 'spec.workflow.steps[0].job';

const read = (input: WireJobSpecInput) => jobSpecFromWire(wireSpec({ params: [...params], ...input }));
const withStep = (job: WireJobSpecInput, step: WireStepInput = {}): WireJobSpecInput => ({
  workflow: { steps: [{ name: 'a', job, ...step }] },
});
const nested = (job: WireJobSpecInput, account: { path?: string; value?: string }): WireJobSpecInput =>
  withStep({
    workflow: { ...withStep(job).workflow, ...(account.path && { paramPaths: { account: account.path } }) },
    params: [{ name: 'account' }],
    ...(account.value !== undefined && { paramValues: { account: account.value } }),
  });
const readSchedule = (job: WireJobSpecInput, account = 'acme') => {
  const spec = { job, params: [{ name: 'account', default: account }] };
  return setScheduleFromWire(overTheWire('SetScheduleRequest', { scheduleId: 's', spec })).command(undefined).spec;
};

it('a key from a path may be as long as a key in a request', () => {
  expect(MAX_LIMIT_KEY_CHARACTERS).toBe(LIMIT_KEY_MAX_CHARACTERS);
});

describe('limitKeyFrom', () => {
  it.each([
    ['params.account', {}, 'acme'],
    ['params.id', { id: '0012' }, '0012'],
    ['params.account.id', { account: '{"id": 5}' }, '5'],
    ['params.account', { account: 'params.account' }, 'params.account'],
  ])('gives a submitted job with %s and %j its key, in a spec that reads back', (limitKeyFrom, paramValues, key) => {
    const spec = read({ exec, limitKeyFrom, paramValues });
    expect(spec.limitKey).toBe(key);
    expect(read(jobSpecToWire(spec))).toEqual(spec);
  });

  it('is left out of an assignment, whose worker has no declarations to check it against', () => {
    const assigned = { jobId: 'j1', attempt: 1, fencingToken: { generation: 0, counter: 1 }, spec: read(keyed) };
    const { spec } = assignmentToWire(assigned);
    expect(jobSpecFromWire(wireSpec(spec ?? {}))).toMatchObject({ limitKey: 'acme' });
  });

  it.each<[string, WireJobSpecInput, string]>([
    ['a constant', { exec, limitKeyFrom: 'acme' }, 'spec'],
    ['a result', withStep({ exec, limitKeyFrom: 'lookup.account' }), STEP],
    ['an unknown parameter', withStep({ exec, limitKeyFrom: 'params.acount' }), STEP],
    ['a field of an integer', { exec, limitKeyFrom: 'params.id.x' }, 'spec'],
    ['the item of a step without items', withStep({ exec, limitKeyFrom: 'item' }), STEP],
    ['the item of an array', { exec, array: { size: 2 }, limitKeyFrom: 'item' }, 'spec'],
    [
      'a listed item without the field',
      withStep({ exec, limitKeyFrom: 'item.id' }, { items: ['{"id":1}', '{}'] }),
      STEP,
    ],
    ['a whole workflow', { ...withStep({ exec }), limitKeyFrom: 'params.account' }, 'spec'],
    ['a wait', withStep({ wait: {}, limitKeyFrom: 'params.account' }), STEP],
    ['an empty value', { ...withStep(keyed), paramValues: { account: '' } }, STEP],
    ['a list as the value', { ...keyed, paramValues: { account: '[1]' } }, 'spec'],
    [
      'an empty value for an on-failure job',
      { exec, onFailure: keyed, paramValues: { account: '' } },
      'spec.on_failure',
    ],
    [
      'a parameter of the outer workflow',
      nested({ exec, limitKeyFrom: 'params.id' }, { value: 'a' }),
      `${STEP}.workflow.steps[0].job`,
    ],
    ['an empty constant of a nested workflow', nested(keyed, { value: '' }), `${STEP}.workflow.steps[0].job`],
    [
      'an empty value that is passed on to a nested workflow',
      { ...nested(keyed, { path: 'params.account' }), paramValues: { account: '' } },
      `${STEP}.workflow.steps[0].job`,
    ],
  ])('is refused for %s', (_, spec, job) => {
    expect(violatedFields(() => read(spec))).toEqual([`${job}.limit_key_from`]);
  });

  it('is refused together with another limitKey', () => {
    expect(violatedFields(() => read({ ...keyed, limitKey: 'other' }))).toEqual(['spec.limit_key']);
    expect(violatedFields(() => read(withStep({ ...keyed, limitKey: 'acme' })))).toEqual([`${STEP}.limit_key`]);
  });

  it.each([keyed, withStep(keyed), { exec, onFailure: keyed }, nested(keyed, { path: 'params.account' })])(
    'in %j refuses a default, a trigger and a copy whose value is no key',
    (job) => {
      expect(() => readSchedule(job, '')).toThrow(/params.account is empty/);
      const schedule = readSchedule(job);
      checkScheduleValues(schedule, { account: 'other' });
      expect(violatedFields(() => checkScheduleValues(schedule, { account: '' }))).toEqual(['params']);
      const copy = () => changedValuesFromWire({ account: 'a\nb' }, read(job), schedule.params ?? []);
      expect(violatedFields(copy)).toEqual(['params']);
    },
  );
});

describe('a limitKey that looks like a path', () => {
  it.each<[WireJobSpecInput, string]>([
    [withStep({ exec, limitKey: 'params.account' }), STEP],
    [withStep({ exec, limitKey: 'item' }, { items: ['a'] }), STEP],
    [withStep({ exec, limitKey: 'item.id' }, { forEach: 'params.account' }), STEP],
    [nested({ exec, limitKey: 'params.account' }, { value: 'a' }), `${STEP}.workflow.steps[0].job`],
    [{ exec, limitKey: 'params.account' }, 'spec'],
    [{ exec, onFailure: { exec, limitKey: 'params.account.id' } }, 'spec.on_failure'],
  ])('is refused in %j', (spec, job) => {
    expect(violatedFields(() => read(spec))).toEqual([`${job}.limit_key`]);
    expect(() => read(spec)).toThrow(/write limitKeyFrom: /);
  });

  it.each(['params.other', 'params', 'item', 'item.id'])('is a constant if %s names nothing', (limitKey) => {
    expect(() => read(withStep({ exec, limitKey }))).not.toThrow();
  });

  it("doesn't keep a stored schedule from being triggered, or its worker from reading the job", () => {
    const schedule = readSchedule({ exec });
    const job = { ...read({ exec }), limitKey: 'params.account' };
    checkScheduleValues({ ...schedule, job }, { account: '' });
    const { spec } = assignmentToWire({
      jobId: 'j1',
      attempt: 1,
      fencingToken: { generation: 0, counter: 1 },
      spec: job,
    });
    expect(jobSpecFromWire(wireSpec(spec ?? {})).limitKey).toBe('params.account');
  });
});
