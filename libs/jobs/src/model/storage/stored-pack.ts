// The checkpoint record of a page with packed jobs (ADR 0073):
//
//   checksum 8 · hash version 1 · group 2 · count 2 · count x hash 8 · JSON of the other rows · 0 · pack
//
// Integers are big-endian. The checksum covers the rest, and so ties the hashes to the bytes that they stand for.
import { HashLanes } from '../../record-declarations/hash-lanes.js';
import { damaged } from '../../record-declarations/shape.js';
import { MAX_GROUP_ID, MAX_JOB_INDEX, MAX_JOB_SLOT } from '../records/jobs/job-id.js';
import { hashRow } from '../rows/hash-sum.js';
import { readPage, writePage } from '../rows/page-records.js';
import { STATE_HASH_VERSION } from '../rows/state-hash.js';
import { utf8Encoder } from '../records/encodings.js';
import { isPackable, JOB_ROWS } from './job-entry.js';
import type { JobRow } from './job-entry.js';
import { joinRow, parseList, unpackJobs } from './job-pack.js';
import type { JobPack, PackedJob } from './job-pack.js';

const VERSION_AT = 8;
const GROUP_AT = 9;
const COUNT_AT = 11;
const HASHES_AT = 13;
const HASH_BYTES = 8;

/** A page whose waiting jobs can be loaded without hashing or packing them again. */
export interface StoredPack {
  /** The group in the ids of the packed jobs. */
  readonly groupId: number;
  /** The pack has no empty places. */
  readonly pack: JobPack;
  /** The two halves of each packed job's hash, one job after another. */
  readonly hashes: readonly number[];
  /** The page's jobs that are not packed, such as running ones. */
  readonly otherRows: readonly JobRow[];
}

export interface LoadedPack extends StoredPack {
  readonly jobs: readonly PackedJob[];
  /** False if a version with another state hash wrote the record. The hashes are then useless. */
  readonly hasCurrentHashes: boolean;
}

const lanes = new HashLanes();

/** Whether the value of a checkpoint record is a stored pack, and not plain data. */
export function isStoredPack(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value);
}

export function writeStoredPack(
  { groupId, pack, hashes, otherRows }: StoredPack,
  hashVersion = STATE_HASH_VERSION,
): Uint8Array {
  const json = utf8Encoder.encode(JSON.stringify(otherRows.length === 0 ? [] : writePage(JOB_ROWS, otherRows)));
  const count = hashes.length / 2;
  const jsonAt = HASHES_AT + count * HASH_BYTES;
  const packAt = jsonAt + json.length + 1;
  const bytes = new Uint8Array(packAt + pack.length);
  const view = viewOf(bytes);
  view.setUint8(VERSION_AT, hashVersion);
  view.setUint16(GROUP_AT, groupId);
  view.setUint16(COUNT_AT, count);
  for (const [at, half] of hashes.entries()) view.setInt32(HASHES_AT + at * 4, half);
  bytes.set(json, jsonAt);
  bytes.set(pack, packAt);
  const { a, b } = checksumOf(bytes);
  view.setInt32(0, a);
  view.setInt32(4, b);
  return bytes;
}

/** The inverse of {@link writeStoredPack}. The result shares no memory with `bytes`. Throws `recordDamaged`. */
export function readStoredPack(bytes: Uint8Array): LoadedPack {
  if (bytes.length < HASHES_AT) throw damaged('is too short for a pack');
  const view = viewOf(bytes);
  const { a, b } = checksumOf(bytes);
  if (view.getInt32(0) !== a || view.getInt32(4) !== b) throw damaged('has a wrong checksum');
  const { jsonAt, packAt } = partsOf(bytes);
  const otherPage = parseList(bytes.subarray(jsonAt, packAt - 1));
  const otherRows = otherPage.length === 0 ? [] : readPage(JOB_ROWS, otherPage);
  if (otherRows === undefined) throw damaged('has other rows that are no page');
  const hashes: number[] = [];
  for (let at = HASHES_AT; at < jsonAt; at += 4) hashes.push(view.getInt32(at));
  const pack = new Uint8Array(bytes.subarray(packAt));
  const jobs = unpackJobs(pack);
  if (jobs.length !== hashes.length / 2) throw damaged('has other jobs than hashes');
  const groupId = view.getUint16(GROUP_AT);
  if (groupId > MAX_GROUP_ID || !jobs.every(isValid)) throw damaged('has a job that a pack cannot hold');
  const hasCurrentHashes = view.getUint8(VERSION_AT) === STATE_HASH_VERSION;
  return { groupId, pack, hashes, otherRows, jobs, hasCurrentHashes };
}

/** Hashes each packed job again, and throws `recordDamaged` unless it has its stored hash. */
export function checkStoredHashes({ groupId, jobs, hashes }: LoadedPack): void {
  for (const [at, job] of jobs.entries()) {
    const { a, b } = hashRow(lanes, JOB_ROWS, joinRow(job, groupId));
    if (a !== hashes[2 * at] || b !== hashes[2 * at + 1]) throw damaged('has a job that differs from its hash');
  }
}

/** Returns the whole rows of all jobs of the page. */
export function rowsOfPack({ groupId, jobs, otherRows }: LoadedPack): JobRow[] {
  return [...jobs.map((job) => joinRow(job, groupId)), ...otherRows];
}

/** Returns the part of a stored pack that is JSON. The hashes before it and the payloads after it can be any bytes. */
export function jsonOfStoredPack(bytes: Uint8Array): Uint8Array {
  const { jsonAt, packAt } = partsOf(bytes);
  return bytes.subarray(jsonAt, bytes.indexOf(0, packAt));
}

function partsOf(bytes: Uint8Array): { readonly jsonAt: number; readonly packAt: number } {
  const jsonAt = HASHES_AT + viewOf(bytes).getUint16(COUNT_AT) * HASH_BYTES;
  const jsonEnd = bytes.indexOf(0, jsonAt);
  if (jsonEnd < 0) throw damaged('has no pack');
  return { jsonAt, packAt: jsonEnd + 1 };
}

function isValid(job: PackedJob | undefined): job is PackedJob {
  if (job === undefined || !isPackable(job.fields)) return false;
  return job.slot >= 0 && job.slot <= MAX_JOB_SLOT && job.index >= 0 && job.index <= MAX_JOB_INDEX;
}

function checksumOf(bytes: Uint8Array): HashLanes {
  return lanes.begin(0).bytes(bytes.subarray(VERSION_AT)).finish();
}

function viewOf({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}
