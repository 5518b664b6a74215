import { appendFileSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openEmbeddedTaskStore } from '@synod/task-store';
import { archiveSettings } from './archive-options.js';
import type { ArchiveSettings } from './archive-options.js';
import { ArchiveBench, chunk, chunks, DAY_MS, MIB, NEVER, outputOf } from './archive.spec-support.js';
import { encodeChunk } from './chunks.js';
import type { Chunks } from './chunks.js';
import { FLUSH_INTERVAL_MS } from './log-archive.js';
import { PIECE_BYTES } from './log-writer.js';
import type { LogPositions } from './manifest.js';
import { openLogArchive } from './open-log-archive.js';
import { SharedLogStore } from './shared-log-store.js';

let bench: ArchiveBench;

function benchWith(settings: Partial<ArchiveSettings> = {}): ArchiveBench {
  bench = new ArchiveBench(settings);
  bench.addJob('j1');
  return bench;
}

afterEach(() => bench.close());

const files = (): string[] => readdirSync(join(bench.directory, 'attempts')).sort();

describe.each(['files', 'a shared store'])('a log archive in %s', (kind) => {
  beforeEach(async () => {
    benchWith();
    if (kind === 'files') return;
    bench.open({ store: new SharedLogStore(await openEmbeddedTaskStore({ directory: bench.directory })) });
  });

  it('returns the chunks in order with their timestamps, and nothing for an unknown log', async () => {
    const written = [chunk(0, 'out'), chunk(0, 'err', 'STDERR'), chunk(3, 'put')];
    expect(await bench.copy('j1', written)).toBe('complete');
    expect(await bench.read('j1')).toMatchObject({ chunks: written, complete: true });
    expect(await bench.read('j2')).toMatchObject({ chunks: [], complete: false });
  });

  it('resumes reading at any position of a log of many pieces', async () => {
    const bytes = 2 * PIECE_BYTES + 1_000;
    await bench.keep('j1', bytes);
    const whole = Buffer.concat(outputOf(bytes).map(({ data }) => data));
    for (const stdout of [0, 1, 65_536, PIECE_BYTES + 7, bytes - 1, bytes]) {
      const rest = await bench.read('j1', { stdout, stderr: 0 });
      expect([rest.complete, rest.stdout.equals(whole.subarray(stdout))]).toEqual([true, true]);
    }
  });

  it('continues an interrupted copy where it ended, and skips what it already has', async () => {
    expect(await bench.copy('j1', [chunk(0, 'begun ')], false)).toBe('partial');
    expect(await bench.read('j1')).toMatchObject({ stdout: Buffer.from('begun '), complete: false });
    const read = jest.fn((_from: LogPositions) => chunks([chunk(3, 'un and done')]));
    await bench.archive.copy({ jobId: 'j1', attempt: 1 }, { read, hasEnded: true }, NEVER);
    expect(read.mock.calls[0]?.[0]).toEqual({ stdout: 6, stderr: 0 });
    expect(await bench.read('j1')).toMatchObject({ stdout: Buffer.from('begun and done'), complete: true });
  });

  it('removes all logs of a job', async () => {
    await bench.keep('j1', 10);
    await bench.keep('j2', 10);
    await bench.archive.removeJobs(['j1', 'unknown']);
    await bench.archive.prune();
    expect([bench.jobIds, (await bench.read('j1')).chunks]).toEqual([['j2'], []]);
  });
});

describe('a log archive', () => {
  it('stores the output of a copy in progress every few seconds, and takes one copy of a log at a time', async () => {
    const { archive, clock } = benchWith();
    let fail = (_error: Error): void => undefined;
    const stored = new Promise((resolve) => archive.onWritten(resolve));
    async function* read(): Chunks {
      yield chunk(0, 'so far');
      clock.advance(FLUSH_INTERVAL_MS);
      return await new Promise<boolean>((_resolve, reject) => (fail = reject));
    }
    const copying = archive.copy({ jobId: 'j1', attempt: 1 }, { read, hasEnded: false }, NEVER);
    await stored;
    expect((await bench.read('j1')).stdout.toString()).toBe('so far');
    expect(await bench.copy('j1', [])).toBe('busy');
    fail(new Error('the host died'));
    await expect(copying).rejects.toThrow('the host died');
  });

  it('keeps the marker of a gap at the end of a stream, for readers that have not passed it', async () => {
    const gap = { ...chunk(MIB, ''), truncated: true };
    await benchWith().copy('j1', [chunk(0, 'out'), gap]);
    expect((await bench.read('j1', { stdout: 3, stderr: 0 })).chunks).toMatchObject([gap]);
    expect((await bench.read('j1', { stdout: MIB, stderr: 0 })).chunks).toEqual([]);
    expect((await bench.read('j1', undefined, true)).stdout.toString()).toBe('out');
    expect(bench.archive.hasWhole({ jobId: 'j1', attempt: 1 })).toBe(false);
  });

  it('keeps the start and the end of a log that exceeds a quarter of the space', async () => {
    const { archive } = benchWith({ maxBytes: MIB });
    const output = outputOf(MIB);
    const read = (_from: LogPositions, endsOnly: boolean) => chunks(endsOnly ? output.slice(-1) : output);
    expect(await archive.copy({ jobId: 'j1', attempt: 1 }, { read, hasEnded: true }, NEVER)).toBe('complete');
    const kept = (await bench.read('j1')).chunks.map(({ data, truncated }) => [data[0], truncated]);
    expect(kept).toEqual([...[0, 1, 2, 3].map((number) => [number, false]), [15, true]]);
  });

  it.each([
    ['size', { maxBytes: 8 * 8_192 }],
    ['number of logs', { maxLogs: 8 }],
  ])('at its limit in %s, removes the oldest logs of the largest queue', async (_limit, settings) => {
    await benchWith(settings).keep('quiet', 100, 'cron');
    for (let job = 10; job < 30; job += 1) await bench.keep(`web${job}`, 100, 'web');
    await bench.archive.prune();
    expect(bench.jobIds).toEqual(['quiet', ...[23, 24, 25, 26, 27, 28, 29].map((job) => `web${job}`)]);
    expect(files()).toHaveLength(16);
  });

  it('keeps kept runs against their own queue in half of the space, where the largest schedule loses first', async () => {
    await benchWith({ maxBytes: 8 * 8_192 }).keep('monthly', 100, 'default', 'monthly');
    for (let run = 1; run <= 5; run += 1) await bench.keep(`hourly${run}`, 100, 'default', 'hourly');
    for (let job = 10; job < 20; job += 1) await bench.keep(`web${job}`, 100);
    await bench.archive.prune();
    expect(bench.jobIds).toEqual(['hourly3', 'hourly4', 'hourly5', 'monthly', 'web16', 'web17', 'web18', 'web19']);
  });

  it('gives its space back when the disk gets short, and takes no more until there is room', async () => {
    benchWith();
    await bench.keep('old', 100);
    await bench.keep('new', 100);
    bench.freeBytes = 1_024 * MIB + 10_000;
    await bench.archive.prune();
    expect([bench.jobIds, bench.archive.isDiskShort]).toEqual([['new'], true]);
    bench.freeBytes = 1_000 * MIB;
    expect([await bench.keep('refused', 100), files()]).toEqual(['refused', []]);
    bench.freeBytes = 2_000 * MIB;
    expect([await bench.keep('later', 100), bench.archive.isDiskShort]).toEqual(['complete', false]);
    expect(bench.component.degradation).toBeUndefined();
  });

  it('leaves inodes free on a disk that has bytes to spare', async () => {
    benchWith().freeInodes = 10_004;
    for (const jobId of ['j1', 'j2', 'j3', 'j4']) await bench.keep(jobId, 100);
    expect(bench.jobIds).toEqual(['j3', 'j4']);
  });

  it('stores nothing of a job that is unknown, or that is deleted during its copy', async () => {
    const { archive } = benchWith();
    expect(await bench.copy('unknown', [chunk(0, 'secret')])).toBe('unknownJob');
    async function* read(): Chunks {
      yield* outputOf(PIECE_BYTES);
      await archive.removeJobs(['j1']);
      yield chunk(PIECE_BYTES, 'more');
      return true;
    }
    expect(await archive.copy({ jobId: 'j1', attempt: 1 }, { read, hasEnded: true }, NEVER)).toBe('refused');
    expect(files()).toEqual([]);
  });

  it('stores nothing of an attempt that is cleared during or before its copy, but stores the next attempt', async () => {
    const { archive } = benchWith();
    async function* read(): Chunks {
      yield* outputOf(PIECE_BYTES);
      await archive.removeCleared(bench.clearOutput('j1'));
      yield chunk(PIECE_BYTES, 'more');
      return true;
    }
    expect(await archive.copy({ jobId: 'j1', attempt: 1 }, { read, hasEnded: true }, NEVER)).toBe('refused');
    await bench.copy('j1', [chunk(0, 'secret')]);
    await bench.copy('j1', [chunk(0, 'later')], true, 2);
    await archive.removeCleared(bench.clearOutput('j1'));
    expect(files()).toEqual(['j1.2.manifest', 'j1.2.output']);
  });

  it('after a crash, continues behind what its manifest lists, and removes files without a manifest', async () => {
    await benchWith().copy('j1', [chunk(0, 'begun ')], false);
    appendFileSync(join(bench.directory, 'attempts', 'j1.1.output'), 'half a write');
    writeFileSync(join(bench.directory, 'attempts', 'j2.1.output'), 'unlisted');
    bench.open();
    await bench.copy('j1', [chunk(6, 'and done')]);
    expect((await bench.read('j1')).stdout.toString()).toBe('begun and done');
    expect(files()).toEqual(['j1.1.manifest', 'j1.1.output']);
  });

  it('removes a damaged log instead of serving it', async () => {
    await benchWith().keep('j1', 100);
    writeFileSync(join(bench.directory, 'attempts', 'j1.1.output'), 'damage', { flag: 'r+' });
    expect(await bench.read('j1')).toMatchObject({ chunks: [], complete: false });
    expect([bench.jobIds, bench.archive.damagedLogs]).toEqual([[], 1]);
  });

  it('serves what version 0.2 has archived, and removes that file when its last log has expired', async () => {
    const { directory, clock } = benchWith();
    const earlier = await openEmbeddedTaskStore({ directory: join(directory, 'logs') });
    for (const jobId of ['j1', 'j2']) {
      await earlier.putRecords([{ jobId, finishedAtMs: clock.wallMs(), bytes: new Uint8Array(0) }]);
      await earlier.putBlob(`${jobId}/log.1.0`, encodeChunk(chunk(0, 'earlier')));
      await earlier.putBlob(`${jobId}/log.1`, Buffer.from('{"complete":true,"ends":[{"stdout":7,"stderr":0}]}'));
    }
    await earlier.close();
    const settings = bench.archive.settings;
    const { old } = await openLogArchive({ directory, clusterId: 'k1', settings, redisUrl: undefined });
    const archive = bench.open({ old });
    await archive.removeJobs(['j2']);
    await archive.prune();
    expect(await bench.read('j1')).toMatchObject({ stdout: Buffer.from('earlier'), complete: true });
    expect((await bench.read('j2')).chunks).toEqual([]);
    clock.advance(8 * DAY_MS);
    await archive.prune();
    expect([existsSync(join(directory, 'logs', 'data.mdb')), (await bench.read('j1')).chunks]).toEqual([false, []]);
  });

  it('is on by default, copies everything if it is given a size, and is off with a size of 0', () => {
    benchWith();
    expect(archiveSettings({})).toMatchObject({ maxBytes: 2_048 * MIB, copiesAll: false, isAgeExplicit: false });
    expect(archiveSettings({ keepLogsMib: 1, keepLogsFor: 1 })).toMatchObject({ copiesAll: true, isAgeExplicit: true });
    expect(archiveSettings({ keepLogsMib: 0 })).toBeUndefined();
  });
});
