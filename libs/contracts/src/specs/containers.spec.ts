import { neededFeatureLevel, stepsOf, workerFits } from '@synod/jobs';
import type { Command, ScheduleSpec } from '@synod/jobs';
import { MOUNTS_MAX } from '@synod/wire';
import type { WireExecTaskInput, WireJobSpecInput } from '@synod/wire';
import { attemptReportsFromWire } from '../workers/attempts.js';
import { overTheWire, violatedFields, wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire, jobSpecToWire } from './job-spec.js';
import { workerDescriptionFromHello } from '../workers/workers.js';

const DIGEST = `sha256:${'ab'.repeat(32)}`;
const MOUNT = { source: '/srv/data', target: '/data' };
const exec = { command: 'true', image: 'alpine' };
const read = (input: WireJobSpecInput) => jobSpecFromWire(wireSpec(input));
const problemsOf = (fields: WireExecTaskInput) => violatedFields(() => read({ exec: { ...exec, ...fields } }));

describe('a command with an image', () => {
  it('reads back as it was given, without the label that it requires', () => {
    const mounts = [{ ...MOUNT, readOnly: true }];
    const spec = read({ exec: { ...exec, mounts, pull: 'PULL_POLICY_NEVER', network: 'CONTAINER_NETWORK_HOST' } });
    expect(spec.task).toMatchObject({ image: 'alpine', mounts, pull: 'never', network: 'host' });
    expect(jobSpecToWire(spec).workerLabels ?? {}).toEqual({});
    expect(read(jobSpecToWire(spec))).toEqual(spec);
  });

  it.each([
    'python:3.13-slim',
    'docker:27-cli',
    'none:latest',
    'ghcr.io/acme/a__b-c.d:V1_2',
    'localhost:5000/a',
    'Registry.Example.com/a',
    '[::1]:5000/a:1',
    `alpine@${DIGEST}`,
    `r.example:443/a/b:1@${DIGEST}`,
    DIGEST,
  ])('may name %s', (image) => {
    expect(read({ exec: { image } }).task).toMatchObject({ command: '', image });
  });

  it.each([
    '--privileged',
    '-v',
    '-r.example/a',
    'alpine --privileged',
    'alpine\n',
    'Alpine',
    'alpine:',
    'alpine:-1',
    ':3',
    '/srv/rootfs',
    './a',
    'a//b',
    'a/',
    'alpine@sha256:abc',
    '$IMAGE',
    'https://r.example/a',
    'docker://alpine',
    'oci-archive:a.tar',
    'dir:5000/a',
    'a'.repeat(256),
    `a:${'1'.repeat(129)}`,
  ])('may not name %j', (image) => {
    expect(problemsOf({ image })).toEqual(['spec.exec.image']);
  });

  it('has normalized mounts', () => {
    const { task } = read({ exec: { ...exec, mounts: [{ source: '/srv//my data/', target: '/./data' }] } });
    expect(task).toMatchObject({ mounts: [{ source: '/srv/my data', target: '/data' }] });
  });

  it.each([
    ['source', ''],
    ['source', 'volume'],
    ['source', '/srv/../etc'],
    ['source', '/srv,readonly=false'],
    ['source', '/srv:/a'],
    ['target', 'data'],
    ['target', '/a"b'],
    ['target', '/a\nb'],
    ['target', '//'],
    ['target', '/synod/work'],
    ['target', '/synod'],
  ])('may not have a mount whose %s is %j', (field, path) => {
    expect(problemsOf({ mounts: [{ ...MOUNT, [field]: path }] })).toEqual([`spec.exec.mounts[0].${field}`]);
  });

  it('may not have a target twice, or too many mounts', () => {
    expect(problemsOf({ mounts: [MOUNT, { source: '/b', target: '/data/' }] })).toEqual(['spec.exec.mounts[1].target']);
    const mounts = Array.from({ length: MOUNTS_MAX + 1 }, (_, index) => ({ ...MOUNT, target: `/${index}` }));
    expect(problemsOf({ mounts })).toEqual(['spec.exec.mounts']);
  });

  it.each<[string, WireJobSpecInput]>([
    ['alone', { exec }],
    ['as a step', { workflow: { steps: [{ name: 'a', job: { exec } }] } }],
    ['by inheritance', { workflow: { image: 'a', steps: [{ name: 'a', job: { exec: { command: 'true' } } }] } }],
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

  it('fits only workers that support containers', () => {
    const fits = (features: string[]) => {
      const hello = { workerId: 'w1', incarnation: 1, capacity: 1, runsExec: true, features };
      return workerFits(workerDescriptionFromHello(overTheWire('Hello', hello)), read({ exec }));
    };
    expect([fits(['containers']), fits(['scripts'])]).toEqual([true, false]);
  });
});

describe('a command without an image', () => {
  it.each(['', 'none'])('may have no settings of a container, and needs a command (image %j)', (image) => {
    expect(
      problemsOf({
        image,
        command: '',
        pull: 'PULL_POLICY_MISSING',
        mounts: [MOUNT],
        network: 'CONTAINER_NETWORK_NONE',
      }),
    ).toEqual(['command', 'pull', 'mounts', 'network'].map((field) => `spec.exec.${field}`));
  });

  it('is the same with the image none', () => {
    expect(read({ exec: { command: 'true', image: 'none' } })).toEqual(read({ exec: { command: 'true' } }));
  });
});

describe('the image of a workflow', () => {
  const workflowOf = (image: string, ...jobs: WireJobSpecInput[]) => ({
    workflow: { image, steps: jobs.map((job, index) => ({ name: `s${index}`, job })) },
  });

  it('goes to the commands and scripts that have none of their own', () => {
    const spec = read(
      workflowOf(
        'outer',
        { exec: { command: 'a', pull: 'PULL_POLICY_ALWAYS' } },
        { exec: { script: 'a' } },
        { exec: { command: 'a', image: 'own' } },
        { exec: { command: 'a', image: 'none' } },
        { http: { url: 'http://a.example/' } },
        { handler: { handler: 'a' } },
        { wait: {} },
      ),
    );
    const steps = stepsOf(spec).map(({ job }) => [
      'image' in job.task ? job.task.image : '',
      Object.keys(job.workerLabels).some((label) => label.endsWith('containers')),
    ]);
    const without = ['', false];
    expect(steps).toEqual([['outer', true], ['outer', true], ['own', true], without, without, without, without]);
    expect(read(jobSpecToWire(spec))).toEqual(spec);
  });

  it('is reported once if it is invalid', () => {
    const job = { exec: { command: 'a', pull: 'PULL_POLICY_ALWAYS' } } as const;
    expect(violatedFields(() => read(workflowOf('-x', job, job)))).toEqual(['spec.workflow.image']);
  });
});

it.each([
  [DIGEST, DIGEST],
  ['', undefined],
  ['latest', undefined],
])('a report with the digest %j is accepted', (imageDigest, kept) => {
  const report = overTheWire('AttemptReport', { jobId: 'j', attempt: 1, fencingToken: '1', imageDigest });
  expect(attemptReportsFromWire([report])[0]?.imageDigest).toBe(kept);
});
