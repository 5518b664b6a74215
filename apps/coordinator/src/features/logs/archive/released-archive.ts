import type { PruneOptions, TaskStore } from '@synod/task-store';
import { readChunks } from './chunks.js';
import type { Chunks } from './chunks.js';
import type { LogId, LogPositions } from './manifest.js';

interface ReleasedManifest {
  readonly complete: boolean;
  readonly ends: readonly LogPositions[];
  /** Version 0.1 didn't write this field. */
  readonly lastBytes?: LogPositions;
}

/** The database file of an archive in the data directory. */
export interface ArchiveFile {
  readonly isDiskLow: () => Promise<boolean>;
  readonly remove: () => Promise<void>;
}

/**
 * The archive that versions 0.1 and 0.2 wrote. It has a record for each job, and blobs for each attempt's manifest and
 * pieces. It is read in place and only shrinks, so an upgrade needs no room for a conversion.
 */
export class ReleasedArchive {
  private isClosed = false;

  constructor(
    private readonly store: TaskStore,
    private readonly file?: ArchiveFile,
  ) {}

  async *read({ jobId, attempt }: LogId, from: LogPositions, endsOnly: boolean): Chunks {
    const name = `${jobId}/log.${attempt}`;
    const manifest = await this.blob(name);
    if (manifest === undefined) return false;
    const { complete, ends, lastBytes = ends.at(-1) } = JSON.parse(manifest.toString()) as ReleasedManifest;
    const piece = (index: number) => this.blob(`${name}.${index}`);
    return yield* readChunks({ complete, ends, lastBytes, piece }, from, endsOnly);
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
