import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { listSegments, segmentPath } from './segments.js';
import { errnoOf } from '../platform/platform.js';

/** A record of when output arrived. It covers the stream's bytes from `position` up to the next record's position. */
export interface LogTime {
  readonly position: number;
  /** When the bytes arrived, in Unix milliseconds. */
  readonly timeMs: number;
  /**
   * How many bytes of the attempt's other output stream had arrived at `timeMs`, if known. This is used to merge stdout
   * and stderr in their original order.
   */
  readonly otherPosition?: number | undefined;
}

/**
 * The size in bytes of one record in an index file such as `stdout.<position>.arrivals`. Each file of job output has
 * such an index, which says when its bytes arrived.
 *
 * A chunk of output gets a record if it arrived in a new millisecond, or if the job switched between stdout and stderr.
 * Records are little endian, and are written before the output that they describe. An incomplete last record is
 * ignored.
 */
export const TIME_RECORD_BYTES = 24;

/**
 * The size in bytes of one record in the older index format (`stdout.<position>.times`). These records are smaller than
 * current ones, because they have no `otherPosition` field.
 */
const RELEASED_RECORD_BYTES = 16;

export function timesPath(base: string, position: number): string {
  return `${segmentPath(base, position)}.arrivals`;
}

export function encodeTime({ position, timeMs, otherPosition = 0 }: LogTime): Buffer {
  const record = Buffer.allocUnsafe(TIME_RECORD_BYTES);
  for (const [index, value] of [position, timeMs, otherPosition].entries())
    record.writeBigUInt64LE(BigInt(value), index * 8);
  return record;
}

/** An open index file and the size of its records. */
interface Index {
  readonly fd: number;
  readonly recordBytes: number;
}

function openIndex(base: string, segment: number): Index | undefined {
  const formats = [
    [timesPath(base, segment), TIME_RECORD_BYTES],
    [`${segmentPath(base, segment)}.times`, RELEASED_RECORD_BYTES],
  ] as const;
  for (const [path, recordBytes] of formats) {
    try {
      return { fd: openSync(path, 'r'), recordBytes };
    } catch (error) {
      if (errnoOf(error) !== 'ENOENT') throw error;
    }
  }
  // Log rotation has just deleted this output file and its index.
  return undefined;
}

function readRecords({ fd, recordBytes }: Index, first: number, count: number): LogTime[] {
  const records = Buffer.allocUnsafe(count * recordBytes);
  const read = readSync(fd, records, 0, records.length, first * recordBytes);
  const numberAt = (at: number): number => Number(records.readBigUInt64LE(at));
  return Array.from({ length: Math.floor(read / recordBytes) }, (_, index) => {
    const at = index * recordBytes;
    const otherPosition = recordBytes === TIME_RECORD_BYTES ? numberAt(at + 16) : undefined;
    return { position: numberAt(at), timeMs: numberAt(at + 8), otherPosition };
  });
}

export interface TimesOfPiece {
  /** Sorted by position. The first record may start before the requested range. Empty if no times are known. */
  readonly times: readonly LogTime[];
  /**
   * Set if more than `maxTimes` arrival times were found, so that `times` is incomplete. `times` then covers the output
   * only up to this byte position.
   */
  readonly endPosition: number | undefined;
}

const NOTHING: TimesOfPiece = { times: [], endPosition: undefined };

/**
 * Reads the arrival times, at most `maxTimes`, of the `bytes` bytes of output that start at `position`. Those bytes
 * must all be in one output file (segment).
 */
export function readTimes(base: string, position: number, bytes: number, maxTimes: number): TimesOfPiece {
  const segment = listSegments(base).findLast((it) => it.position <= position);
  if (segment === undefined) return NOTHING;
  const index = openIndex(base, segment.position);
  if (index === undefined) return NOTHING;
  try {
    const count = Math.floor(fstatSync(index.fd).size / index.recordBytes);
    const first = lastAtOrBefore(index, count, position);
    if (first === undefined) return NOTHING;
    const times = readRecords(index, first, Math.min(count - first, maxTimes + 1)).filter(
      (time) => time.position < position + bytes,
    );
    return { times: times.slice(0, maxTimes), endPosition: times[maxTimes]?.position };
  } finally {
    closeSync(index.fd);
  }
}

/** Binary search for the last record that starts at or before `position`. */
function lastAtOrBefore(index: Index, count: number, position: number): number | undefined {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((readRecords(index, middle, 1)[0]?.position ?? Infinity) <= position) low = middle + 1;
    else high = middle;
  }
  return low === 0 ? undefined : low - 1;
}

/**
 * How often to record the arrival time of output, depending on how full the index file is. Until the index reaches the
 * fraction `share` of its size limit, records are at least `gapMs` apart. The gaps grow as the index fills up, so that
 * the index lasts longer.
 */
const COARSER: readonly (readonly [share: number, gapMs: number])[] = [
  [0.25, 1],
  [0.5, 10],
  [0.75, 100],
  [1, 1_000],
];

/**
 * Returns the minimum time between two records in an index of arrival times, given that the index has used `bytes` of
 * its `maxBytes`.
 */
export function timesGapMs(bytes: number, maxBytes: number): number {
  const share = (bytes + TIME_RECORD_BYTES) / maxBytes;
  return COARSER.find(([upTo]) => share <= upTo)?.[1] ?? Infinity;
}
