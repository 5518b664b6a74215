import { jobRecord, jobWithoutSecrets, readAll } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { ContractError } from './errors.js';
import { RepeatingJson } from './repeating-json.js';

const json = new RepeatingJson();

/** A finished job as one JSON object, with the names of the state: for stores that other programs read too, and so without its secrets. */
export function encodeJobJson(record: JobRecord): Uint8Array {
  return Buffer.from(json.write(jobWithoutSecrets(record)));
}

/** Throws `damagedRecord` for bytes that are no such object. What a newer program added is left out. */
export function decodeJobJson(bytes: Uint8Array): JobRecord {
  try {
    const given = JSON.parse(Buffer.from(bytes).toString()) as JobRecord;
    // Once through the form that history has, which is checked when it is read.
    const columns = JSON.parse(JSON.stringify(jobRecord.write([given]))) as unknown;
    return readAll(jobRecord, columns, 1)[0] as JobRecord;
  } catch (cause) {
    throw new ContractError({ code: 'damagedRecord' }, 'This is no job record as JSON.', { cause });
  }
}
