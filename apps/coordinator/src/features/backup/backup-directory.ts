import { open, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { TypedError } from '@synod/base';
import type { Clock, Logger } from '@synod/base';
import { restrictDirectory } from '@synod/config';
import { renameDurably, whileRoomLasts } from '@synod/storage';
import { beginsAsBackup, BACKUP_START_BYTES } from './backup-file.js';
import { timeInName } from './backup-store.js';
import { isFromFuture } from './backup-store.js';
import type { BackupStore, StoredBackup } from './backup-store.js';

export interface BackupDirectoryOptions {
  readonly path: string;
  readonly clusterId: string;
  /**
   * This coordinator's id. It is part of the names of temporary files, because several coordinators may share the
   * backup directory.
   */
  readonly coordinatorId: string;
  readonly keep: number;
  readonly keepForMs: number | undefined;
}

export class BackupDirectoryError extends TypedError<{
  readonly code: 'backupNotWritten';
  readonly errno: string;
}> {}

/** The size of one message when a backup is streamed to another member. */
const READ_CHUNK_BYTES = 256 * 1024;

export interface BackupDirectoryModules {
  readonly clock: Pick<Clock, 'wallMs'>;
  /** The clock that decides which backups are too old. */
  readonly agingClock: Pick<Clock, 'wallMs'>;
  readonly logger: Logger;
}

/**
 * Stores backups as files in a directory. Each backup is written under a temporary name, and is renamed once it is
 * complete and flushed. The directory may hold other files too, so this class deletes only this cluster's backups,
 * which it recognizes by file name and header.
 */
export class BackupDirectory implements BackupStore {
  constructor(
    private readonly options: BackupDirectoryOptions,
    private readonly modules: BackupDirectoryModules,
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
        for await (const chunk of whileRoomLasts(this.options.path, chunks, 'retained')) {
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
      // Backups that are past their limits must not wait for a new one, which may need their space.
      if (code === 'ENOSPC' || code === 'EDQUOT') await this.deleteOld();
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

  /** Lists this cluster's complete backups, newest first. Those with a date in the future neither count nor go. */
  private async backups(): Promise<StoredBackup[]> {
    const { path, clusterId } = this.options;
    const found: StoredBackup[] = [];
    for (const name of (await readdir(path)).sort().reverse()) {
      const madeAtMs = timeInName(clusterId, name);
      const sizeBytes = madeAtMs === undefined ? undefined : await sizeOfBackup(join(path, name));
      if (madeAtMs !== undefined && sizeBytes !== undefined) found.push({ name, madeAtMs, sizeBytes, durationMs: 0 });
    }
    const nowMs = this.modules.clock.wallMs();
    return found.filter((backup) => !isFromFuture(backup, nowMs));
  }

  /** Deletes backups beyond the count and age limits. The newest backup is always kept, whatever its age. */
  private async deleteOld(): Promise<void> {
    const { path, keep, keepForMs = Infinity } = this.options;
    const { agingClock, logger } = this.modules;
    try {
      const beforeMs = agingClock.wallMs() - keepForMs;
      const [, ...others] = await this.backups();
      const old = others.filter(({ madeAtMs }, index) => index + 1 >= keep || madeAtMs < beforeMs);
      for (const { name } of old) await rm(join(path, name), { force: true });
    } catch (error) {
      logger.warn({ error, path }, 'old backups could not be deleted: the next backup tries again');
    }
  }

  /**
   * Makes the backup directory accessible only to its owner. Skips a directory that also holds unrelated files, such as
   * /var/backups, because other users may need those. The backup files themselves always have mode 0600.
   */
  private async restrictPermissions(): Promise<void> {
    const { path } = this.options;
    if (!(await readdir(path)).every((name) => /\.backup(\..+\.part)?$/.test(name))) return;
    const problem = restrictDirectory(path);
    if (problem !== undefined)
      this.modules.logger.warn({ problem }, 'the backup directory is accessible to other users');
  }

  /** Removes temporary files that this coordinator left behind when it was killed. */
  private async removeUnfinished(): Promise<void> {
    const { path, clusterId } = this.options;
    for (const name of await readdir(path)) {
      const finalName = name.endsWith(this.unfinishedSuffix) ? name.slice(0, -this.unfinishedSuffix.length) : '';
      if (timeInName(clusterId, finalName) !== undefined) await rm(join(path, name), { force: true });
    }
  }
}

/** Returns the size of a backup file, or undefined if the file doesn't start with a backup's header. */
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
