import { addedFieldsIn, addedFieldsOf } from './added-fields.js';
import { loadWire } from './load.js';

// Pretend that these are new, so that the tests cover every kind of field, whichever kinds were really added.
jest.mock('./generated/added_fields.js', () => ({
  ADDED_FIELDS: new Set([
    'ExecTask.args',
    'ExecTask.cwd',
    'ExecTask.env',
    'ExecTask.limits',
    'ExecTask.secretStdin',
    'ExecTask.stdin',
    'ExecutionMode.EXECUTION_MODE_AT_MOST_ONCE',
    'JobSpec.placement',
    'SetScheduleRequest.ifRevision',
    'SubmitJobRequest.idempotencyKeyLifetimeMs',
  ]),
}));

describe('fields added after the first 0.2 release', () => {
  it.each([
    ['text', { exec: { cwd: '/' } }, 'ExecTask.cwd'],
    ['text that looks like zero', { exec: { cwd: '0' } }, 'ExecTask.cwd'],
    ['bytes', { exec: { stdin: Buffer.from([0]) } }, 'ExecTask.stdin'],
    ['a flag', { exec: { secretStdin: true } }, 'ExecTask.secretStdin'],
    ['a list', { exec: { args: [''] } }, 'ExecTask.args'],
    ['a map', { exec: { env: { A: '' } } }, 'ExecTask.env'],
    ['an empty message', { exec: { limits: {} } }, 'ExecTask.limits'],
    ['an enum', { placement: 'PLACEMENT_POLICY_RANDOM' }, 'JobSpec.placement'],
    ['a value of an old enum', { mode: 'EXECUTION_MODE_AT_MOST_ONCE' }, 'ExecutionMode.EXECUTION_MODE_AT_MOST_ONCE'],
  ])('are found when they hold %s', (_what, spec, name) => {
    expect(addedFieldsIn('SubmitJobRequest', { spec })).toEqual([name]);
  });

  it('are found in steps and in the jobs that follow a failure, each once', () => {
    const steps = [{ job: { exec: { cwd: '/a' } } }, { job: { onFailure: { exec: { cwd: '/b', args: ['x'] } } } }];
    const request = { specs: [{ exec: { command: 'true' } }, { workflow: { steps } }] };
    expect(addedFieldsIn('SubmitJobsRequest', request)).toEqual(['ExecTask.cwd', 'ExecTask.args']);
  });

  it('are not set by the defaults of a received message', () => {
    const { serialize, deserialize } = loadWire().messages.SubmitJobRequest;
    const received = deserialize(serialize({ spec: { exec: { command: 'true' } } }));
    expect(addedFieldsIn('SubmitJobRequest', received)).toEqual([]);
  });

  it('are set by a zero if they are optional', () => {
    expect(addedFieldsIn('SetScheduleRequest', { ifRevision: 0 })).toEqual(['SetScheduleRequest.ifRevision']);
    expect(addedFieldsIn('SetScheduleRequest', { ifRevision: undefined })).toEqual([]);
  });

  it('are listed for the messages that can hold them', () => {
    expect(addedFieldsOf('ScheduleSpec')).toEqual(
      expect.arrayContaining(['ExecTask.cwd', 'ExecutionMode.EXECUTION_MODE_AT_MOST_ONCE']),
    );
    expect(addedFieldsOf('ScheduleSpec')).not.toContain('SetScheduleRequest.ifRevision');
    expect(addedFieldsOf('GetJobRequest')).toEqual([]);
  });
});
