import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/** Opens an environment as the store does, reads all that it has, and ends with 0. What LMDB throws is for the caller to find: it is no crash. */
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

/** By these a process ends that follows a damaged pointer. Any other signal, such as that of a service manager, says nothing of the file. */
const CRASHES: ReadonlySet<NodeJS.Signals | null> = new Set(['SIGBUS', 'SIGSEGV', 'SIGABRT']);

/** The same damage may make LMDB loop for ever. This is far more than a slow disk needs to read a whole file. */
const READ_LIMIT_MS = { least: 30_000, perMib: 3_000 };

/**
 * Some flipped bits make LMDB crash the process that reads, by a signal: at each start again, and with no word of the cause. So there is a mark
 * while a file is new to the process. Who finds the mark of a process that ended so lets another one read the file first.
 */
export class CrashGuard {
  private readonly mark: string;

  /** What lies behind the end of the file is mapped or not as in the store. */
  constructor(
    private readonly path: string,
    private readonly mapSizeBytes: number,
  ) {
    this.mark = join(path, 'being-read');
  }

  /** False when reading the environment in `path` crashes a process, or never ends. */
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

  /** The process has read, or written, what it has to. Twice is fine. */
  end(): void {
    rmSync(this.mark, { force: true });
  }
}
