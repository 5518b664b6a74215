import { featureLabels } from '@synod/jobs';
import { HTTP_SNOOZES_MAX } from '@synod/wire';
import type { WireJobSpecInput } from '@synod/wire';
import { violatedFields, wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire, jobSpecToWire } from '../specs/job-spec.js';

function read(maxSnoozes: number, others: WireJobSpecInput = {}) {
  return jobSpecFromWire(wireSpec({ http: { url: 'https://example.com/', maxSnoozes }, ...others }));
}

describe('maxSnoozes of an http task', () => {
  it('reads back, and keeps the job from older agents', () => {
    expect(jobSpecToWire(read(3)).http?.maxSnoozes).toBe(3);
    expect(read(3).workerLabels).toEqual(featureLabels(['snoozing']));
  });

  it('leaves no trace if it is 0', () => {
    expect(read(0).task).not.toHaveProperty('maxSnoozes');
    expect(read(0).workerLabels).toEqual({});
  });

  it('is refused above its limit, and with atMostOnce', () => {
    expect(violatedFields(() => read(HTTP_SNOOZES_MAX + 1))).toEqual(['spec.http.max_snoozes']);
    expect(violatedFields(() => read(1, { mode: 'EXECUTION_MODE_AT_MOST_ONCE' }))).toEqual(['spec.http.max_snoozes']);
  });
});
