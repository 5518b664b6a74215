import { appendFileSync, mkdirSync, renameSync, rmdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { PassThrough } from 'node:stream';
import { silentLogger, systemClock, systemTimers } from '@synod/observability';
import type { WireTailLogs } from '@synod/wire';
import { FileLogReading } from '../../agent/output/log-reading.js';
import { keepOutput } from './output-file.js';
import { SegmentWriter } from '../../shared/output/segment-writer.js';
import { attemptDirectory, attemptKey, dataDirectory } from '../../shared/storage/data-directory.js';
import { encodeTime, timesPath } from '../../shared/output/log-times.js';
import { cleanUp, eventually, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { listSegments, segmentPath, streamEnd } from '../../shared/output/segments.js';

type Name = 'stdout' | 'stderr';

afterEach(cleanUp);

/** A test fixture for an attempt's output files. It writes them and reads them back with the real production code. */
class TestOutput {
  /** Fires all pending timers. */
  passTime = (): void => undefined;
  readonly directory = dataDirectory(temporaryFolder());
  readonly root = attemptDirectory(this.directory, attemptKey('j', 1)).root;
  readonly stdout = `${this.root}/stdout`;
  readonly sources = { stdout: new PassThrough(), stderr: new PassThrough() };
  readonly files;
  isActive = true;
  /** The fake monotonic time. */
  uptimeMs = 0;

  constructor(streamBytes = 1 << 20) {
    mkdirSync(this.root, { recursive: true });
    const limits = { streamBytes, segmentBytes: streamBytes / 8 };
    const clock = { ...systemClock, monotonicMs: () => this.uptimeMs };
    const modules = { clock, timers: systemTimers, log: silentLogger };
    this.files = keepOutput(this.sources, this.root, limits, modules);
  }

  async write(name: Name, data: string | Buffer): Promise<void> {
    this.sources[name].write(data);
    await new Promise((resolve) => setImmediate(resolve));
  }

  async end(): Promise<void> {
    for (const source of Object.values(this.sources)) source.end();
    await Promise.all(this.files.map((file) => file.closed));
    this.isActive = false;
  }

  reading(request: Partial<WireTailLogs> = {}): FileLogReading {
    const all = {
      tailId: 't',
      jobId: 'j',
      attempt: 1,
      follow: true,
      lossless: false,
      endsOnly: false,
      forArchive: false,
    };
    const { directory } = this;
    const timers = {
      ...systemTimers,
      after: (_delayMs: number, callback: () => void) => {
        this.passTime = callback;
        return () => undefined;
      },
    };
    return new FileLogReading(
      { ...all, stdoutPosition: '0', stderrPosition: '0', ...request },
      { directory, timers, isActive: () => this.isActive },
    );
  }
}

/** Reads all available chunks, each prefixed with the name of its stream. */
function partsOf(reading: FileLogReading, maxBytes = 64 * 1024): string[] {
  const parts: string[] = [];
  for (let part = reading.next(maxBytes); part !== undefined; part = reading.next(maxBytes)) {
    parts.push(`${part.stream === 'LOG_STREAM_STDOUT' ? 'out' : 'err'} ${String(part.data)}`);
  }
  return parts;
}

describe('the output of an attempt is read in the order in which it arrived', () => {
  const lines = Array.from({ length: 300 }, (_, at) => `${at % 3 === 0 ? 'err' : 'out'} ${at}\n`);

  async function write(output: TestOutput): Promise<void> {
    for (const line of lines) await output.write(line.startsWith('err') ? 'stderr' : 'stdout', line.slice(4));
  }

  test('many small chunks, both while they arrive and after the attempt has ended', async () => {
    const output = new TestOutput();
    const live = output.reading();
    const came: string[] = [];
    for (const line of lines) {
      await output.write(line.startsWith('err') ? 'stderr' : 'stdout', line.slice(4));
      came.push(...partsOf(live));
    }
    await output.end();
    came.push(...partsOf(live));
    for (const text of [came, partsOf(output.reading()), partsOf(output.reading({ follow: false }), 7)]) {
      // Compare only the joined text, because reading may merge consecutive chunks of one stream or split long ones.
      const turns = text.flatMap((part) => part.slice(4).split('')).join('');
      expect(turns).toBe(lines.map((line) => line.slice(4)).join(''));
    }
  });

  test('from any position, across segments, with arbitrary bytes and no final newline', async () => {
    const output = new TestOutput(8 * 512);
    await write(output);
    await output.write('stderr', Buffer.from([0, 255, 10, 0]));
    await output.write('stdout', 'end');
    await output.end();
    const whole = partsOf(output.reading());
    expect(whole.slice(-2)).toEqual([`err ${String(Buffer.from([0, 255, 10, 0]))}`, 'out end']);
    const [stdout, stderr] = (['out', 'err'] as const).map((name) =>
      lines.slice(0, 150).reduce((sum, line) => sum + (line.startsWith(name) ? line.length - 4 : 0), 0),
    );
    const rest = partsOf(output.reading({ stdoutPosition: String(stdout), stderrPosition: String(stderr) }));
    expect(rest.map((part) => part.slice(4)).join('')).toBe(
      `${lines
        .slice(150)
        .map((line) => line.slice(4))
        .join('')}${String(Buffer.from([0, 255, 10, 0]))}end`,
    );
  });

  test('a chunk waits for earlier bytes that are still being written, but only briefly', () => {
    const output = new TestOutput();
    const write = (name: Name, text: string, otherPosition: number): void => {
      const base = `${output.root}/${name}`;
      writeFileSync(timesPath(base, 0), encodeTime({ position: 0, timeMs: 1, otherPosition }));
      writeFileSync(segmentPath(base, 0), text);
    };
    write('stderr', 'second', 5);
    const reading = output.reading();
    expect(partsOf(reading)).toEqual([]);
    write('stdout', 'first', 0);
    expect(partsOf(reading)).toEqual(['out first', 'err second']);
    rmSync(segmentPath(`${output.root}/stdout`, 0));
    const other = output.reading();
    expect(partsOf(other)).toEqual([]);
    output.passTime();
    expect(partsOf(other)).toEqual(['err second']);
    output.isActive = false;
    expect(partsOf(output.reading())).toEqual(['err second']);
  });

  test('logs of the first release open, in the order of their milliseconds', () => {
    const output = new TestOutput();
    const write = (name: Name, parts: readonly (readonly [text: string, timeMs: number])[]): void => {
      const base = `${output.root}/${name}`;
      let position = 0;
      for (const [text, timeMs] of parts) {
        appendFileSync(segmentPath(base, 0), text);
        appendFileSync(`${segmentPath(base, 0)}.times`, encodeTime({ position, timeMs }).subarray(0, 16));
        position += text.length;
      }
    };
    write('stdout', [
      ['a', 10],
      ['c', 30],
      ['d', 40],
    ]);
    write('stderr', [
      ['b', 20],
      ['e', 50],
    ]);
    output.isActive = false;
    expect(partsOf(output.reading())).toEqual(['out a', 'err b', 'out cd', 'err e']);
  });

  test('files removed during reading are an error, not the end of the output', async () => {
    const output = new TestOutput();
    await output.write('stdout', 'all of it');
    await output.end();
    const reading = output.reading();
    expect(String(reading.next(3)?.data)).toBe('all');
    renameSync(output.root, `${dirname(output.root)}/removed`);
    expect(() => partsOf(reading)).toThrow('gone');
    expect(() => partsOf(output.reading({ stdoutPosition: '3' }))).toThrow('gone');
    expect(output.reading().next(3)).toBeUndefined();
  });

  test('a reader may skip bytes that are not printed yet, even before the attempt has a directory', async () => {
    const output = new TestOutput();
    const reading = output.reading({ stdoutPosition: '4' });
    rmdirSync(output.root);
    expect(partsOf(reading)).toEqual([]);
    mkdirSync(output.root);
    expect(partsOf(reading)).toEqual([]);
    await output.write('stdout', '0123456789');
    await output.end();
    expect(partsOf(reading)).toEqual(['out 456789']);
  });

  test('a reader may skip bytes that were never printed, and gets the other stream', async () => {
    const output = new TestOutput();
    await output.write('stderr', 'only this');
    await output.end();
    expect(partsOf(output.reading({ stdoutPosition: '4' }))).toEqual(['err only this']);
  });
});

describe('output above the size limit', () => {
  const KEPT_BYTES = 64 * 1024;
  const WRITTEN = Buffer.from(Array.from({ length: 500_000 }, (_, at) => `line ${at}\n`).join(''));

  /** Writes all of `WRITTEN` to stdout in 64 KiB chunks. */
  function write(output: TestOutput): void {
    for (let at = 0; at < WRITTEN.length; at += 65_536) output.sources.stdout.write(WRITTEN.subarray(at, at + 65_536));
  }

  const bytesOf = (reading: FileLogReading): Buffer => {
    const parts: Buffer[] = [];
    for (let part = reading.next(65_536); part !== undefined; part = reading.next(65_536)) {
      expect(part.truncated).toBe(false);
      parts.push(part.data as Buffer);
    }
    return Buffer.concat(parts);
  };

  test('waits for a lossless reader, which may connect shortly after the attempt starts', async () => {
    const output = new TestOutput(KEPT_BYTES);
    write(output);
    await eventually('the writer has to wait', () => output.sources.stdout.isPaused());
    const reading = output.reading({ lossless: true });
    const read = [bytesOf(reading)];
    output.uptimeMs = 5_000;
    await eventually('all of it was read', () => {
      read.push(bytesOf(reading));
      return Buffer.concat(read).length === WRITTEN.length;
    });
    expect(Buffer.concat(read).equals(WRITTEN)).toBe(true);
    reading.close();
    await output.end();
  });

  test('is dropped if there is no lossless reader, and a finishing attempt waits for no reader', async () => {
    const output = new TestOutput(KEPT_BYTES);
    output.uptimeMs = 5_000;
    write(output);
    await output.end();
    const late = output.reading();
    expect(late.next(4_096)).toMatchObject({ truncated: true });
    const held = new TestOutput(KEPT_BYTES);
    const reading = held.reading({ lossless: true });
    reading.next(4_096);
    write(held);
    held.uptimeMs = 5_000;
    await eventually('the writer has to wait', () => held.sources.stdout.isPaused());
    for (const file of held.files) file.finish();
    await held.end();
    reading.close();
  });
});

describe('output that cannot be written to disk', () => {
  /** How many bytes of output are kept in these tests. With this limit, each output file (segment) holds 8 bytes. */
  const KEPT_BYTES = 64;

  /**
   * Simulates lost output: writes `text` to stdout, and makes the write fail with a full disk. `position` must be where
   * the next output file starts.
   */
  async function lose(output: TestOutput, position: number, text: string): Promise<void> {
    symlinkSync('/dev/full', segmentPath(output.stdout, position));
    await output.write('stdout', text);
    await eventually('it is lost', () => segmentsOf(output).at(-1) === position + text.length);
  }

  async function keep(output: TestOutput, position: number, text: string): Promise<void> {
    await output.write('stdout', text);
    await eventually('it is written', () => streamEnd(output.stdout) === position + text.length);
  }

  const segmentsOf = (output: TestOutput): number[] => listSegments(output.stdout).map(({ position }) => position);

  function placedParts(reading: FileLogReading): string[] {
    const parts: string[] = [];
    for (let part = reading.next(100); part !== undefined; part = reading.next(100)) {
      parts.push(`${part.truncated === true ? 'gap, ' : ''}${String(part.position)}:${String(part.data)}`);
    }
    return parts;
  }

  test('leaves a gap that readers see; later output is kept at its correct position', async () => {
    const output = new TestOutput(KEPT_BYTES);
    const live = output.reading();
    await keep(output, 0, '01234567');
    await lose(output, 8, 'lost');
    expect(placedParts(live)).toEqual(['0:01234567']);
    await keep(output, 12, 'more');
    expect(placedParts(live)).toEqual(['gap, 12:more']);
    await output.end();
    expect(placedParts(live)).toEqual([]);
    expect(placedParts(output.reading({ stdoutPosition: '9' }))).toEqual(['gap, 12:more']);
    expect(segmentsOf(output)).toEqual([0, 12]);
    const [stdout, stderr] = output.files.map(({ loss }) => loss);
    expect(stdout?.cause).toMatch(/ENOSPC: no space left on device$/);
    expect([String(stdout?.tail), stderr]).toEqual(['01234567lostmore', undefined]);
  });

  test('at the end is an empty chunk once the attempt has ended; a reader of the tail gets the last bytes kept', async () => {
    const output = new TestOutput(KEPT_BYTES);
    const live = output.reading();
    await keep(output, 0, '01234567');
    await lose(output, 8, 'x'.repeat(1_000_000));
    expect(placedParts(live)).toEqual(['0:01234567']);
    await output.end();
    expect(placedParts(live)).toEqual(['gap, 1000008:']);
    expect(placedParts(output.reading({ stdoutPosition: '1000008' }))).toEqual([]);
    expect(placedParts(output.reading({ endsOnly: true }))).toEqual(['0:01234567']);
    expect(output.files[0]?.loss?.tail).toEqual(Buffer.alloc(4_096, 'x'));
  });

  test('is marked on close if no file could be created earlier', async () => {
    const output = new TestOutput(KEPT_BYTES);
    const inTheWay = [0, 4].map((position) => timesPath(output.stdout, position));
    for (const path of inTheWay) mkdirSync(path);
    await output.write('stdout', 'lost');
    await eventually('it is lost', () => output.files[0]?.loss);
    expect(segmentsOf(output)).toEqual([]);
    for (const path of inTheWay) rmdirSync(path);
    await output.end();
    expect(placedParts(output.reading())).toEqual(['gap, 4:']);
  });

  test('repeatedly creates many short segments, which count against the limit by their size', async () => {
    const writer = new SegmentWriter(`${temporaryFolder()}/stdout`, 1_024);
    const arrived = [{ data: Buffer.alloc(64), atMs: 1, otherPosition: 0 }];
    for (let round = 0; round < 16; round += 1) {
      await writer.append(arrived, () => Promise.resolve());
      await expect(writer.append(arrived, () => Promise.reject(new Error('no room')))).rejects.toThrow('no room');
    }
    await writer.close();
    expect([listSegments(writer.base).length, writer.filledSegments]).toEqual([17, 1]);
  });
});
