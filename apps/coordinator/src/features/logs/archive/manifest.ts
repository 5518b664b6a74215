import { crc32 } from 'node:zlib';
import { runRefOf } from '@synod/jobs';
import type { JobRecord, RunRef } from '@synod/jobs';

/** Names the output of one attempt, which the archive calls a log. */
export interface LogId {
  readonly jobId: string;
  readonly attempt: number;
}

/** A position in a log: one byte offset for stdout and one for stderr. */
export interface LogPositions {
  readonly stdout: number;
  readonly stderr: number;
}

/** A part of a stored log that is read and checked as a whole. Its positions are those at its end. */
export interface Piece extends LogPositions {
  readonly bytes: number;
  readonly crc: number;
}

/** Describes a stored log, and lists its pieces. */
export interface Manifest extends LogId {
  readonly queue: string;
  /** The schedule's run that the job belongs to, if any. */
  readonly run?: RunRef | undefined;
  /** True for a workflow step or an array task. */
  readonly isChild: boolean;
  /** When output last arrived from the worker, in Unix milliseconds. */
  readonly writtenAtMs: number;
  /** True if the log was copied through to its end. */
  readonly complete: boolean;
  /** True if some output before the end is missing. */
  readonly hasGaps: boolean;
  readonly pieces: readonly Piece[];
  /** The positions just past the last stored bytes. Output that was lost after those bytes doesn't advance them. */
  readonly lastBytes: LogPositions;
}

export const START: LogPositions = { stdout: 0, stderr: 0 };
const CRC_BYTES = 4;

export function keyOf({ jobId, attempt }: LogId): string {
  return `${jobId}.${attempt}`;
}

export function emptyManifest({ jobId, attempt }: LogId, job: JobRecord): Manifest {
  return {
    jobId,
    attempt,
    queue: job.spec.queue,
    run: runRefOf(job),
    isChild: job.part !== undefined,
    writtenAtMs: 0,
    complete: false,
    hasGaps: false,
    pieces: [],
    lastBytes: START,
  };
}

export function bytesIn(pieces: readonly Piece[]): number {
  return pieces.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** The positions at which the stored output ends. */
export function endOf({ pieces }: Manifest): LogPositions {
  const { stdout, stderr } = pieces.at(-1) ?? START;
  return { stdout, stderr };
}

/** Encodes a manifest as JSON behind a checksum. */
export function encodeManifest(manifest: Manifest): Buffer {
  const json = Buffer.from(JSON.stringify(manifest));
  const crc = Buffer.allocUnsafe(CRC_BYTES);
  crc.writeUInt32BE(crc32(json));
  return Buffer.concat([crc, json]);
}

/** Returns undefined if the bytes are missing or damaged. */
export function decodeManifest(bytes: Uint8Array | undefined): Manifest | undefined {
  if (bytes === undefined || bytes.length <= CRC_BYTES) return undefined;
  const stored = Buffer.from(bytes);
  const json = stored.subarray(CRC_BYTES);
  return stored.readUInt32BE(0) === crc32(json) ? (JSON.parse(json.toString()) as Manifest) : undefined;
}
