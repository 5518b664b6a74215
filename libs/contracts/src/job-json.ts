import { jobRecord, jobWithoutSecrets, readAll } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { ContractError } from './errors.js';
import { RepeatingJson } from './repeating-json.js';

// What a record leaves out, for it is true of most jobs: over a quarter of its bytes. These values are part of the format, whatever the defaults of
// jobs become.
const USUAL_JOB = { cancelRequested: false, cancelReason: '', lostAttempts: 0, drainedAttempts: 0, principal: '' };
const USUAL_SPEC = {
  ...({ placement: 'leastLoaded', placementKey: '', mode: 'oneLiveHolder' } as const),
  lostAfterMs: 10_000,
  startToCloseTimeoutMs: 0,
  killGraceMs: 5_000,
  maxLostAttempts: 3,
};

const json = new RepeatingJson({ ...USUAL_JOB, spec: USUAL_SPEC });

/** A finished job as one JSON object, with the names of the state: for stores that other programs read too, and so without its secrets. */
export function encodeJobJson(record: JobRecord): Uint8Array {
  return Buffer.from(json.write(jobWithoutSecrets(record)));
}

/** Throws `damagedRecord` for bytes that are no such object. What a newer program added is left out. */
export function decodeJobJson(bytes: Uint8Array): JobRecord {
  try {
    const given = JSON.parse(Buffer.from(bytes).toString()) as JobRecord;
    const job = { ...USUAL_JOB, ...given, spec: { ...USUAL_SPEC, ...given.spec } };
    // Once through the form that history has, which is checked when it is read.
    const columns = JSON.parse(JSON.stringify(jobRecord.write([job]))) as unknown;
    return readAll(jobRecord, columns, 1)[0] as JobRecord;
  } catch (cause) {
    throw new ContractError({ code: 'damagedRecord' }, 'This is no job record as JSON.', { cause });
  }
}
