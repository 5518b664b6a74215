import { jobRecord, jobWithoutSecrets, readAll } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { ContractError } from '../errors/errors.js';
import { RepeatingJson } from './repeating-json.js';

// A job field is omitted from the JSON if it has the value listed here, which makes the JSON over a quarter smaller.
// Decoding fills in the same values. So they must never change, even if the defaults for new jobs do.
const USUAL_JOB = { cancelRequested: false, cancelReason: '', lostAttempts: 0, drainedAttempts: 0, principal: '' };
const USUAL_SPEC = {
  ...({ placement: 'leastLoaded', placementKey: '', mode: 'oneLiveHolder' } as const),
  lostAfterMs: 10_000,
  startToCloseTimeoutMs: 0,
  killGraceMs: 5_000,
  maxLostAttempts: 3,
};

const json = new RepeatingJson({ ...USUAL_JOB, spec: USUAL_SPEC });

/**
 * Encodes a finished job as one JSON object with named fields. Secrets are removed, because the result goes to stores
 * that other programs read.
 */
export function encodeJobJson(record: JobRecord): Uint8Array {
  return Buffer.from(json.write(jobWithoutSecrets(record)));
}

/** Throws `damagedRecord` if the bytes are not a job record. Ignores fields added by a newer version. */
export function decodeJobJson(bytes: Uint8Array): JobRecord {
  try {
    const given = JSON.parse(Buffer.from(bytes).toString()) as JobRecord;
    const job = { ...USUAL_JOB, ...given, spec: { ...USUAL_SPEC, ...given.spec } };
    // Validate the job by encoding it in the job history's storage format and decoding it again. The decoder of that
    // format checks every field, so no separate validation is needed.
    const columns = JSON.parse(JSON.stringify(jobRecord.write([job]))) as unknown;
    return readAll(jobRecord, columns, 1)[0] as JobRecord;
  } catch (cause) {
    throw new ContractError({ code: 'damagedRecord' }, 'This is no job record as JSON.', { cause });
  }
}
