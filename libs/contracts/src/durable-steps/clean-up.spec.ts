import { DELAY_MAX_MS } from '@synod/wire';
import type { WireJobSpecInput } from '@synod/wire';
import { overTheWire, violatedFields } from '../contracts.spec-support.js';
import { cancelJobFromWire } from '../jobs/job-requests.js';
import { jobSpecFromWire, jobSpecToWire } from '../specs/job-spec.js';

const HANDLER = { handler: { handler: 'book' } };

const read = (spec: WireJobSpecInput) => jobSpecFromWire(overTheWire('JobSpec', spec));

it('a handler keeps its time for cleaning up on the wire, and has no such field by default', () => {
  const spec = read({ ...HANDLER, cleanUpTimeoutMs: 5_000 });
  expect(read(jobSpecToWire(spec)).cleanUpTimeoutMs).toBe(5_000);
  expect(read(HANDLER)).not.toHaveProperty('cleanUpTimeoutMs');
});

it.each<[string, WireJobSpecInput]>([
  ['for a command', { exec: { command: 'true' } }],
  ['for a whole workflow', { workflow: { steps: [{ name: 'a', job: HANDLER }] } }],
  ['for a job that runs at most once', { ...HANDLER, mode: 'EXECUTION_MODE_AT_MOST_ONCE' }],
  ['beyond 366 days', { ...HANDLER, cleanUpTimeoutMs: DELAY_MAX_MS + 1 }],
])('a time for cleaning up is refused %s', (_what, spec) => {
  expect(violatedFields(() => read({ cleanUpTimeoutMs: 5_000, ...spec }))).toEqual(['spec.clean_up_timeout_ms']);
});

it('only a forced cancellation has the field force, which older coordinators cannot read', () => {
  const request = { jobId: 'j1', reason: '', ifRevision: '0' };
  expect(cancelJobFromWire({ ...request, force: true })).toHaveProperty('force', true);
  expect(cancelJobFromWire({ ...request, force: false })).not.toHaveProperty('force');
});
