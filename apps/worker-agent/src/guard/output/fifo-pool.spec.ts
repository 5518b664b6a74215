import { closeSync, constants, fchmodSync, fchownSync, fstatSync, openSync, readFileSync, writeSync } from 'node:fs';
import { jsonLogger } from '../../shared/platform/platform.js';
import { cleanUp, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { FifoPool } from './fifo-pool.js';
import { MAX_REUSABLE_FIFOS, type PipeEnds } from './reusable-fifos.js';

let pool: FifoPool;

beforeEach(() => {
  pool = new FifoPool(temporaryFolder(), { log: jsonLogger(() => undefined) });
});

afterEach(() => pool.dispose());

afterAll(cleanUp);

async function take(): Promise<PipeEnds & { readonly inode: number }> {
  const ends = await pool.take();
  if (ends === undefined) throw new Error('this host has no mkfifo');
  return { ...ends, inode: fstatSync(ends.readFd).ino };
}

function close(ends: PipeEnds, wasReadToEnd = true): void {
  closeSync(ends.writeFd);
  closeSync(ends.readFd);
  ends.release(wasReadToEnd);
}

async function nextInode(): Promise<number> {
  const next = await take();
  close(next);
  return next.inode;
}

describe("a finished command's pipe", () => {
  test('is reused without a name, and carries only the new output', async () => {
    const first = await take();
    writeSync(first.writeFd, 'old');
    close(first);
    const second = await take();
    expect(second.inode).toBe(first.inode);
    expect(fstatSync(second.readFd).nlink).toBe(0);
    writeSync(second.writeFd, 'new');
    closeSync(second.writeFd);
    expect(readFileSync(second.readFd, 'utf8')).toBe('new');
    closeSync(second.readFd);
    second.release(true);
  });

  test('is not reused if a daemon may still write to it', async () => {
    const first = await take();
    close(first, false);
    expect(await nextInode()).not.toBe(first.inode);
  });

  test('is not reused if a daemon still reads from it', async () => {
    const first = await take();
    const daemon = openSync(`/proc/self/fd/${first.writeFd}`, constants.O_RDONLY);
    close(first);
    expect(await nextInode()).not.toBe(first.inode);
    closeSync(daemon);
  });

  test('is not reused if the command opened it to other users', async () => {
    const first = await take();
    fchmodSync(first.writeFd, 0o666);
    close(first);
    expect(await nextInode()).not.toBe(first.inode);
  });

  (process.getuid?.() === 0 ? test : test.skip)('is not reused if it belongs to another user', async () => {
    const first = await take();
    fchownSync(first.writeFd, 65_534, 65_534);
    close(first);
    expect(await nextInode()).not.toBe(first.inode);
  });
});

test('the number of pipes kept for reuse is limited', async () => {
  const pipes = [];
  while (pipes.length <= MAX_REUSABLE_FIFOS) pipes.push(await take());
  for (const ends of pipes) close(ends);
  const again = [];
  while (again.length <= MAX_REUSABLE_FIFOS) again.push(await take());
  const known = new Set(pipes.map(({ inode }) => inode));
  expect(again.filter(({ inode }) => known.has(inode))).toHaveLength(MAX_REUSABLE_FIFOS);
  for (const ends of again) close(ends);
});
