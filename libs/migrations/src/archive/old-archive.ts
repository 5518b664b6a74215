import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { diskHealth } from '@synod/storage';
import { openEmbeddedTaskStore } from '@synod/task-store';
import type { PruneOptions, TaskStore } from '@synod/task-store';
import { checkOldLmdbFile } from '../lmdb-check.js';

interface Positions {
  readonly stdout: number;
  readonly stderr: number;
}

interface OldManifest {
  readonly complete: boolean;
  /** The positions at the end of each piece. */
  readonly ends: readonly Positions[];
  /** The positions just past the last stored bytes. Version 0.1 didn't write this field. */
  readonly lastBytes?: Positions | undefined;
}

/** The output of one attempt. Its pieces have the same format as in today's archive. */
interface OldLog extends Required<OldManifest> {
  /** Resolves to undefined if the piece is gone. */
  readonly piece: (index: number) => Promise<Buffer | undefined>;
}

/** The database file of an archive in the data directory. */
interface ArchiveFile {
  readonly isDiskLow: () => Promise<boolean>;
  readonly remove: () => Promise<void>;
}

/**
 * The archive that versions 0.1 and 0.2 wrote. It has a record for each job, and blobs for each attempt's manifest and
 * pieces. It is read in place and only shrinks, so an upgrade needs no room for a conversion.
 */
export class OldArchive {
  private isClosed = false;

  constructor(
    private readonly store: TaskStore,
    private readonly file?: ArchiveFile,
  ) {}

  async find(jobId: string, attempt: number): Promise<OldLog | undefined> {
    const name = `${jobId}/log.${attempt}`;
    const manifest = await this.blob(name);
    if (manifest === undefined) return undefined;
    const { complete, ends, lastBytes = ends.at(-1) } = JSON.parse(manifest.toString()) as OldManifest;
    return { complete, ends, lastBytes, piece: (index) => this.blob(`${name}.${index}`) };
  }

  async remove(jobIds: readonly string[]): Promise<void> {
    if (!this.isClosed) await this.store.deleteRecords(jobIds);
  }

  /** Removes the oldest logs. A database file never shrinks, so it is removed as a whole once it is empty. */
  async prune(limits: PruneOptions): Promise<void> {
    if (this.isClosed) return;
    await this.store.prune(limits);
    if (this.file !== undefined && (await this.store.stats()).records === 0) await this.discard(this.file);
  }

  /** Removes the database file if the disk has so little room that the coordinator can't lead. */
  async giveWay(): Promise<void> {
    if (!this.isClosed && this.file !== undefined && (await this.file.isDiskLow())) await this.discard(this.file);
  }

  close(): Promise<void> {
    this.isClosed = true;
    return this.store.close();
  }

  private async discard(file: ArchiveFile): Promise<void> {
    await this.close();
    await file.remove();
  }

  private async blob(name: string): Promise<Buffer | undefined> {
    const bytes = this.isClosed ? undefined : await this.store.getBlob(name);
    return bytes && Buffer.from(bytes);
  }
}

/** Opens the old archive in the folder `logs` of a data directory, if there is one. */
export async function openOldArchive(directory: string): Promise<OldArchive | undefined> {
  if (!existsSync(join(directory, 'data.mdb'))) return undefined;
  checkOldLmdbFile(directory);
  return new OldArchive(await openEmbeddedTaskStore({ directory }), {
    isDiskLow: async () => !(await diskHealth(directory)).happy,
    remove: async () => {
      for (const name of ['lock.mdb', 'data.mdb']) await rm(join(directory, name), { force: true });
    },
  });
}
