import { featureLabels } from '@synod/jobs';
import type { WireJobSpecInput } from '@synod/wire';
import { wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire } from './job-spec.js';

const MONTH_MS = 30 * 86_400_000;
const NEW_AGENT = featureLabels(['longTimeouts']);

describe('a timeout that exceeds one timer', () => {
  it.each<[string, WireJobSpecInput, object]>([
    ['keeps a command from older agents', { exec: { command: 'ls' }, startToCloseTimeoutMs: MONTH_MS }, NEW_AGENT],
    ['keeps a request from older agents', { http: { url: 'http://h/', requestTimeoutMs: MONTH_MS } }, NEW_AGENT],
    ['runs on any handler worker', { handler: { handler: 'work' }, startToCloseTimeoutMs: MONTH_MS }, {}],
  ])('%s', (_claim, spec, workerLabels) => {
    expect(jobSpecFromWire(wireSpec(spec)).workerLabels).toEqual(workerLabels);
  });
});
