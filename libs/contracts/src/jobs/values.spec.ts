import { featureLabels } from '@synod/jobs';
import { OUTPUTS_MAX, OUTPUTS_MAX_BYTES, PAYLOAD_MAX_BYTES, VALUE_MAX_BYTES } from '@synod/wire';
import type { WireAttemptEndInput, WireJobSpecInput, WireJournalWriteInput } from '@synod/wire';
import { attemptReportsFromWire, attemptReportToWire } from '../workers/attempts.js';
import { contractError, overTheWire, violatedFields, wireSpec } from '../contracts.spec-support.js';
import { submitJobFromWire } from './job-requests.js';
import { CLUSTER_DEFAULTS, jobSpecFromWire, jobSpecToWire } from '../specs/job-spec.js';
import { journalWritesFromWire } from '../durable-steps/journal-writes.js';

const REF = { sha256: 'a'.repeat(64), sizeBytes: 1_000_000 };
const ATTEMPT = { jobId: 'j1', attempt: 1, fencingToken: 1 };

const read = (spec: WireJobSpecInput) => jobSpecFromWire(wireSpec(spec));

describe('a payload in the value store', () => {
  const stored = { handler: { handler: 'embed', payloadRef: REF } };

  it('reads back without `expired`, and keeps its job from older workers', () => {
    const spec = read({ handler: { handler: 'embed', payloadRef: { ...REF, expired: true } } });
    expect(spec.task).toStrictEqual({ kind: 'handler', handler: 'embed', payload: '', payloadRef: REF });
    expect(spec.workerLabels).toEqual(featureLabels(['values']));
    expect(read(jobSpecToWire(spec))).toStrictEqual(spec);
  });

  it('is accepted in a step and in an onFailure job, and only those need the feature', () => {
    const spec = read({ workflow: { steps: [{ name: 'a', job: stored }] }, onFailure: stored });
    const step = spec.task.kind === 'workflow' ? spec.task.steps[0]?.job : undefined;
    expect([step, spec.onFailure]).toMatchObject([read(stored), read(stored)]);
    expect(spec.workerLabels).toEqual({});
  });

  it.each([
    ['an inline payload beside it', { payload: Buffer.from('x') }, 'payload_ref'],
    ['the mark of a secret', { secretPayload: true }, 'payload_ref'],
    ['no size', { payloadRef: { ...REF, sizeBytes: 0 } }, 'payload_ref.size_bytes'],
    ['a size above the limit', { payloadRef: { ...REF, sizeBytes: VALUE_MAX_BYTES + 1 } }, 'payload_ref.size_bytes'],
    ['a hash in upper case', { payloadRef: { ...REF, sha256: 'A'.repeat(64) } }, 'payload_ref.sha256'],
  ])('is refused with %s', (_, changes, field) => {
    expect(violatedFields(() => read({ handler: { ...stored.handler, ...changes } }))).toEqual([
      `spec.handler.${field}`,
    ]);
  });
});

describe('the refusal of an inline payload that is too large', () => {
  function refusal(hasValueStore: boolean, secretPayload = false): string {
    const spec = { handler: { handler: 'embed', payload: Buffer.alloc(PAYLOAD_MAX_BYTES + 1), secretPayload } };
    const defaults = Object.assign((queue: string) => CLUSTER_DEFAULTS(queue), { hasValueStore: () => hasValueStore });
    return contractError(() => submitJobFromWire(overTheWire('SubmitJobRequest', { spec }), defaults)).message;
  }

  it('says to upload it if the cluster has a store, and otherwise names the option', () => {
    expect(refusal(true)).toMatch(/upload it/);
    expect(refusal(true)).not.toMatch(/--value-store/);
    expect(refusal(false)).toMatch(/--value-store/);
  });

  it('does not advise uploading a secret', () => {
    expect(refusal(true, true)).toMatch(/a secret payload never goes to the value store/);
  });
});

describe('the outputs of a command', () => {
  const withOutputs = (outputs: string[]) => read({ exec: { command: 'make', outputs } });

  it('read back, and keep the job from older agents', () => {
    const spec = withOutputs(['out/report.csv', 'out/report', '..hidden']);
    expect(spec.task).toMatchObject({ outputs: ['out/report.csv', 'out/report', '..hidden'] });
    expect(spec.workerLabels).toEqual(featureLabels(['values']));
    expect(read(jobSpecToWire(spec))).toStrictEqual(spec);
  });

  it('leave no trace if there are none', () => {
    expect(withOutputs([]).task).not.toHaveProperty('outputs');
  });

  it.each(['', '.', '/etc/passwd', '../a', 'a/../b', './a', 'a/', 'a//b', 'a\nb', 'é'.repeat(513)])(
    'may not have the path %j',
    (path) => expect(violatedFields(() => withOutputs([path]))).toEqual(['spec.exec.outputs[0]']),
  );

  it('may not repeat or contain each other, or be too many', () => {
    for (const second of ['a/b', 'a/b/c', 'a']) {
      expect(violatedFields(() => withOutputs(['a/b', second]))).toEqual(['spec.exec.outputs[1]']);
    }
    const many = Array.from({ length: OUTPUTS_MAX + 1 }, (_, index) => `f${index}`);
    expect(violatedFields(() => withOutputs(many))).toEqual(['spec.exec.outputs']);
  });
});

describe('a report that names stored values', () => {
  const report = (end: WireAttemptEndInput) =>
    attemptReportsFromWire([overTheWire('AttemptReport', { ...ATTEMPT, end })])[0]!;
  const success = { outcome: 'ATTEMPT_STATE_SUCCEEDED' } as const;
  const failure = { outcome: 'ATTEMPT_STATE_FAILED' } as const;

  it('keeps the result and the outputs of a success, including an empty file', () => {
    const outputs = [
      { path: 'bin/tool', value: { ...REF, sizeBytes: 0 }, executable: true },
      { path: 'site', value: REF, isDirectory: true },
    ];
    const read = report({ ...success, resultRef: REF, outputs });
    expect(read.end).toMatchObject({ outcome: 'succeeded', result: '', resultRef: REF, outputs });
    expect(attemptReportsFromWire([overTheWire('AttemptReport', attemptReportToWire(read))])).toStrictEqual([read]);
  });

  it('drops them from a failure', () => {
    const { end } = report({ ...failure, resultRef: REF, outputs: [{ path: 'a', value: REF }] });
    expect([end?.resultRef, end?.outputs]).toEqual([undefined, undefined]);
  });

  it.each<[string, WireAttemptEndInput]>([
    ['result_ref.sha256', { ...success, resultRef: { ...REF, sha256: 'x' } }],
    ['result_ref', { ...success, resultRef: REF, result: Buffer.from('x') }],
    ['outputs[0]', { ...success, outputs: [{ path: '../a', value: REF }] }],
    ['outputs[0].value.sha256', { ...success, outputs: [{ path: 'a' }] }],
    [
      'outputs',
      { ...success, outputs: ['a', 'b'].map((path) => ({ path, value: { ...REF, sizeBytes: OUTPUTS_MAX_BYTES } })) },
    ],
    ['restart.payload_ref', { ...failure, restart: { payload: Buffer.from('x'), payloadRef: REF } }],
  ])('fails its attempt, instead of being refused, if %s is invalid', (field, wire) => {
    const { end } = report(wire);
    expect(end).toMatchObject({ outcome: 'failed', message: expect.stringContaining(`${field}: `) as string });
    expect([end?.resultRef, end?.outputs, end?.restarted]).toEqual([undefined, undefined, undefined]);
  });

  it('carries the stored payload of a restart', () => {
    expect(report({ ...failure, restart: { payloadRef: REF } })).toMatchObject({
      end: { restarted: true },
      restartPayload: '',
      restartPayloadRef: REF,
    });
  });

  it('waits for the store only with a failure, and for as long as the cluster decides', () => {
    const { end } = report({ ...failure, waitsForValueStore: true, snoozeMs: 99 });
    expect([end?.waitsForValueStore, end?.snoozeMs]).toEqual([true, undefined]);
    expect(report({ ...success, waitsForValueStore: true }).end).not.toHaveProperty('waitsForValueStore');
  });
});

describe('a journal write that names a stored value', () => {
  function write(entry: WireJournalWriteInput) {
    const wire = overTheWire('JournalWrite', { attempt: ATTEMPT, name: 'ask', ...entry });
    return journalWritesFromWire([wire], { queueOf: () => 'default', ofQueue: CLUSTER_DEFAULTS })[0];
  }

  it("keeps a step's reference, and refuses it beside a value", () => {
    expect(write({ step: { valueRef: REF } })?.write?.entry).toMatchObject({ value: '', valueRef: REF });
    expect(write({ step: { valueRef: REF, value: '1' } })).toMatchObject({
      problem: expect.stringContaining('value_ref') as string,
    });
  });

  it("keeps the reference of a called job's payload", () => {
    const specs = [{ handler: { handler: 'embed', payloadRef: REF } }];
    expect(write({ call: { specs } })?.write?.entry).toMatchObject({ specs: [{ task: { payloadRef: REF } }] });
  });
});
