import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildChild, hasProgram, startChild } from './child-process.spec-support.js';
import { lockDirectory, lockToRead } from './directory-lock.js';
import { newDirectory, removeDirectories } from './storage.spec-support.js';

let program: string;

beforeAll(() => {
  program = buildChild(newDirectory());
});

afterAll(removeDirectories);

function codeAndPidOf(take: () => unknown): unknown {
  try {
    take();
    return 'taken';
  } catch (error) {
    return (error as { facts: unknown }).facts;
  }
}

const NO_SUCH_PROGRAM = 'synod-no-such-program';
/** A stand-in for BusyBox's flock: it takes only the basic options, and exits with 1 on any failure. */
const PLAIN_FLOCK = `#!/bin/sh
for it; do case $it in -[sxun]|[0-9]) ;; *) exit 1;; esac; done
flock "$@" || exit 1
`;

function plainFlock(): string {
  const path = join(newDirectory(), 'flock');
  writeFileSync(path, PLAIN_FLOCK, { mode: 0o755 });
  return path;
}

const programs = [NO_SUCH_PROGRAM, ...(hasProgram('flock') ? ['flock', plainFlock()] : [])];
if (programs.length === 1) process.stderr.write('skipped: no flock program, so the kernel lock is not tried\n');

describe.each(programs)('a directory locked by way of %s', (flockProgram) => {
  test('is refused to a second process, which gets the pid, and is free after kill -9', async () => {
    const directory = newDirectory();
    const holder = startChild(program, ['hold', directory, flockProgram]);
    await holder.untilLine((line) => line === 'held');
    const { pid } = holder.process;
    for (const other of programs) {
      const refused = codeAndPidOf(() => lockDirectory(directory, { flockProgram: other }));
      expect(refused).toEqual({ code: 'directoryLocked', directory, pid });
    }
    holder.process.kill('SIGKILL');
    await holder.ended;
    const lock = lockDirectory(directory, { flockProgram });
    lock.release();
  });

  test('is refused to a reader too, which writes nothing once it is free', async () => {
    const directory = newDirectory();
    lockToRead(directory, { flockProgram }).release();
    expect(readdirSync(directory)).toEqual([]);
    const holder = startChild(program, ['hold', directory, flockProgram]);
    await holder.untilLine((line) => line === 'held');
    const { pid } = holder.process;
    const refused = codeAndPidOf(() => lockToRead(directory, { flockProgram }));
    expect(refused).toEqual({ code: 'directoryLocked', directory, pid });
    holder.process.kill('SIGKILL');
    await holder.ended;
    const left = readFileSync(join(directory, 'lock'), 'utf8');
    const reading = lockToRead(directory, { flockProgram });
    expect(readFileSync(join(directory, 'lock'), 'utf8')).toBe(left);
    reading.release();
    reading.release();
    lockDirectory(directory, { flockProgram }).release();
  });

  test('is refused a second time in one process, and free after release', () => {
    const directory = newDirectory();
    const lock = lockDirectory(directory, { flockProgram });
    expect(codeAndPidOf(() => lockDirectory(directory, { flockProgram }))).toMatchObject({ pid: process.pid });
    lock.release();
    lock.release();
    lockDirectory(directory, { flockProgram }).release();
  });

  test('is not kept by a record whose pid is in use again, nor by one of an earlier boot', () => {
    const directory = newDirectory();
    const record = { pid: process.ppid, startTime: '1', bootId: 'another boot', kernelLock: false };
    for (const stale of [record, { ...record, startTime: '' }]) {
      writeFileSync(join(directory, 'lock'), JSON.stringify(stale));
      lockDirectory(directory, { flockProgram }).release();
    }
  });
});

test('of two processes that start at once on one directory, one gets it', async () => {
  const directory = newDirectory();
  const children = [1, 2, 3].map(() => startChild(program, ['hold', directory, 'flock']));
  if (!hasProgram('flock')) return children.forEach((child) => child.process.kill('SIGKILL'));
  // Each child either reports that it holds the lock or exits. A loser may exit before the winner has reported.
  const reports = await Promise.all(children.map((child) => child.untilLine((line) => line === 'held')));
  const first = reports.indexOf('held');
  expect(reports.filter((report) => report === 'held')).toHaveLength(1);
  const others = children.filter((_, index) => index !== first);
  expect(await Promise.all(others.map((child) => child.ended))).toEqual([1, 1]);
  children[first]?.process.kill('SIGKILL');
});
