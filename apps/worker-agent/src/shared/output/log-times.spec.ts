import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeTime, readTimes, timesGapMs, timesPath, TIME_RECORD_BYTES } from './log-times.js';
import { segmentPath } from './segments.js';

describe('times of output', () => {
  let folder: string;
  let base: string;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'synod-times-'));
    base = join(folder, 'stdout');
    segment(100, 50, [100, 110, 120, 149]);
    segment(150, 10, [150]);
  });

  afterEach(() => rmSync(folder, { recursive: true }));

  function segment(position: number, bytes: number, times: readonly number[]): void {
    writeFileSync(segmentPath(base, position), 'x'.repeat(bytes));
    const records = times.map((at) => encodeTime({ position: at, timeMs: 1_700_000_000_000 + at }));
    writeFileSync(timesPath(base, position), Buffer.concat(records));
  }

  const positions = (position: number, bytes: number, maxTimes = 1_000) => {
    const { times, endPosition } = readTimes(base, position, bytes, maxTimes);
    expect(times.map((it) => it.timeMs - it.position)).toEqual(times.map(() => 1_700_000_000_000));
    return [times.map((it) => it.position), endPosition];
  };

  test('are those within a piece, and the last one before it', () => {
    expect(positions(100, 50)).toEqual([[100, 110, 120, 149], undefined]);
    expect(positions(115, 10)).toEqual([[110, 120], undefined]);
    expect(positions(120, 1)).toEqual([[120], undefined]);
    expect(positions(149, 1)).toEqual([[149], undefined]);
    expect(positions(155, 5)).toEqual([[150], undefined]);
  });

  test('beyond the requested number cut the range where the next record starts', () => {
    expect(positions(100, 50, 2)).toEqual([[100, 110], 120]);
    expect(positions(120, 30, 2)).toEqual([[120, 149], undefined]);
  });

  test('are empty if none were written, and an incomplete record is ignored', () => {
    expect(positions(7, 10)).toEqual([[], undefined]);
    expect(readTimes(join(folder, 'stderr'), 0, 10, 10)).toEqual({ times: [], endPosition: undefined });
    writeFileSync(timesPath(base, 150), '');
    expect(positions(150, 10)).toEqual([[], undefined]);
    appendFileSync(timesPath(base, 100), encodeTime({ position: 149, timeMs: 1 }).subarray(0, TIME_RECORD_BYTES - 1));
    expect(positions(140, 10)).toEqual([[120, 149], undefined]);
  });

  test('written by a guard of the first release are read, though they lack the order of the streams', () => {
    writeFileSync(segmentPath(base, 160), 'old log');
    const records = Buffer.alloc(2 * 16);
    for (const [index, value] of [160, 1_700_000_000_160, 163, 1_700_000_000_163].entries())
      records.writeBigUInt64LE(BigInt(value), index * 8);
    writeFileSync(`${segmentPath(base, 160)}.times`, records);
    expect(positions(160, 7)).toEqual([[160, 163], undefined]);
    expect(positions(164, 1)).toEqual([[163], undefined]);
    expect(readTimes(base, 160, 1, 10).times[0]?.otherPosition).toBeUndefined();
    expect(readTimes(base, 100, 1, 10).times[0]?.otherPosition).toBe(0);
  });

  test('an index that fills up takes records more rarely, and none beyond its bound', () => {
    expect([0, 200, 600, 800, 990].map((bytes) => timesGapMs(bytes, 1_000))).toEqual([1, 1, 100, 1_000, Infinity]);
  });
});
