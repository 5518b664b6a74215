import { loadWire, RESULT_MAX_BYTES } from '@synod/wire';
import type { WireJobSpecInput, WireStepInput } from '@synod/wire';
import { jobSpecFromWire, jobSpecToWire } from '../specs/job-spec.js';
import { signalRequestFromWire } from './signals.js';

const codec = loadWire().messages.JobSpec;
const read = (spec: WireJobSpecInput) => jobSpecFromWire(codec.deserialize(codec.serialize(spec)));
const DAY_MS = 86_400_000;
const exec = { command: 'true' };
const waiting = (job: WireJobSpecInput, step: WireStepInput = {}) => ({
  workflow: { steps: [{ name: 'approve', job: { wait: {}, ...job }, ...step }] },
});

describe('a wait step', () => {
  it.each([{}, { prompt: 'Apply?', timeoutMs: 366 * DAY_MS }])('survives the way to a client and back: %j', (wait) => {
    const spec = read(waiting({ wait }));
    expect(spec.task).toMatchObject({ steps: [{ job: { task: { kind: 'wait', ...wait } } }] });
    expect(read(jobSpecToWire(spec))).toEqual(spec);
  });

  it.each<[string, WireJobSpecInput]>([
    ['only for the steps of a workflow', { wait: {} }],
    ['only for the steps of a workflow', { exec, onFailure: { wait: {} } }],
    ['together with forEach', waiting({}, { items: ['a'] })],
    ['write wait: {timeout', waiting({ startToCloseTimeoutMs: 1_000 })],
    ['runs on no worker', waiting({ retry: {} })],
    ['runs on no worker', waiting({ array: { size: 2 } })],
    ['runs on no worker', waiting({ delayMs: 5 })],
    ['timeout_ms', waiting({ wait: { timeoutMs: 367 * DAY_MS } })],
    ['prompt', waiting({ wait: { prompt: 'x'.repeat(1_001) } })],
  ])('is refused with "%s": %j', (message, spec) => {
    expect(() => read(spec)).toThrow(message);
  });
});

describe('the data of a signal', () => {
  const dataOf = (data: string) =>
    signalRequestFromWire({ jobId: 'j1.approve', data, reject: false, reason: '', sender: '', idempotencyKey: '' })
      .data;

  it('keeps all digits', () => {
    expect(dataOf(' {"id": 1234567890123456789}\n')).toBe('{"id": 1234567890123456789}');
  });

  it.each(['yes', "{'a': 1}", '{"a": 1', ' '])('must be JSON, unlike %j', (data) => {
    expect(() => dataOf(data)).toThrow('must be JSON');
  });

  it('is limited in bytes, like a result', () => {
    expect(() => dataOf(JSON.stringify('é'.repeat(RESULT_MAX_BYTES / 2)))).toThrow(`at most ${RESULT_MAX_BYTES}`);
  });
});
