import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { listSegments, segmentPath } from './segments.js';
import { errnoOf } from '../platform/platform.js';

/** When bytes of a stream arrived: those from `position` to the next one's. */
export interface LogTime {
  readonly position: number;
  /** Unix time. */
  readonly timeMs: number;
  /** How much of the attempt's other stream had arrived before: what tells the order of the two. Undefined: not known. */
  readonly otherPosition?: number | undefined;
}

/**
 * Beside each segment lies `stdout.<position>.arrivals`: a record for each part that arrived at another millisecond or behind a part of the
 * other stream, little endian, written before its bytes. A record at the end that isn't whole is none.
 */
export const TIME_RECORD_BYTES = 24;

/** The first release wrote `stdout.<position>.times`, without the other stream's position. */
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

/** The file of a segment's times, and how long its records are. */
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
  // It has just been rotated away.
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
  /** By rising position; the first may lie before the piece. Empty when nothing is known. */
  readonly times: readonly LogTime[];
  /** Where the piece has to end, as more times than asked for lie behind; undefined: they all are here. */
  readonly endPosition: number | undefined;
}

const NOTHING: TimesOfPiece = { times: [], endPosition: undefined };

/** The times of `bytes` bytes from `position` on, which lie in one segment: at most `maxTimes`. */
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

/** Records rise, so a few looks find it among many. */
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

/** The fuller an index is, in parts of its bound, the longer the least time between two records: coarser at the end rather than none. */
const COARSER: readonly (readonly [share: number, gapMs: number])[] = [
  [0.25, 1],
  [0.5, 10],
  [0.75, 100],
  [1, 1_000],
];

/** How long after the last record another one is taken, where an index of at most `maxBytes` has `bytes`. */
export function timesGapMs(bytes: number, maxBytes: number): number {
  const share = (bytes + TIME_RECORD_BYTES) / maxBytes;
  return COARSER.find(([upTo]) => share <= upTo)?.[1] ?? Infinity;
}
