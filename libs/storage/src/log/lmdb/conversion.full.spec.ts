import { spawnSync } from 'node:child_process';
import { statfsSync, writeFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildChild, canTrace, CHILD_ENV } from '../../child-process.spec-support.js';
import { accept, ballotOf, newDirectory, removeDirectories } from '../../storage.spec-support.js';
import { hasLogSegments } from '../segment-directory.js';
import { contentsOf, copyOf, openLog } from '../segments/segments.spec-support.js';
import { allowLogConversion } from './conversion.js';

afterAll(removeDirectories);

/** Writes a log of about 600 KiB in LMDB, and allows its conversion. */
async function writeSubject(directory: string): Promise<void> {
  const log = await openLog(directory, { prefersLmdb: true });
  const entries = Array.from({ length: 30 }, (_, index) => accept(index + 1, String(index).repeat(10_000)));
  await log.append([{ kind: 'promised', ballot: ballotOf(4) }, ...entries]);
  await log.close();
  allowLogConversion(directory);
}

const traced = canTrace() ? test : test.skip;

traced.each(['pwrite64', 'fsync'])(
  'a conversion that is killed at any %s loses nothing, and the next start completes it',
  async (call) => {
    const program = buildChild(newDirectory());
    const subject = newDirectory();
    await writeSubject(subject);
    const expected = await contentsOf(copyOf(subject), { prefersLmdb: true });
    const formats = new Set<boolean>();
    for (let count = 1; ; count++) {
      const directory = copyOf(subject);
      const kill = ['-e', `trace=${call}`, '-e', `inject=${call}:signal=KILL:when=${String(count)}`];
      const command = ['-f', '-o', '/dev/null', ...kill, process.execPath, program, 'openAndClose', directory];
      // strace counts the calls of each thread, so all file operations have to run on one.
      const { status, signal } = spawnSync('strace', command, { env: { ...CHILD_ENV, UV_THREADPOOL_SIZE: '1' } });
      if (status === 0) break;
      expect(signal).toBe('SIGKILL');
      formats.add(hasLogSegments(directory));
      expect(await contentsOf(directory)).toEqual(expected);
      expect(hasLogSegments(directory)).toBe(true);
    }
    expect(formats).toEqual(new Set([false, true]));
  },
  600_000,
);

const small = newDirectory();
const mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'tmpfs', small]).status === 0;
if (!mounted) process.stderr.write('skipped: no right to mount a small tmpfs, so no conversion lacks space\n');

(mounted ? test : test.skip)('without room for a second copy, the log stays in LMDB until there is', async () => {
  try {
    await writeSubject(small);
    const expected = await contentsOf(small, { prefersLmdb: true });
    const { bavail, bsize } = statfsSync(small);
    writeFileSync(join(small, 'filler'), Buffer.alloc(bavail * bsize - 300_000, 1));
    expect(await contentsOf(small)).toEqual({ ...expected, reports: [expect.stringContaining('stays in LMDB')] });
    expect(hasLogSegments(small)).toBe(false);
    rmSync(join(small, 'filler'));
    expect(await contentsOf(small)).toEqual(expected);
    expect(hasLogSegments(small)).toBe(true);
  } finally {
    spawnSync('umount', [small]);
  }
});
