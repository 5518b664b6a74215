import { MAX_PARAMETER_BYTES } from '@synod/jobs';
import type { WireJobSpecInput, WireParameterInput, WireScheduleSpecInput, WireStepInput } from '@synod/wire';
import { assignmentToWire } from '../workers/attempts.js';
import { overTheWire, violatedFields, wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire, jobSpecToWire } from '../specs/job-spec.js';
import { checkScheduleValues } from './run-values.js';
import { setScheduleFromWire, triggerScheduleFromWire } from '../schedules/schedules.js';

const exec = { command: 'true' };
const INTEGER = 'PARAMETER_TYPE_INTEGER';
const read = (input: WireJobSpecInput) => jobSpecFromWire(wireSpec(input));
const withValue = (parameter: WireParameterInput, x: string) =>
  read({ exec, params: [{ name: 'x', ...parameter }], paramValues: { x } });
const setSchedule = (spec: WireScheduleSpecInput) =>
  setScheduleFromWire(overTheWire('SetScheduleRequest', { scheduleId: 's', spec: { job: { exec }, ...spec } }));

describe('the value of a parameter', () => {
  it.each<[WireParameterInput, string]>([
    [{}, ` it's "$(id)"\n`],
    [{}, ''],
    [{ type: INTEGER }, '-0012345678901234567890'],
    [{ type: 'PARAMETER_TYPE_NUMBER' }, '1.10e3'],
    [{ type: 'PARAMETER_TYPE_DATE' }, '2024-02-29'],
    [{ pattern: 'a|ab' }, 'ab'],
  ])('%j keeps %j as it is', (parameter, value) => {
    const spec = withValue(parameter, value);
    expect(spec.inputs?.params).toMatchObject([{ name: 'x', value }]);
    expect(read(jobSpecToWire(spec))).toEqual(spec);
  });

  it.each<[WireParameterInput, string]>([
    [{ type: INTEGER }, '1.0'],
    [{ type: INTEGER }, '1\n'],
    [{ type: INTEGER }, ''],
    [{ type: 'PARAMETER_TYPE_NUMBER' }, 'NaN'],
    [{ type: 'PARAMETER_TYPE_BOOLEAN' }, 'yes'],
    [{ type: 'PARAMETER_TYPE_DATE' }, '2026-02-29'],
    [{ enum: ['eu', 'us'] }, 'EU'],
    [{ pattern: '[a-z]+' }, 'abc; true'],
    [{ pattern: '^[a-z]+$' }, 'abc\n'],
    [{}, 'a\0b'],
  ])('%j refuses %j', (parameter, value) => {
    expect(violatedFields(() => withValue(parameter, value))).toEqual(['spec.param_values["x"]']);
  });

  it('is refused, and not matched for ever, by a pattern that backtracks', () => {
    expect(() => withValue({ pattern: '(a+)+' }, `${'a'.repeat(10_000)}!`)).toThrow(/must match/);
  });

  it('is bounded in bytes, alone and together with the others', () => {
    const longest = 'é'.repeat(MAX_PARAMETER_BYTES / 2);
    expect(violatedFields(() => withValue({}, `${longest}x`))).toEqual(['spec.param_values["x"]']);
    const names = ['a', 'b', 'c', 'd', 'e'];
    const paramValues = Object.fromEntries(names.map((name) => [name, longest]));
    const params = names.map((name) => ({ name }));
    expect(violatedFields(() => read({ exec, params, paramValues }))).toEqual(['spec.param_values']);
  });

  it('is refused with the known names if its name is unknown, and missed if it has no default', () => {
    const declared = ['region', 'day'].map((name) => ({ name, type: 'string' }) as const);
    const check = () => checkScheduleValues({ job: read({ exec }), params: declared }, { regoin: 'eu', day: '1' });
    expect(violatedFields(check)).toEqual(['params["regoin"]', 'params["region"]']);
    expect(check).toThrow(/known are region, day/);
    expect(violatedFields(() => read({ exec, paramValues: { x: '1' } }))).toEqual(['spec.param_values["x"]']);
  });
});

describe('declarations', () => {
  it.each<[string, WireParameterInput[]]>([
    ['params[0].name', [{ name: 'a=b' }]],
    ['params[1].name', [{ name: 'dryRun' }, { name: 'dry_run' }]],
    ['params[1].name', [{ name: 'a-b' }, { name: 'A_B' }]],
    ['params[1].name', [{ name: 'a' }, { name: 'a' }]],
    ['params[0].default', [{ name: 'a', type: INTEGER, default: 'x' }]],
    ['params[0].default', [{ name: 'a', enum: ['x'], default: '' }]],
    ['params[0].enum[1]', [{ name: 'a', type: INTEGER, enum: ['1', 'x'] }]],
    ['params[0].pattern', [{ name: 'a', pattern: '(a)\\1', default: 'aa' }]],
    ['params[0].pattern', [{ name: 'a', pattern: '(?=a)' }]],
    ['params[0].pattern', [{ name: 'a', pattern: 'a{1000}b{1000}c{1000}' }]],
  ])('are refused at %s: %j', (field, params) => {
    expect(violatedFields(() => setSchedule({ params }))).toEqual([`spec.${field}`]);
  });

  it('need defaults only in a schedule with a timing', () => {
    const params = [{ name: 'a', default: '' }, { name: 'b' }];
    expect(setSchedule({ params }).command(undefined).spec.params).toHaveLength(2);
    expect(violatedFields(() => setSchedule({ params, cron: '@daily' }))).toEqual(['spec.params[1]']);
  });

  it('belong to the outermost job, or to its schedule', () => {
    const job = { exec, params: [{ name: 'a', default: '' }] };
    expect(violatedFields(() => setSchedule({ job }))).toEqual(['spec.job.params']);
    expect(violatedFields(() => read({ exec, onFailure: job }))).toEqual(['spec.on_failure.params']);
    expect(violatedFields(() => read({ workflow: { steps: [{ name: 'a', job }] } }))).toEqual([
      'spec.workflow.steps[0].job.params',
    ]);
  });
});

describe('a reference to a parameter', () => {
  const params: WireParameterInput[] = [
    { name: 'region', default: 'eu' },
    { name: 'count', type: INTEGER, default: '1' },
    { name: 'dry', type: 'PARAMETER_TYPE_BOOLEAN', default: 'true' },
  ];
  const workflowOf = (...steps: WireStepInput[]) => ({
    steps: steps.map((step) => ({ name: 'a', job: { exec }, ...step })),
  });

  it.each<[WireStepInput, string]>([
    [{ when: 'params.region == eu and params.regoin == us' }, 'when'],
    [{ when: 'params == eu' }, 'when'],
    [{ when: 'params.dry == yes' }, 'when'],
    [{ when: 'params.region > 1' }, 'when'],
    [{ when: 'params.count.length > 1' }, 'when'],
    [{ forEach: 'params.regions' }, 'for_each'],
    [{ forEach: 'params.count' }, 'for_each'],
  ])('%j is refused in a job and in a schedule', (step, field) => {
    const workflow = workflowOf(step);
    expect(violatedFields(() => read({ params, workflow }))).toEqual([`spec.workflow.steps[0].${field}`]);
    expect(violatedFields(() => setSchedule({ params, job: { workflow } }))).toEqual([
      `spec.job.workflow.steps[0].${field}`,
    ]);
  });

  it('is no dependency, unless a step is named params', () => {
    const step = { when: 'params.count > 1' };
    expect(read({ params, workflow: workflowOf(step) }).task).toMatchObject({ steps: [{ needs: {} }] });
    expect(read({ workflow: workflowOf(step, { name: 'params' }) }).task).toMatchObject({
      steps: [{ needs: { params: 'succeeded' } }, {}],
    });
  });
});

it.each(['2026-02-30', '20.12.2026', '2026-12-20\n', '2026-12-20T00:00Z'])('a trigger refuses the date %j', (date) => {
  const request = overTheWire('TriggerScheduleRequest', { scheduleId: 's', date });
  expect(violatedFields(() => triggerScheduleFromWire(request))).toEqual(['date']);
});

it('an assignment has the date in its task, for older workers too, and the values beside the task', () => {
  const firing = { scheduleId: 's', nominalMs: 1, origin: 'timer', date: '2026-12-20' } as const;
  const attempt = { jobId: 'j1', attempt: 1, fencingToken: { generation: 0, counter: 1 }, firing };
  const wire = overTheWire('Assignment', assignmentToWire({ ...attempt, spec: withValue({}, 'v') }));
  expect(wire.inputs).toMatchObject({ date: '2026-12-20', params: [{ name: 'x', value: 'v' }] });
  const spec = jobSpecFromWire(wire.spec!);
  expect(spec).toMatchObject({ task: { env: { SYNOD_DATE: '2026-12-20' } } });
  expect(spec.inputs).toBeUndefined();
  expect(spec.workerLabels).toEqual({});
});
