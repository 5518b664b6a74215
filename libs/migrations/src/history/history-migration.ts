import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import type { Slot } from '@synod/consensus';
import { decodeJobRecords } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import { flushDirectory, openHistoryStore, renameDurably } from '@synod/storage';
import type { HistoryBlock, HistoryStore } from '@synod/storage';
import { isDamage } from '@synod/storage/internals';
import { readCheckpointSlot } from '../checkpoint/checkpoint-migration.js';
import { copyDiffers } from '../migration-error.js';
import type { Draft, Migration } from '../migration.js';
import { readFinishedRecords } from './finished-records.js';

/** Splits finished jobs into blocks of the history at `slot`, which are numbered from `firstPart`. */
export type ToBlocks = (slot: Slot, jobs: readonly JobRecord[], firstPart: number) => readonly HistoryBlock[];

/** The path of the history of version 0.1 within a data directory. */
export const OLD_HISTORY_FILE = 'history/data.mdb';

/** The history is ordered by log slot. No entry has this slot, so the converted jobs sort before all later ones. */
const CONVERTED_SLOT = 0;
const JOBS_AT_ONCE = 5_000;
const JOBS_PER_LOG_LINE = 100_000;

/** Stands for an old history that can't be read to its end. */
class OldHistoryDamaged extends Error {}

/** Finds the finished jobs that version 0.1 has stored in a data directory. */
export function historyMigrations(
  directory: string,
  toBlocks: ToBlocks,
  logger: Logger | undefined,
): readonly Migration[] {
  const isOld = existsSync(join(directory, OLD_HISTORY_FILE));
  return isOld ? [new HistoryMigration(directory, toBlocks, logger)] : [];
}

class HistoryMigration implements Migration {
  readonly file: string;
  readonly drafts: readonly string[];
  private readonly folder: string;
  private readonly draft: string;
  private readonly blocks: string;

  constructor(
    private readonly directory: string,
    private readonly toBlocks: ToBlocks,
    private readonly logger: Logger | undefined,
  ) {
    this.file = join(directory, OLD_HISTORY_FILE);
    this.folder = join(directory, 'history');
    this.draft = join(this.folder, 'blocks.new');
    this.blocks = join(this.folder, 'blocks');
    // Every version deletes the old file before it uses the blocks. Until then, they may be incomplete or outdated.
    this.drafts = [this.draft, this.blocks];
  }

  async write(): Promise<Draft> {
    const store = openHistoryStore(this.draft);
    try {
      this.verify(store, await this.copyJobs(store));
    } catch (error) {
      if (!(error instanceof OldHistoryDamaged)) throw error;
      return { publish: () => this.setAside(error.cause) };
    } finally {
      await store.close();
    }
    // A new file's name is durable only after its directory is flushed, and LMDB doesn't do that.
    await flushDirectory(this.draft);
    return { publish: () => this.publish() };
  }

  /** Returns how many jobs it has read. */
  private async copyJobs(store: HistoryStore): Promise<number> {
    let blockCount = 0;
    let jobCount = 0;
    for await (const jobs of this.readJobs()) {
      const blocks = this.toBlocks(CONVERTED_SLOT, jobs, blockCount);
      await store.write(blocks, (extent) => extent);
      blockCount += blocks.length;
      jobCount += jobs.length;
      if (jobCount % JOBS_PER_LOG_LINE === 0) this.logger?.info({ jobCount }, 'converting finished jobs');
    }
    const throughSlot = await this.readCompleteSlot();
    await store.write([], () => ({ throughSlot, missing: undefined }));
    return jobCount;
  }

  private async *readJobs(): AsyncGenerator<readonly JobRecord[]> {
    try {
      yield* readFinishedRecords(this.folder, JOBS_AT_ONCE);
    } catch (cause) {
      throw isDamage(cause) ? new OldHistoryDamaged('the old history is damaged', { cause }) : cause;
    }
  }

  /**
   * The slot through which the old history is complete. The replay of the log adds the jobs of later slots. That is the
   * checkpoint's slot, unless a later version has run without the history, which it noted in a file.
   */
  private async readCompleteSlot(): Promise<Slot> {
    return existsSync(join(this.directory, 'history-unwritten.json')) ? 0 : await readCheckpointSlot(this.directory);
  }

  /** Reads every block back, which also checks its checksum. */
  private verify(store: HistoryStore, jobCount: number): void {
    let found = 0;
    for (let part = 0; ; part++) {
      const records = store.records({ slot: CONVERTED_SLOT, part });
      if (records === undefined) break;
      found += decodeJobRecords(records).length;
    }
    if (found !== jobCount) throw copyDiffers(this.file, `it has ${found} jobs instead of ${jobCount}`);
  }

  private async publish(): Promise<void> {
    await renameDurably(this.draft, this.blocks);
    await rm(join(this.folder, 'lock.mdb'), { force: true });
    await rm(this.file);
    await flushDirectory(this.folder);
  }

  /** Leaves the directory without a history, which the coordinator then fetches from the others, or reports as lost. */
  private async setAside(error: unknown): Promise<void> {
    const setAside = `${this.file}.damaged`;
    await rm(this.draft, { recursive: true });
    await renameDurably(this.file, setAside);
    this.logger?.error({ error, setAside }, 'the history of an earlier version is damaged, and was set aside');
  }
}
