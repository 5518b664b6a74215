import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Logger } from '@synod/base';
import type { LogWrite, Slot } from '@synod/consensus';
import { identityOf, newDirectory, textOf } from '../../storage.spec-support.js';
import { DurableLogStore } from '../durable-log-store.js';
import type { LogStore } from '../log-store.js';
import { openLogStore } from '../open-log-store.js';
import type { OpenLogStoreOptions } from '../open-log-store.js';
import { segmentsOf } from '../segment-directory.js';
import { decodeCommit, summaryRecordAt } from './commit-format.js';
import type { Commit } from './commit-format.js';
import { SECTOR_BYTES } from './sectors.js';
import { listSegments, segmentName } from './segment-file.js';
import { SegmentLog } from './segment-log.js';

export function openLog(directory: string, options: Partial<OpenLogStoreOptions> = {}): Promise<LogStore> {
  return openLogStore({ directory, identityIfNew: () => identityOf('c1'), onFatal: () => undefined, ...options });
}

/** Makes one commit for each list of writes, and then stops without the commit that a clean stop adds. */
export async function appendAndCrash(directory: string, commits: readonly (readonly LogWrite[])[]): Promise<void> {
  const stored = await SegmentLog.open(segmentsOf(directory), undefined);
  const log = new DurableLogStore({ directory, onFatal: () => undefined }, stored, { release: () => undefined });
  await log.start();
  for (const writes of commits) {
    await stored.idle();
    await log.append(writes);
  }
  while (log.stats().queuedAppends > 0) await nextTurn();
  await stored.close();
}

/** Returns a new directory whose process crashed just after the last of `commits`. */
export async function crashedLog(commits: readonly (readonly LogWrite[])[], nodeId = 'c1'): Promise<string> {
  const directory = newDirectory();
  await (await openLog(directory, { identityIfNew: () => identityOf(nodeId) })).close();
  await appendAndCrash(directory, commits);
  return directory;
}

/** Replaces the directory `copy` with a copy of `directory`, and returns it. */
export function copyOf(directory: string, copy = newDirectory()): string {
  rmSync(copy, { recursive: true });
  cpSync(directory, copy, { recursive: true });
  return copy;
}

export function segmentPath(directory: string, segment: number): string {
  return join(segmentsOf(directory), segmentName(segment));
}

/** Lists the commits of an undamaged log. */
export async function commitsOf(directory: string): Promise<Commit[]> {
  const commits: Commit[] = [];
  for (const segment of await listSegments(segmentsOf(directory))) {
    const bytes = readFileSync(segmentPath(directory, segment));
    for (let offset = 0; offset < bytes.length;) {
      const record = summaryRecordAt(bytes, offset);
      const commit = record && decodeCommit(record);
      if (commit !== undefined) commits.push(commit);
      offset = commit?.endOffset ?? offset + SECTOR_BYTES;
    }
  }
  return commits;
}

export async function lastCommitOf(directory: string): Promise<Commit> {
  const commit = (await commitsOf(directory)).at(-1);
  if (commit === undefined) throw new Error('the log has no commit');
  return commit;
}

export function editSegment(directory: string, segment: number, edit: (bytes: Buffer) => void): void {
  const bytes = readFileSync(segmentPath(directory, segment));
  edit(bytes);
  writeFileSync(segmentPath(directory, segment), bytes, { flag: 'r+' });
}

export function flipBit(bytes: Buffer, offset: number, bit = 0): void {
  bytes.writeUInt8(bytes.readUInt8(offset) ^ (1 << bit), offset);
}

export interface LogContents {
  readonly promisedRound: number;
  readonly trimmedThroughSlot: Slot;
  readonly lastSlot: Slot;
  readonly peers: ReadonlyMap<string, string>;
  readonly held: ReadonlyMap<Slot, string>;
  readonly unknownSlots: readonly Slot[];
  /** The warnings and errors that opening the log has logged. */
  readonly reports: readonly string[];
}

/** Opens and closes a log in which nothing is marked as chosen, and returns all that it holds. */
export async function contentsOf(directory: string, options: Partial<OpenLogStoreOptions> = {}): Promise<LogContents> {
  const reports: string[] = [];
  const report = (_fields: object, message: string): void => void reports.push(message);
  const ignore = (): void => undefined;
  const logger: Logger = { debug: ignore, info: ignore, warn: report, error: report, child: () => logger };
  const log = await openLog(directory, { logger, ...options });
  const { promised, trimmedThroughSlot, lastSlot, peers, accepted, unknownSlots } = log.recover();
  await log.close();
  const held = new Map(accepted.map((entry) => [entry.slot, textOf(entry)]));
  return { promisedRound: promised.round, trimmedThroughSlot, lastSlot, peers, held, unknownSlots, reports };
}
