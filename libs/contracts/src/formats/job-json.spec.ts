import fc from 'fast-check';
import type { JobRecord } from '@synod/jobs';
import { anyRecord, contractError } from '../contracts.spec-support.js';
import { decodeJobJson, encodeJobJson } from '../index.js';

describe('a finished job as JSON', () => {
  it('is the same when it is read again, unset fields included, also with a field of a newer program', () => {
    fc.assert(
      fc.property(anyRecord, (record) => {
        const bytes = encodeJobJson(record);
        const newer = JSON.stringify({ ...(JSON.parse(Buffer.from(bytes).toString()) as object), newField: 1 });
        expect(decodeJobJson(bytes)).toStrictEqual(record);
        expect(decodeJobJson(Buffer.from(newer))).toStrictEqual(record);
      }),
    );
  });

  it('leaves out what is usual, which is the same for good', () => {
    const [sample] = fc.sample(anyRecord, { numRuns: 1, seed: 1 }) as [JobRecord];
    const ofSpec = {
      placement: 'leastLoaded',
      mode: 'oneLiveHolder',
      lostAfterMs: 10_000,
      killGraceMs: 5_000,
    } as const;
    const spec = { ...sample.spec, ...ofSpec, placementKey: '', startToCloseTimeoutMs: 0, maxLostAttempts: 3 };
    const ofJob = { cancelRequested: false, cancelReason: '', lostAttempts: 0, drainedAttempts: 0, principal: '' };
    const record = { ...sample, ...ofJob, spec };
    const bytes = encodeJobJson(record);
    const written = JSON.parse(Buffer.from(bytes).toString()) as JobRecord;
    expect(Object.keys(ofJob).filter((name) => name in written)).toEqual([]);
    expect(Object.keys(spec).length - Object.keys(written.spec).length).toBe(7);
    expect(decodeJobJson(bytes)).toStrictEqual(record);
  });

  it.each(['', 'null', '[]', '{}', '{"jobId":1}', '{"jobId":"j","spec":{},"attempts":[]}'])('%j is damaged', (text) => {
    expect(contractError(() => decodeJobJson(Buffer.from(text))).code).toBe('damagedRecord');
  });
});
