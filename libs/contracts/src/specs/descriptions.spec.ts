import { DESCRIPTION_MAX_CHARACTERS } from '@synod/wire';
import type { WireJobSpecInput } from '@synod/wire';
import { overTheWire, violatedFields, wireSpec } from '../contracts.spec-support.js';
import { scheduleSpecToWire, setScheduleFromWire } from '../schedules/schedules.js';
import { assignmentToWire } from '../workers/attempts.js';
import { jobSpecFromWire, jobSpecToWire } from './job-spec.js';

const exec = { command: 'true' };
const TEXT = '每晚汇总 📈\r\n\tمبيعات <b>\n';

const readJob = (input: WireJobSpecInput) => jobSpecFromWire(wireSpec(input));
const readStep = (description: string, name = 'a') =>
  readJob({ workflow: { steps: [{ name, job: { exec, description } }] } });

function readSchedule(description: string, scheduleId = 's') {
  const request = overTheWire('SetScheduleRequest', { scheduleId, spec: { description, job: { exec } } });
  return setScheduleFromWire(request).command(undefined).spec;
}

it('a description in any language reads back unchanged', () => {
  expect(scheduleSpecToWire(readSchedule(TEXT), undefined).description).toBe(TEXT);
  expect(jobSpecToWire(readStep(TEXT)).workflow?.steps?.[0]?.job?.description).toBe(TEXT);
});

it("a description beside a step's name becomes that of its job", () => {
  const steps = [{ name: 'a', description: TEXT, job: { exec, description: 'replaced' } }];
  expect(readJob({ workflow: { steps } })).toEqual(readStep(TEXT));
});

it('an empty description is not stored', () => {
  expect(readSchedule('')).not.toHaveProperty('description');
  expect(readJob({ exec, description: '' })).not.toHaveProperty('description');
});

it('a description that is too long is refused with its limit', () => {
  const longest = '销'.repeat(DESCRIPTION_MAX_CHARACTERS);
  expect(readSchedule(longest).description).toBe(longest);
  expect(() => readSchedule(`${longest}!`)).toThrow('spec.description: has 1025 characters: shorten it to 1024');
  expect(violatedFields(() => readStep(`${longest}!`))).toEqual(['spec.workflow.steps[0].job.description']);
});

it.each(['\u001b[2J', '\u009b2J', '\0'])('a description with the control code %j is refused', (code) => {
  expect(violatedFields(() => readSchedule(code))).toEqual(['spec.description']);
  expect(violatedFields(() => readJob({ exec, description: code }))).toEqual(['spec.description']);
});

it("a worker doesn't get a job's description", () => {
  const spec = readJob({ exec, description: TEXT });
  const assigned = { jobId: 'j1', attempt: 1, fencingToken: { generation: 0, counter: 1 }, spec };
  expect(JSON.stringify(assignmentToWire(assigned))).not.toContain('每晚');
});

it('a refused name must be ASCII, and points to the description if there can be one', () => {
  expect(() => readSchedule('', '销售')).toThrow(/must be ASCII.*in its description/);
  expect(() => readStep('', '加载')).toThrow(/must be ASCII.*in its description/);
  expect(() => readJob({ exec, params: [{ name: '地区', default: 'a' }] })).toThrow(
    /must be ASCII.*in its description/,
  );
  expect(() => readJob({ exec, queue: '销售' })).toThrow(/must be ASCII(?!.*description)/);
});
