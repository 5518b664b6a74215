import { open, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { TypedError } from '@synod/base';
import type { Clock, Logger } from '@synod/base';
import { restrictDirectory } from '@synod/config';
import { renameDurably } from '@synod/storage';
import { beginsAsBackup, BACKUP_START_BYTES } from './backup-file.js';
import { timeInName } from './backup-store.js';
import type { BackupStore, StoredBackup } from './backup-store.js';

export interface BackupDirectoryOptions {
  readonly path: string;
  readonly clusterId: string;
  /** Who writes here: others may, too, where members share the directory. */
  readonly coordinatorId: string;
  readonly keep: number;
  readonly keepForMs: number | undefined;
}

export class BackupDirectoryError extends TypedError<{
  readonly code: 'backupNotWritten';
  readonly errno: string;
}> {}

/** What one message between members holds. */
const READ_CHUNK_BYTES = 256 * 1024;

/**
 * Backups as files. One is written under another name, which says who writes it, and gets its own when it is whole and flushed. Nothing is ever
 * deleted but backups of this cluster, which are known by their names and by how they begin.
 */
export class BackupDirectory implements BackupStore {
  constructor(
    private readonly options: BackupDirectoryOptions,
    private readonly modules: { readonly clock: Clock; readonly logger: Logger },
  ) {}

  async newest(): Promise<StoredBackup | undefined> {
    return (await this.backups())[0];
  }

  async store(name: string, chunks: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<number> {
    const unfinished = join(this.options.path, `${name}${this.unfinishedSuffix}`);
    let size = 0;
    try {
      await this.removeUnfinished();
      await this.restrictPermissions();
      const file = await open(unfinished, 'w', 0o600);
      try {
        for await (const chunk of chunks) {
          signal.throwIfAborted();
          await file.appendFile(chunk);
          size += chunk.length;
        }
        signal.throwIfAborted();
        await file.sync();
      } finally {
        await file.close();
      }
      await renameDurably(unfinished, join(this.options.path, name));
    } catch (error) {
      await rm(unfinished, { force: true });
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === undefined || !/^E[A-Z]+$/.test(code)) throw error;
      throw new BackupDirectoryError(
        { code: 'backupNotWritten', errno: code },
        `${this.options.path} can't take the backup (${message}): check that it exists, has free space, and is writable by this coordinator`,
        { cause: error },
      );
    }
    await this.deleteOld();
    return size;
  }

  async needsCopy({ name, sizeBytes }: StoredBackup): Promise<boolean> {
    const size = await stat(join(this.options.path, name)).then(
      (found) => found.size,
      () => undefined,
    );
    return size !== sizeBytes;
  }

  async read(name: string): Promise<AsyncIterable<Uint8Array> | undefined> {
    if (timeInName(this.options.clusterId, name) === undefined) return undefined;
    const file = await open(join(this.options.path, name), 'r').catch(() => undefined);
    return file?.createReadStream({ highWaterMark: READ_CHUNK_BYTES });
  }

  private get unfinishedSuffix(): string {
    return `.${this.options.coordinatorId}.part`;
  }

  /** All of this cluster that are whole, the newest first. */
  private async backups(): Promise<StoredBackup[]> {
    const { path, clusterId } = this.options;
    const found: StoredBackup[] = [];
    for (const name of (await readdir(path)).sort().reverse()) {
      const madeAtMs = timeInName(clusterId, name);
      const sizeBytes = madeAtMs === undefined ? undefined : await sizeOfBackup(join(path, name));
      if (madeAtMs !== undefined && sizeBytes !== undefined) found.push({ name, madeAtMs, sizeBytes, durationMs: 0 });
    }
    return found;
  }

  /** The newest one stays, whatever its age. */
  private async deleteOld(): Promise<void> {
    const { path, keep, keepForMs = Infinity } = this.options;
    const { clock, logger } = this.modules;
    try {
      const [, ...others] = await this.backups();
      const old = others.filter(({ madeAtMs }, index) => index + 1 >= keep || madeAtMs < clock.wallMs() - keepForMs);
      for (const { name } of old) await rm(join(path, name), { force: true });
    } catch (error) {
      logger.warn({ error, path }, 'old backups could not be deleted: the next backup tries again');
    }
  }

  /** Unless other things lie there too, as in /var/backups, which their owners must reach. Each backup is closed by itself anyway. */
  private async restrictPermissions(): Promise<void> {
    const { path } = this.options;
    if (!(await readdir(path)).every((name) => /\.backup(\..+\.part)?$/.test(name))) return;
    const problem = restrictDirectory(path);
    if (problem !== undefined)
      this.modules.logger.warn({ problem }, 'the backup directory is accessible to other users');
  }

  /** What this coordinator left behind when it was killed. */
  private async removeUnfinished(): Promise<void> {
    const { path, clusterId } = this.options;
    for (const name of await readdir(path)) {
      const finalName = name.endsWith(this.unfinishedSuffix) ? name.slice(0, -this.unfinishedSuffix.length) : '';
      if (timeInName(clusterId, finalName) !== undefined) await rm(join(path, name), { force: true });
    }
  }
}

/** Undefined when the file doesn't begin as a backup: it was damaged, or somebody else made it. */
async function sizeOfBackup(path: string): Promise<number | undefined> {
  try {
    const file = await open(path, 'r');
    try {
      const start = Buffer.alloc(BACKUP_START_BYTES);
      await file.read(start, 0, start.length, 0);
      return beginsAsBackup(start) ? (await file.stat()).size : undefined;
    } finally {
      await file.close();
    }
  } catch {
    return undefined;
  }
}
