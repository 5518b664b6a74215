import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import {
  contentsOf,
  digestsOf,
  migrate,
  newDirectory,
  removeDirectories,
  unpack,
  VERSION_0_1,
} from './directories.spec-support.js';
import type { MigrationError } from './migration-error.js';

let expected: Awaited<ReturnType<typeof contentsOf>>;

beforeAll(async () => {
  expected = await contentsOf(unpack(VERSION_0_1));
});

afterAll(removeDirectories);

const canTrace = spawnSync('strace', ['-o', '/dev/null', 'true']).status === 0;
if (!canTrace) process.stderr.write('skipped: strace is missing or not allowed, so no conversion is killed\n');

(canTrace ? describe : describe.skip)('a conversion in a traced process', () => {
  const program = join(newDirectory(), 'child.cjs');

  beforeAll(async () => {
    const entryPoints = [join(__dirname, 'child-program.spec-support.ts')];
    await build({ entryPoints, bundle: true, platform: 'node', external: ['lmdb'], outfile: program });
  });

  function migrateTraced(directory: string, options: readonly string[]) {
    const modules = join(require.resolve('lmdb').split('/node_modules/')[0] ?? '', 'node_modules');
    // strace counts the calls of each thread, so all file operations have to run on one.
    const env = { ...process.env, NODE_PATH: modules, UV_THREADPOOL_SIZE: '1' };
    return spawnSync('strace', ['-f', ...options, process.execPath, program, directory], { env });
  }

  test.each(['fsync', 'fdatasync'])(
    'a conversion that is killed at any %s loses nothing, and the next start completes it',
    async (call) => {
      let kills = 0;
      for (; ; kills++) {
        const directory = unpack(VERSION_0_1);
        const kill = ['-e', `trace=${call}`, '-e', `inject=${call}:signal=KILL:when=${kills + 1}`];
        const { status, signal } = migrateTraced(directory, ['-o', '/dev/null', ...kill]);
        if (status === 0) break;
        expect(signal).toBe('SIGKILL');
        expect(await contentsOf(directory)).toEqual(expected);
      }
      expect(kills).toBeGreaterThan(3);
    },
  );

  test('new data and its name are flushed before old data is replaced, and each replacement before the next', () => {
    const directory = unpack(VERSION_0_1);
    const trace = join(newDirectory(), 'trace');
    expect(migrateTraced(directory, ['-y', '-o', trace, '-e', 'trace=/sync|rename|unlink']).status).toBe(0);
    const steps = readFileSync(trace, 'utf8')
      .split('\n')
      .flatMap((line) => {
        const [, call, path] = new RegExp(`(sync|rename|unlink).*?${directory}/([^">]+)`).exec(line) ?? [];
        return call === undefined || /lock(\.mdb)?$/.test(path ?? '') ? [] : [`${call} ${path}`];
      });
    const drafted = steps.slice(0, steps.indexOf('rename log/log/data.mdb.new'));
    expect(drafted).toEqual(
      expect.arrayContaining([
        'sync log/segments.new',
        'sync image/data.mdb.new/image/data.mdb',
        'sync history/blocks.new/data.mdb',
        'sync history/blocks.new',
      ]),
    );
    expect(steps.slice(drafted.length - 2)).toEqual([
      'sync log',
      'sync log/log/data.mdb.new',
      'rename log/log/data.mdb.new',
      'sync log/log',
      'rename image/data.mdb.new/image/data.mdb',
      'sync image',
      'rename history/blocks.new',
      'sync history',
      'unlink history/data.mdb',
      'sync history',
    ]);
  });
});

const mount = (directory: string): boolean =>
  spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=8m', 'tmpfs', directory]).status === 0;
const unmount = (directory: string): void => void spawnSync('umount', ['--lazy', directory]);
const probe = newDirectory();
const canMount = mount(probe);
if (canMount) unmount(probe);
else process.stderr.write('skipped: no right to mount a small tmpfs, so no conversion lacks space\n');

/** Fills the disk of `folder` until it has at least `freeBytes` free, and less than one block more. */
function leaveFree(folder: string, freeBytes: number): void {
  const filler = join(folder, 'filler');
  writeFileSync(filler, '');
  const { bavail, bsize } = statfsSync(folder);
  writeFileSync(filler, Buffer.alloc((bavail - Math.ceil(freeBytes / bsize)) * bsize, 1));
}

(canMount ? test : test.skip).each([
  ['the data directory', 0, ''],
  ['the data directory', 1_000_000, ''],
  ['only the log', 500_000, 'log'],
])(
  'if the disk of %s has %i free bytes, nothing changes, and the bytes that the error names are enough',
  async (_what, freeBytes, name) => {
    const directory = newDirectory();
    const small = join(directory, name);
    mkdirSync(small, { recursive: true });
    expect(mount(small)).toBe(true);
    try {
      unpack(VERSION_0_1, directory);
      leaveFree(small, freeBytes);
      const before = digestsOf(directory);
      const { facts, message } = await migrate(directory).then(
        () => Promise.reject(new Error('the conversion was not refused')),
        (error: unknown) => error as MigrationError,
      );
      if (facts.code !== 'notEnoughRoom') throw new Error(message);
      expect(message).toContain(`needs ${facts.neededBytes} free bytes`);
      expect(facts.directory.startsWith(small)).toBe(true);
      expect(digestsOf(directory)).toEqual(before);

      leaveFree(small, facts.neededBytes);
      expect(await contentsOf(directory)).toEqual({
        ...expected,
        files: [...expected.files, join(name, 'filler')].sort(),
      });
    } finally {
      unmount(small);
    }
  },
);
