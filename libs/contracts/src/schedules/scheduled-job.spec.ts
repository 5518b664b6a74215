import type { WireJobSpecInput } from '@synod/wire';
import { violatedFields, wireSpec } from '../contracts.spec-support.js';
import { correctedSpecFromWire } from '../jobs/job-requests.js';
import { CLUSTER_DEFAULTS } from '../specs/job-spec.js';

const WORKFLOW = { workflow: { steps: [{ name: 'only', job: { exec: { command: 'true' } } }] } };
const RUN = { firing: { scheduleId: 'nightly', nominalMs: 1, origin: 'timer', date: '2026-01-01' } } as const;

describe.each<[string, WireJobSpecInput]>([
  ['spec.unique_key', { uniqueKey: 'key' }],
  ['spec.run_at_ms', { runAtMs: '1800000000000' }],
])('a corrected spec with %s', (field, fields) => {
  const spec = wireSpec({ ...WORKFLOW, ...fields });

  it('is refused for the run of a schedule, as it is for the schedule', () => {
    expect(violatedFields(() => correctedSpecFromWire(spec, {}, CLUSTER_DEFAULTS, RUN))).toEqual([field]);
  });

  it('is accepted for a workflow that was submitted', () => {
    expect(correctedSpecFromWire(spec, {}, CLUSTER_DEFAULTS, {}).spec.task.kind).toBe('workflow');
  });
});
