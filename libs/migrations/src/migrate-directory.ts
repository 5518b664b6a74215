import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import { lockDirectory } from '@synod/storage';
import { hasLogSegments } from '@synod/storage/internals';
import { checkpointMigrations } from './checkpoint/checkpoint-migration.js';
import { historyMigrations } from './history/history-migration.js';
import type { ToBlocks } from './history/history-migration.js';
import { logMigrations } from './log/log-migration.js';
import type { Draft, Migration } from './migration.js';
import { isAnyDiskFull, requireRoomFor } from './room.js';

export interface MigrateOptions {
  /** Encodes finished jobs for the history, with the groups and search terms that the coordinator gives them. */
  readonly toBlocks: ToBlocks;
  /** If true, the log is left as it is. A recovery from the checkpoint uses this when the log is unreadable. */
  readonly withoutLog?: boolean;
  readonly logger?: Logger;
}

/** The folders that a running coordinator of any version has locked. */
const LOCKED_FOLDERS = ['log', 'image'];

/**
 * Converts what earlier versions have stored in a coordinator's data directory to today's formats. Call it before any
 * store is opened. A directory that is missing or has today's formats is not touched.
 *
 * All new data is written and verified before any of it replaces old data. So the old data is unchanged after a
 * `MigrationError`, after `directoryLocked`, and after the errors with which a damaged log is refused. After a kill at
 * any point, the next start finishes the work.
 */
export async function migrateDirectory(directory: string, options: MigrateOptions): Promise<void> {
  const suspected = findMigrations(directory, options);
  if (suspected.length === 0) return;
  // A full disk has no room even for the lock files that a closer look needs.
  if (await isAnyDiskFull(suspected)) await requireRoomFor(suspected);
  const locks = [];
  try {
    for (const folder of LOCKED_FOLDERS.map((name) => join(directory, name))) {
      if (existsSync(folder)) locks.push(lockDirectory(folder));
    }
    // Another process may have converted the directory before this one had the locks.
    await migrate(findMigrations(directory, options), options.logger);
  } finally {
    for (const lock of locks) lock.release();
  }
}

/**
 * The log comes first: once it is published, versions that can't read the other new files refuse the whole directory.
 * Its segments get their final name only when the log is opened, after all migrations. So beside finished segments,
 * no checkpoint has an old format, and an ordinary start doesn't have to look into one.
 */
function findMigrations(directory: string, { toBlocks, withoutLog, logger }: MigrateOptions): readonly Migration[] {
  const log = join(directory, 'log');
  return [
    ...(withoutLog ? [] : logMigrations(log)),
    ...(hasLogSegments(log) ? [] : checkpointMigrations(directory, logger)),
    ...historyMigrations(directory, toBlocks, logger),
  ];
}

async function migrate(suspected: readonly Migration[], logger: Logger | undefined): Promise<void> {
  await removeDrafts(suspected);
  const due: Migration[] = [];
  for (const migration of suspected) {
    if ((await migration.isDue?.()) ?? true) due.push(migration);
  }
  if (due.length === 0) return;
  await requireRoomFor(due);
  const drafts = await writeDrafts(due, logger);
  for (const draft of drafts) await draft.publish();
  logger?.info({}, 'the data of an earlier version is converted');
}

async function writeDrafts(migrations: readonly Migration[], logger: Logger | undefined): Promise<readonly Draft[]> {
  const drafts: Draft[] = [];
  try {
    for (const migration of migrations) {
      logger?.info({ file: migration.file }, 'converting a file of an earlier version');
      const draft = await migration.write();
      if (draft !== undefined) drafts.push(draft);
    }
    return drafts;
  } catch (error) {
    await removeDrafts(migrations);
    throw error;
  }
}

async function removeDrafts(migrations: readonly Migration[]): Promise<void> {
  for (const path of migrations.flatMap(({ drafts }) => drafts)) await rm(path, { recursive: true, force: true });
}
