import { bundlesOf, stepsOf } from '@synod/jobs';
import { loadWire } from '@synod/wire';
import type { WireJobSpecInput } from '@synod/wire';
import { ContractError } from '../errors/errors.js';
import { jobSpecFromWire, jobSpecToWire } from './job-spec.js';

const SHARED = { sha256: 'a'.repeat(64), paths: ['lib/'] };
const OWN = { sha256: 'b'.repeat(64), paths: ['load.py'] };

function read(spec: WireJobSpecInput) {
  const { serialize, deserialize } = loadWire().messages.JobSpec;
  return jobSpecFromWire(deserialize(serialize(spec)));
}

function invalidFields(spec: WireJobSpecInput): readonly string[] {
  try {
    read(spec);
    return [];
  } catch (error) {
    if (!(error instanceof ContractError) || error.facts.code !== 'invalidRequest') throw error;
    return error.facts.violations.map(({ field }) => field);
  }
}

const command = (fields: object = {}) => ({ exec: { command: 'true', ...fields } });
const stepsWith = (...jobs: readonly WireJobSpecInput[]) => jobs.map((job, index) => ({ name: `s${index}`, job }));

describe('the files of a job', () => {
  it('go from a workflow to its commands and its onFailure job, before their own', () => {
    const steps = stepsWith(command(), command({ files: [OWN] }), command({ files: [OWN, SHARED] }), {
      handler: { handler: 'h' },
    });
    const spec = read({ workflow: { files: [SHARED], steps }, onFailure: command() });
    expect(stepsOf(spec).map(({ job }) => bundlesOf(job))).toEqual([[SHARED], [SHARED, OWN], [OWN, SHARED], []]);
    expect(spec.onFailure?.task).toMatchObject({ files: [SHARED] });
    expect(read(jobSpecToWire(spec))).toEqual(spec);
  });

  it('need a worker that supports them', () => {
    expect(read(command({ files: [OWN] })).workerLabels).toEqual({ '!supports.files': '' });
    expect(read(command()).task).not.toHaveProperty('files');
  });

  it.each([
    ['spec.exec.files', command({ files: [OWN], cwd: '/srv' })],
    ['spec.workflow.files', { workflow: { files: [OWN], cwd: '/srv', steps: stepsWith(command()) } }],
    ['spec.workflow.steps[0].job.exec.files', { workflow: { files: [OWN], steps: stepsWith(command({ cwd: '/' })) } }],
    ['spec.workflow.steps[0].job.exec.files', { workflow: { cwd: '/', steps: stepsWith(command({ files: [OWN] })) } }],
    [
      'spec.on_failure.exec.files',
      { workflow: { files: [OWN], steps: stepsWith(command()) }, onFailure: command({ cwd: '/srv' }) },
    ],
  ])('are refused together with cwd, at %s', (field, spec) => {
    expect(invalidFields(spec)).toEqual([field]);
  });

  it('are refused with an invalid id, which a workflow reports once', () => {
    const files = [{ sha256: 'A'.repeat(64) }];
    expect(invalidFields(command({ files }))).toEqual(['spec.exec.files[0].sha256']);
    expect(invalidFields(command({ files: [{ paths: ['a.py'] }] }))).toEqual(['spec.exec.files[0].sha256']);
    expect(invalidFields({ workflow: { files, steps: stepsWith(command(), command()) } })).toEqual([
      'spec.workflow.files[0].sha256',
    ]);
  });
});
