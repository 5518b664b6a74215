import { integer, orUndefined } from '../../../record-declarations/cells.js';
import { readAll } from '../../../record-declarations/shape.js';
import type { Base64, JobId } from '../job.js';
import { JOB_ROWS } from '../state/job-entry.js';
import type { JobRow } from '../state/job-entry.js';
import {
  decodeBase64Into,
  decodedLength,
  encodeBase64,
  isCanonicalBase64,
  utf8Decoder,
  utf8Encoder,
} from './encodings.js';
import { payloadOf, withPayload } from './payloads.js';

/**
 * The waiting jobs of one page, as immutable bytes outside the JavaScript heap: their rows as JSON columns, a zero byte,
 * and then their payloads. A pack exists only in memory, so its layout may change freely.
 */
export type JobPack = Uint8Array;

/** A job's row without its id and payload. Most of what remains is equal among neighbours, and is stored once. */
export interface PackedJob<Payload = Uint8Array> {
  readonly fields: JobRow;
  readonly payload: Payload | undefined;
}

/** A job that goes into a pack, either from an older pack or from an object. */
export type JobToPack = PackedJob<Uint8Array | Base64>;

/** The jobs of a pack by their place in the page. The places of jobs that are not packed are empty. */
export type PackedJobs = readonly (PackedJob | undefined)[];

const packedFields = orUndefined(JOB_ROWS.shape);
/** Stands in place of a payload's length when the previous job has the same payload. */
const SAME_PAYLOAD = -1;

export function splitRow(row: JobRow): JobToPack {
  const payload = payloadOf(row.spec);
  if (payload === '' || !isCanonicalBase64(payload)) return { fields: { ...row, jobId: '' }, payload: undefined };
  return { fields: { ...row, jobId: '', spec: withPayload(row.spec, '') }, payload };
}

/** The inverse of {@link splitRow}. */
export function joinRow({ fields, payload }: PackedJob, jobId: JobId): JobRow {
  const spec = payload === undefined ? fields.spec : withPayload(fields.spec, encodeBase64(payload));
  return { ...fields, jobId, spec };
}

export function packJobs(jobs: readonly (JobToPack | undefined)[]): JobPack {
  const payloads = jobs.map((job) => job?.payload);
  const lengths = payloads.map((payload, place) => {
    if (payload === undefined) return 0;
    if (place > 0 && payload === payloads[place - 1]) return SAME_PAYLOAD;
    return typeof payload === 'string' ? decodedLength(payload) : payload.length;
  });
  const columns = [jobs.length, packedFields.write(jobs.map((job) => job?.fields)), integer.write(lengths)];
  const json = utf8Encoder.encode(JSON.stringify(columns));
  let offset = json.length + 1;
  const pack = new Uint8Array(lengths.reduce((sum, length) => sum + Math.max(0, length), offset));
  pack.set(json);
  payloads.forEach((payload, place) => {
    const length = lengths[place] as number;
    if (payload === undefined || length === SAME_PAYLOAD) return;
    if (typeof payload === 'string') decodeBase64Into(payload, pack, offset);
    else pack.set(payload, offset);
    offset += length;
  });
  return pack;
}

/** Decodes the rows of a pack. The payloads are views of the pack, so their size costs no time. */
export function unpackJobs(pack: JobPack): PackedJobs {
  const jsonLength = pack.indexOf(0);
  const json = utf8Decoder.decode(pack.subarray(0, jsonLength));
  const [size, fieldColumns, lengthColumn] = JSON.parse(json) as [number, unknown, unknown];
  const lengths = readAll(integer, lengthColumn, size);
  let offset = jsonLength + 1;
  let payload: Uint8Array | undefined;
  return readAll(packedFields, fieldColumns, size).map((fields, place) => {
    const length = lengths[place] as number;
    if (length !== SAME_PAYLOAD) {
      payload = length === 0 ? undefined : pack.subarray(offset, offset + length);
      offset += length;
    }
    return fields && { fields, payload };
  });
}
