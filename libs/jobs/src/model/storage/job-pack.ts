import { integer, orUndefined } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import { damaged, readAll } from '../../record-declarations/shape.js';
import { isPageSize } from '../rows/page-records.js';
import { mintJobId } from '../records/jobs/job-id.js';
import type { Base64 } from '../records/jobs/job.js';
import { JOB_ROWS } from './job-entry.js';
import type { JobEntry, JobRow } from './job-entry.js';
import type { JobOrder } from './ordered-jobs.js';
import {
  decodeBase64Into,
  decodedLength,
  encodeBase64,
  isCanonicalBase64,
  utf8Decoder,
  utf8Encoder,
} from '../records/encodings.js';
import type { ByteRange } from '../records/encodings.js';
import { payloadOf, withPayload } from './payloads.js';

/**
 * The waiting jobs of one page, as immutable bytes outside the JavaScript heap: their rows as JSON columns, a zero byte,
 * and then their payloads. Checkpoints store packs as they are, so the layout must not change (ADR 0073).
 */
export type JobPack = Uint8Array;

export interface PackedJob<Payload = ByteRange> extends JobOrder {
  /** The job's row without its id and payload. Most of it is equal among neighbours, and is stored once. */
  readonly fields: JobRow;
  readonly payload: Payload | undefined;
}

/** A job that goes into a pack, either from an older pack or from an object. */
export type JobToPack = PackedJob<ByteRange | Base64>;

/** The jobs of a pack by their place in the page. The places of jobs that are not packed are empty. */
export type PackedJobs = readonly (PackedJob | undefined)[];

const packedRows = orUndefined(record({ slot: integer, index: integer, fields: JOB_ROWS.shape }));
/** Stands in place of a payload's length when the previous job has the same payload. */
const SAME_PAYLOAD = -1;
const BACKSLASH = 0x5c;
const LAST_ASCII = 0x7f;

export function splitJob(job: JobEntry): JobToPack {
  const { slot, index, spec } = job;
  const text = payloadOf(spec);
  const payload = text !== '' && isCanonicalBase64(text) ? text : undefined;
  const fields = Object.assign(job.toRow(), { jobId: '', spec: payload === undefined ? spec : withPayload(spec, '') });
  return { slot, index, fields, payload };
}

/** Returns the whole row of a packed job. */
export function joinRow({ slot, index, fields, payload }: PackedJob, groupId: number): JobRow {
  const spec = payload === undefined ? fields.spec : withPayload(fields.spec, encodeBase64(payload));
  return { ...fields, jobId: mintJobId(groupId, slot, index), spec };
}

export function packJobs(jobs: readonly (JobToPack | undefined)[]): JobPack {
  const payloads = jobs.map((job) => job?.payload);
  const lengths = payloads.map((payload, place) => {
    if (payload === undefined) return 0;
    if (place > 0 && payload === payloads[place - 1]) return SAME_PAYLOAD;
    return typeof payload === 'string' ? decodedLength(payload) : payload.end - payload.start;
  });
  const columns = [jobs.length, packedRows.write(jobs), integer.write(lengths)];
  const json = utf8Encoder.encode(JSON.stringify(columns));
  let offset = json.length + 1;
  const pack = new Uint8Array(lengths.reduce((sum, length) => sum + Math.max(0, length), offset));
  pack.set(json);
  payloads.forEach((payload, place) => {
    const length = lengths[place] as number;
    if (payload === undefined || length === SAME_PAYLOAD) return;
    if (typeof payload === 'string') decodeBase64Into(payload, pack, offset);
    else pack.set(payload.buffer.subarray(payload.start, payload.end), offset);
    offset += length;
  });
  return pack;
}

/**
 * Decodes the rows of a pack. The payloads stay in the pack, so their size costs no time. Throws `recordDamaged` if the
 * bytes are not a pack.
 */
export function unpackJobs(pack: JobPack): PackedJobs {
  const jsonLength = pack.indexOf(0);
  const [size, rowColumns, lengthColumn] = parseList(pack.subarray(0, jsonLength));
  if (!isPageSize(size)) throw damaged('has a pack without its size');
  const lengths = readAll(integer, lengthColumn, size);
  let offset = jsonLength + 1;
  let payload: ByteRange | undefined;
  const jobs = readAll(packedRows, rowColumns, size).map((row, place) => {
    const length = lengths[place] as number;
    if (length !== SAME_PAYLOAD) {
      payload = length === 0 ? undefined : { buffer: pack, start: offset, end: offset + length };
      offset += length;
    }
    return row && { slot: row.slot, index: row.index, fields: row.fields, payload };
  });
  const hasItsPayloads = offset === pack.length && lengths.every((length) => length >= SAME_PAYLOAD);
  if (!hasItsPayloads) throw damaged('has a pack with other payloads than it lists');
  return jobs;
}

/** The size of a pack's rows, which decides how long unpacking takes. */
export function rowsLength(pack: JobPack): number {
  return pack.indexOf(0);
}

/** Whether all texts in a pack's rows are plain: they are ASCII, and JSON escapes none of their characters. */
export function hasOnlyPlainTexts(pack: JobPack): boolean {
  const jsonLength = pack.indexOf(0);
  for (let at = 0; at < jsonLength; at += 1) {
    const byte = pack[at] as number;
    if (byte > LAST_ASCII || byte === BACKSLASH) return false;
  }
  return true;
}

/** Parses a JSON array in UTF-8. Throws `recordDamaged` for anything else. */
export function parseList(json: Uint8Array): readonly unknown[] {
  let value: unknown;
  try {
    value = JSON.parse(utf8Decoder.decode(json));
  } catch {
    throw damaged('is not valid JSON');
  }
  if (!Array.isArray(value)) throw damaged('has no list of columns');
  return value;
}
