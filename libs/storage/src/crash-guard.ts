import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/**
 * A script that opens an LMDB environment, reads all of it, and exits with 0. It ignores exceptions: they aren't
 * crashes, and the store will hit them itself.
 */
const READ_ALL = `
const { open } = require(process.argv[1]);
try {
  const root = open({ path: process.argv[2], mapSize: Number(process.argv[3]), noSubdir: false, encoding: 'binary', keyEncoding: 'binary' });
  for (const name of [...root.getKeys()].map(String)) {
    const tree = root.openDB({ name: name.replace(/\\0$/, ''), encoding: 'binary', keyEncoding: 'binary' });
    // A damaged tree may lead round in a circle.
    for (const { value } of tree.getRange({ limit: tree.getStats().entryCount })) Buffer.from(value);
  }
} catch {}
process.exit(0);
`;

/**
 * The signals that kill a process that follows a damaged pointer. Others, such as a service manager's, say nothing
 * about the file.
 */
const CRASHES: ReadonlySet<NodeJS.Signals | null> = new Set(['SIGBUS', 'SIGSEGV', 'SIGABRT']);

/** Damage can also make LMDB loop forever. This timeout is far more than a slow disk needs to read the whole file. */
const READ_LIMIT_MS = { least: 30_000, perMib: 3_000 };

/**
 * Detects a file that crashes LMDB. Some bit flips kill the reading process with a signal, at every start and without
 * an error message. To notice that, a marker file is created on opening and removed at the store's first commit or
 * close. If a process finds a leftover marker, it lets a child process try reading the file first.
 */
export class CrashGuard {
  private readonly mark: string;

  /** `mapSizeBytes` must match the store's, so that the child maps the same range beyond the end of the file. */
  constructor(
    private readonly path: string,
    private readonly mapSizeBytes: number,
  ) {
    this.mark = join(path, 'being-read');
  }

  /** Returns false if reading the environment in `path` crashes or hangs a child process. */
  mayRead(): boolean {
    if (!existsSync(this.mark)) return true;
    const lmdb = createRequire(__filename).resolve('lmdb');
    const bytes = statSync(join(this.path, 'data.mdb'), { throwIfNoEntry: false })?.size ?? 0;
    const timeout = Math.ceil(READ_LIMIT_MS.least + (READ_LIMIT_MS.perMib * bytes) / 2 ** 20);
    const args = ['-e', READ_ALL, lmdb, this.path, String(this.mapSizeBytes)];
    const { signal, error } = spawnSync(process.execPath, args, { timeout, killSignal: 'SIGKILL' });
    return !CRASHES.has(signal) && (error as NodeJS.ErrnoException | undefined)?.code !== 'ETIMEDOUT';
  }

  begin(): void {
    writeFileSync(this.mark, '');
  }

  /** Removes the marker, once the process has used the file without crashing. Safe to call more than once. */
  end(): void {
    rmSync(this.mark, { force: true });
  }
}
