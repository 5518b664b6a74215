import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/**
 * A script that reads a whole LMDB database in a child process, to test whether reading it crashes. The script ignores
 * exceptions and exits with 0: an exception isn't a crash, and the parent will get it too when it reads the database.
 */
const READ_ALL = `
const { open } = require(process.argv[1]);
try {
  const root = open({ path: process.argv[2], mapSize: Number(process.argv[3]), noSubdir: process.argv[4] === 'true', encoding: 'binary', keyEncoding: 'binary' });
  for (const name of [...root.getKeys()].map(String)) {
    const tree = root.openDB({ name: name.replace(/\\0$/, ''), encoding: 'binary', keyEncoding: 'binary' });
    // Limit the number of entries read, because a damaged B-tree can contain a cycle.
    for (const { value } of tree.getRange({ limit: tree.getStats().entryCount })) Buffer.from(value);
  }
} catch {}
process.exit(0);
`;

/**
 * The signals that show that a damaged database file crashed the process that read it. Other signals, such as a service
 * manager's SIGTERM, are no evidence of damage.
 */
const CRASHES: ReadonlySet<NodeJS.Signals | null> = new Set(['SIGBUS', 'SIGSEGV', 'SIGABRT']);

/**
 * The timeout for a test read of a whole database file: a base time plus a time per MiB. It is needed because a damaged
 * file can make LMDB loop forever. It is far longer than even a slow disk needs.
 */
const READ_LIMIT_MS = { least: 30_000, perMib: 3_000 };

/** Reads a whole LMDB database in a child process. Returns false if that child crashes or hangs. */
export function isSafeToRead(database: {
  readonly path: string;
  readonly isFile: boolean;
  readonly mapSizeBytes: number;
}): boolean {
  const { path, isFile, mapSizeBytes } = database;
  const lmdb = createRequire(__filename).resolve('lmdb');
  const bytes = statSync(isFile ? path : join(path, 'data.mdb'), { throwIfNoEntry: false })?.size ?? 0;
  const timeout = Math.ceil(READ_LIMIT_MS.least + (READ_LIMIT_MS.perMib * bytes) / 2 ** 20);
  const args = ['-e', READ_ALL, lmdb, path, String(mapSizeBytes), String(isFile)];
  const { signal, error } = spawnSync(process.execPath, args, { timeout, killSignal: 'SIGKILL' });
  return !CRASHES.has(signal) && (error as NodeJS.ErrnoException | undefined)?.code !== 'ETIMEDOUT';
}

/**
 * Detects a damaged database file that crashes LMDB. Such a file would kill the process at every start, without an
 * error message.
 *
 * A marker file is created when the database is opened, and removed at the first commit or on close. A marker that
 * still exists at startup means that the previous process may have crashed while reading. In that case, a child process
 * test-reads the database first.
 */
export class CrashGuard {
  private readonly mark: string;

  /**
   * `mapSizeBytes` must equal the LMDB map size that the store uses. The child process that test-reads the file then
   * has the same memory mapping, and crashes on the same damage.
   */
  constructor(
    private readonly path: string,
    private readonly mapSizeBytes: number,
  ) {
    this.mark = join(path, 'being-read');
  }

  /**
   * Returns true if the database is safe to open. If the previous process may have crashed on it, a child process reads
   * the database first. Returns false if that child crashes or hangs.
   */
  mayRead(): boolean {
    const { path, mapSizeBytes } = this;
    return !existsSync(this.mark) || isSafeToRead({ path, isFile: false, mapSizeBytes });
  }

  begin(): void {
    writeFileSync(this.mark, '');
  }

  /**
   * Removes the marker file. Call this once the process has used the database without crashing. A marker left behind
   * would make the next process test the database first. Safe to call more than once.
   */
  end(): void {
    rmSync(this.mark, { force: true });
  }
}
