import { FIRST_FEATURE_LEVEL, neededFeatureLevel, stepSpec, workerFits } from '@synod/jobs';
import type { Command, ScheduleSpec } from '@synod/jobs';
import { ARGUMENT_MAX_BYTES } from '@synod/wire';
import type { WireJobSpecInput } from '@synod/wire';
import { overTheWire, violatedFields, wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire, jobSpecToWire } from './job-spec.js';
import { workerDescriptionFromHello } from '../workers/workers.js';

const exec = { script: 'echo one\necho two\n' };
const plain = { exec: { command: 'true' } };
const read = (input: WireJobSpecInput) => jobSpecFromWire(wireSpec(input));

function workerWith(features: string[]) {
  const hello = { workerId: 'w1', incarnation: 1, capacity: 1, runsExec: true, runsParts: true, features };
  return workerDescriptionFromHello(overTheWire('Hello', hello));
}

describe('a job with a script', () => {
  it('reads back as it was given, without the label that it requires', () => {
    const spec = read({ exec, workerLabels: { zone: 'a' } });
    expect(jobSpecToWire(spec).workerLabels).toEqual({ zone: 'a' });
    expect(read(jobSpecToWire(spec))).toEqual(spec);
    expect(spec.task).toMatchObject({ command: '', ...exec });
  });

  it.each([
    ['has a command too', { ...exec, command: 'bash' }],
    ['is blank', { script: ' \n' }],
    ['names no interpreter', { script: '#! \r\necho' }],
    ['has a NUL byte', { script: 'echo \0' }],
    ['is too long', { script: 'é'.repeat(ARGUMENT_MAX_BYTES / 2 + 1) }],
  ])('is refused if it %s', (_, task) => {
    expect(violatedFields(() => read({ exec: task }))).toEqual(['spec.exec.script']);
  });

  it.each<[string, WireJobSpecInput]>([
    ['alone', { exec }],
    ['as an array', { exec, array: { size: 2 } }],
    ['as a step', { workflow: { steps: [{ name: 'a', job: { exec } }] } }],
    ['after a failure', { ...plain, onFailure: { exec } }],
  ])('needs level 10 %s, however it is submitted', (_, input) => {
    const spec = read(input);
    const commands = [
      { type: 'submitJobs', specs: [read(plain), spec], idempotencyKey: '' },
      { type: 'stageJobs', stagingId: 's', specs: [spec] },
      { type: 'setSchedule', spec: { job: spec } as ScheduleSpec },
    ] as Command[];
    expect(commands.map(neededFeatureLevel)).toEqual(commands.map(() => 10));
  });

  it('fits only workers that support scripts, also as a step or after a failure', () => {
    const workflow = read({ workflow: { steps: [{ name: 'a', job: { exec } }] }, onFailure: { exec } });
    const steps = workflow.task.kind === 'workflow' ? workflow.task.steps : [];
    const specs = [read({ exec }), ...steps.map((step) => stepSpec(workflow, step)), workflow.onFailure ?? read(plain)];
    expect(specs.map((spec) => workerFits(workerWith(['later', 'scripts']), spec))).toEqual([true, true, true]);
    expect(specs.map((spec) => workerFits(workerWith(['later']), spec))).toEqual([false, false, false]);
  });

  it('changes nothing for other jobs', () => {
    const spec = read(plain);
    expect(neededFeatureLevel({ type: 'submitJobs', specs: [spec], idempotencyKey: '' })).toBe(FIRST_FEATURE_LEVEL);
    expect(workerFits(workerWith([]), spec)).toBe(true);
    expect(violatedFields(() => read({ exec: {} }))).toEqual(['spec.exec.command']);
  });
});
