import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as turnOfEventLoop } from 'node:timers/promises';
import type { Logger, Timers } from '@synod/base';
import { VirtualClock } from '@synod/testkit';
import { attemptDirectory, dataDirectory, writeJsonFile } from '../../shared/storage/data-directory.js';
import { createOutsideWorkDirectory } from '../../shared/execution/work-directory.js';
import { AttemptFiles } from './attempt-files.js';
import { Pruner } from './pruner.js';

const log: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: (fields) => {
    throw new Error(JSON.stringify(fields));
  },
  child: () => log,
};
const timers: Timers = { after: () => () => undefined, every: () => () => undefined };

describe('pruning attempts', () => {
  let root: string;

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'synod-pruner-'));
  });

  afterEach(() => rmSync(root, { recursive: true }));

  /** Creates the directory of an attempt that ended at `endedAtS`, with `bytes` bytes of output. */
  function attempt(key: string, endedAtS: number | undefined, bytes: number): void {
    const files = attemptDirectory(dataDirectory(root), key);
    mkdirSync(files.work, { recursive: true });
    writeFileSync(join(files.work, 'file'), Buffer.alloc(bytes));
    if (endedAtS === undefined) return;
    writeJsonFile(files.endedFile, {});
    utimesSync(files.endedFile, endedAtS, endedAtS);
  }

  async function left(maxCount: number, maxBytes: number, held: string[] = []): Promise<string[]> {
    const directory = dataDirectory(root);
    const files = new AttemptFiles(directory);
    const pruner = new Pruner(
      { maxCount, maxBytes },
      { timers, log, directory, files, isHeld: (key) => held.includes(key) },
    );
    await pruner.prune();
    return files.keys().sort();
  }

  it.each([
    ['the oldest attempts are deleted if that ends a shortage of disk space', 500_000, ['c.1']],
    ['no attempt is deleted for a shortage that would remain without them', 5_000_000, ['a.1', 'b.1', 'c.1']],
  ])('%s', async (_claim, lacking, expected) => {
    for (const [index, key] of ['a.1', 'b.1', 'c.1'].entries()) attempt(key, index + 1, 1_000_000);
    const directory = dataDirectory(root);
    const files = new AttemptFiles(directory);
    const modules = { timers, log, directory, files, isHeld: () => false, lackingBytes: () => lacking };
    await new Pruner({ maxCount: 10, maxBytes: Infinity }, modules).prune();
    expect(files.keys().sort()).toEqual(expected);
  });

  test('copies of a job’s files go first, oldest first, so that they push out no output', async () => {
    const filesOf = (key: string) => attemptDirectory(dataDirectory(root), key);
    attempt('plain.1', 1, 10_000);
    attempt('inside.1', 2, 100_000);
    attempt('outside.1', 3, 0);
    const outside = createOutsideWorkDirectory(filesOf('outside.1'), root);
    writeFileSync(join(outside, 'file'), Buffer.alloc(100_000));
    attempt('newest.1', 4, 10_000);
    for (const key of ['inside.1', 'outside.1', 'newest.1']) writeFileSync(filesOf(key).preparedFile, '');
    expect(await left(10, 50_000)).toEqual(['inside.1', 'newest.1', 'outside.1', 'plain.1']);
    const directories = [filesOf('plain.1').work, filesOf('inside.1').work, outside, filesOf('newest.1').work];
    expect(directories.map((it) => existsSync(it))).toEqual([true, false, false, true]);
  });

  test('a job that polls keeps only its last 16 checks, which push out no other job’s output', async () => {
    attempt('nightly.1', 1, 0);
    for (let check = 1; check <= 20; check += 1) attempt(`polling.${check}`, 1 + check, 0);
    const directory = dataDirectory(root);
    const files = new AttemptFiles(directory);
    const pruner = new Pruner(
      { maxCount: 18, maxBytes: 2 ** 30 },
      { timers, log, directory, files, isHeld: () => false },
    );
    pruner.checkEnded('polling');
    await pruner.prune();
    const lastChecks = Array.from({ length: 16 }, (_, index) => `polling.${index + 5}`);
    expect(files.keys().sort()).toEqual(['nightly.1', ...lastChecks].sort());
  });

  test('starts early when more has been copied than may be kept', async () => {
    attempt('a.1', 1, 100_000);
    const directory = dataDirectory(root);
    const files = new AttemptFiles(directory);
    const pruner = new Pruner(
      { maxCount: 10, maxBytes: 50_000 },
      { timers, log, directory, files, isHeld: () => false },
    );
    for (const kept of [['a.1'], []]) {
      pruner.filesCopied(30_000);
      await pruner.stop();
      expect(files.keys()).toEqual(kept);
    }
  });

  test('a working directory outside counts, and goes with its attempt', async () => {
    attempt('a.1', 1, 0);
    const work = createOutsideWorkDirectory(attemptDirectory(dataDirectory(root), 'a.1'), root);
    writeFileSync(join(work, 'file'), Buffer.alloc(100_000));
    expect(await left(10, 50_000)).toEqual([]);
    expect(existsSync(work)).toBe(false);
  });

  test('the oldest attempts are removed first when there are too many', async () => {
    attempt('c.1', 30, 0);
    attempt('a.1', 10, 0);
    attempt('b.1', 20, 0);
    expect(await left(2, 1_000_000)).toEqual(['b.1', 'c.1']);
  });

  test.each([
    ['number', 3, 1_000_000],
    ['size', 10, 3_500],
  ])('beyond the limit in %s, the largest queue loses its oldest attempts', async (_limit, maxCount, maxBytes) => {
    for (const [index, queue] of ['cron', 'web', 'web', 'web', 'web'].entries()) {
      attempt(`${queue}.${index}`, index + 1, 1_000);
      writeJsonFile(attemptDirectory(dataDirectory(root), `${queue}.${index}`).startedFile, { queue });
    }
    expect(await left(maxCount, maxBytes)).toEqual(['cron.0', 'web.3', 'web.4']);
  });

  test('attempts are removed by total size, including their working directories', async () => {
    attempt('a.1', 10, 100);
    attempt('b.1', 20, 5_000);
    attempt('c.1', 30, 100);
    expect(await left(10, 2_000)).toEqual(['c.1']);
  });

  test('a directory is whole for as long as it can be found', async () => {
    attempt('a.1', 10, 0);
    const files = attemptDirectory(dataDirectory(root), 'a.1');
    const seen = new Set<string>();
    const pruning = { isDone: false };
    const pruned = left(0, 0).finally(() => (pruning.isDone = true));
    do {
      await turnOfEventLoop();
      if (existsSync(files.endedFile)) seen.add('whole');
      else seen.add(existsSync(files.root) ? 'in part' : 'gone');
    } while (!pruning.isDone);
    expect(await pruned).toEqual([]);
    expect([...seen]).not.toContain('in part');
  });

  test('a directory is measured once, and again only by the periodic run', async () => {
    const directory = dataDirectory(root);
    const files = new AttemptFiles(directory);
    const clock = new VirtualClock();
    const pruner = new Pruner(
      { maxCount: 10, maxBytes: 2_000 },
      { timers: clock, log, directory, files, isHeld: () => false },
    );
    pruner.start();
    attempt('grows.1', 20, 100);
    await pruner.prune();
    attempt('grows.1', 20, 5_000);
    attempt('new.1', 10, 5_000);
    await pruner.prune();
    expect(files.keys()).toEqual(['grows.1']);
    clock.advance(60_000);
    await pruner.stop();
    expect(files.keys()).toEqual([]);
  });

  test('the newest attempts are kept when there are more than fit one batch', async () => {
    for (let second = 1; second <= 100; second += 1) attempt(`j${second}.1`, second, 0);
    expect(await left(2, 1_000_000)).toEqual(['j100.1', 'j99.1']);
  });

  test('an attempt with an empty working directory is removed', async () => {
    attempt('a.1', 10, 0);
    rmSync(join(attemptDirectory(dataDirectory(root), 'a.1').work, 'file'));
    expect(await left(0, 0)).toEqual([]);
  });

  test.each(['a.1/link', 'link.1'])('the symlink %s is removed, and its target stays whole', async (link) => {
    attempt('a.1', 10, 0);
    const target = join(root, 'target');
    mkdirSync(target);
    writeFileSync(join(target, 'file'), '');
    symlinkSync(target, join(dataDirectory(root).attempts, link));
    expect(await left(0, 0)).toEqual([]);
    expect(existsSync(join(target, 'file'))).toBe(true);
  });

  test('a held attempt stays, whatever its age', async () => {
    attempt('a.1', 10, 9_000);
    attempt('running.1', undefined, 9_000);
    expect(await left(0, 0, ['a.1', 'running.1'])).toEqual(['a.1', 'running.1']);
    expect(await left(0, 0, ['running.1'])).toEqual(['running.1']);
    expect(existsSync(attemptDirectory(dataDirectory(root), 'a.1').root)).toBe(false);
  });
});
