import { neededFeatureLevel, workerFits } from '@synod/jobs';
import type { Command, ScheduleSpec } from '@synod/jobs';
import { FETCH_MAX } from '@synod/wire';
import type { WireJobSpecInput, WireRemoteFileInput } from '@synod/wire';
import { overTheWire, violatedFields, wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire, jobSpecToWire } from './job-spec.js';
import { workerDescriptionFromHello } from '../workers/workers.js';

const FILE = { url: 'https://files.example/v1/model.bin', sha256: 'ab'.repeat(32), to: 'model.bin' };
const exec = { command: 'true', fetch: [FILE] };
const read = (input: WireJobSpecInput) => jobSpecFromWire(wireSpec(input));
const readFiles = (...fetch: WireRemoteFileInput[]) => read({ exec: { command: 'true', fetch } });

describe('a command with fetch', () => {
  it('reads back as it was given, without the label that it requires', () => {
    const spec = readFiles(FILE, { ...FILE, to: 'bin/tool', executable: true });
    expect(spec.task).toMatchObject({ fetch: [FILE, { to: 'bin/tool', executable: true }] });
    expect(jobSpecToWire(spec).workerLabels ?? {}).toEqual({});
    expect(read(jobSpecToWire(spec))).toEqual(spec);
  });

  it.each([
    [{ sha256: 'AB'.repeat(32) }, {}],
    [{ to: './data//a.csv' }, { to: 'data/a.csv' }],
    [{ to: '' }, {}],
    [{ to: '', url: 'http://files.example/a%20b.csv?v=1/2' }, { to: 'a b.csv' }],
  ])('normalizes %j', (given, expected) => {
    expect(readFiles({ ...FILE, ...given }).task).toMatchObject({
      fetch: [{ sha256: FILE.sha256, to: FILE.to, ...expected }],
    });
  });

  it.each<[string, WireRemoteFileInput]>([
    ['url', { url: '' }],
    ['url', { url: 'model.bin', to: '' }],
    ['url', { url: 'ftp://files.example/a' }],
    ['url', { url: 'https://anna:secret@files.example/a' }],
    ['sha256', { sha256: '' }],
    ['sha256', { sha256: 'ab'.repeat(20) }],
    ['sha256', { sha256: 'xy'.repeat(32) }],
    ['to', { to: '/srv/a' }],
    ['to', { to: '../a' }],
    ['to', { to: 'a/../../b' }],
    ['to', { to: 'data/' }],
    ['to', { to: '.' }],
    ['to', { to: 'é'.repeat(128) }],
    ['to', { to: '', url: 'https://files.example/' }],
    ['to', { to: '', url: 'https://files.example/..%2Fa' }],
  ])('is refused for its %s in %j', (field, file) => {
    expect(violatedFields(() => readFiles({ ...FILE, ...file }))).toEqual([`spec.exec.fetch[0].${field}`]);
  });

  it.each([
    ['a', './a'],
    ['a', 'a/b'],
    ['a/b', 'a'],
  ])('is refused if it writes both %s and %s', (...paths) => {
    const files = paths.map((to) => ({ ...FILE, to }));
    expect(violatedFields(() => readFiles(...files))).toEqual(['spec.exec.fetch[1].to']);
  });

  it('is refused with too many files', () => {
    const files = Array.from({ length: FETCH_MAX + 1 }, (_, index) => ({ ...FILE, to: `${index}` }));
    expect(violatedFields(() => readFiles(...files))).toEqual(['spec.exec.fetch']);
  });

  it('is refused with a cwd, also one that it inherits', () => {
    expect(violatedFields(() => read({ exec: { ...exec, cwd: '/srv' } }))).toEqual(['spec.exec.fetch']);
    const workflow = { cwd: '/srv', steps: [{ name: 'a', job: { exec } }] };
    expect(violatedFields(() => read({ workflow }))).toEqual(['spec.workflow.steps[0].job.exec.fetch']);
  });

  it.each<[string, WireJobSpecInput]>([
    ['alone', { exec }],
    ['as a step', { workflow: { steps: [{ name: 'a', job: { exec } }] } }],
    ['after a failure', { exec: { command: 'true' }, onFailure: { exec } }],
  ])('needs level 10 %s, however it is submitted', (_, input) => {
    const spec = read(input);
    const commands = [
      { type: 'submitJobs', specs: [spec], idempotencyKey: '' },
      { type: 'stageJobs', stagingId: 's', specs: [spec] },
      { type: 'setSchedule', spec: { job: spec } as ScheduleSpec },
    ] as Command[];
    expect(commands.map(neededFeatureLevel)).toEqual(commands.map(() => 10));
  });

  it('fits only workers that support fetch', () => {
    const fits = (features: string[]) => {
      const hello = { workerId: 'w1', incarnation: 1, capacity: 1, runsExec: true, features };
      return workerFits(workerDescriptionFromHello(overTheWire('Hello', hello)), read({ exec }));
    };
    expect([fits(['fetch']), fits(['scripts'])]).toEqual([true, false]);
  });
});
