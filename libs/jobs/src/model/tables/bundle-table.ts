import { assert } from '@synod/base';
import { KeyedRow, keyedRowKind } from '../rows/keyed-rows.js';
import type { RowTable } from '../rows/rows.js';
import { compareText } from '../../collections/compare.js';
import { DEAD_LETTER_FILES_LEVEL } from '../records/feature-levels.js';
import type { JobSpec } from '../records/jobs/job.js';
import { bundlesOf } from '../records/values/bundles-of-spec.js';
import { archiveChunk, archiveRecord, chargedBytes, chunkBytes, notSpare } from '../records/values/bundle.js';
import type { ArchiveChunk, ArchiveRecord } from '../records/values/bundle.js';

export const ARCHIVE_ROWS = keyedRowKind('f', archiveRecord);
/** Each chunk has a checkpoint record of its own, so that it is written only once. */
export const CHUNK_ROWS = { ...keyedRowKind('g', archiveChunk), rowsPerPage: 1 };

/** The archives of bundles and of incomplete uploads, and how often jobs and schedules use each bundle. */
export class BundleTable {
  /** The bytes that all archives take from the budget. */
  usedBytes = 0;
  /** The part of `usedBytes` that spare bundles take. */
  spareBytes = 0;
  private readonly byArchiveId = new Map<string, KeyedRow<ArchiveRecord>>();
  /** The committed archives, by the hash of their content. */
  private readonly bySha256 = new Map<string, KeyedRow<ArchiveRecord>>();
  /** The chunks of each archive, by its id, in the order of their offsets. */
  private readonly chunks = new Map<string, KeyedRow<ArchiveChunk>[]>();
  /**
   * How often unfinished jobs, staged jobs and schedules name each bundle. Child jobs don't count, because their parent
   * outlives them. The counts are not stored: they are rebuilt when a checkpoint is loaded.
   */
  private readonly uses = new Map<string, number>();
  /** The schedules whose kept runs need each bundle, which may not be stored. Rebuilt like `uses`. */
  private readonly keepers = new Map<string, Set<string>>();
  /** For each bundle, which may not be stored, how often each queue's dead letters name it. Rebuilt like `uses`. */
  private readonly deadLetters = new Map<string, Map<string, number>>();
  /** The earliest time at which an archive expires, or Infinity. Undefined if it has to be computed again. */
  private cachedDueMs: number | undefined = Infinity;

  constructor(
    private readonly archiveRows: RowTable<KeyedRow<ArchiveRecord>>,
    private readonly chunkRows: RowTable<KeyedRow<ArchiveChunk>>,
    private readonly state: { readonly timeMs: number; readonly featureLevel: number },
  ) {}

  /** The number of bundles, without incomplete uploads. */
  get size(): number {
    return this.bySha256.size;
  }

  /** The earliest time at which an archive expires, or Infinity if none does. */
  get nextDueMs(): number {
    this.cachedDueMs ??= this.archives().reduce((first, it) => Math.min(first, this.dueMsOf(it)), Infinity);
    return this.cachedDueMs;
  }

  bundle(sha256: string): ArchiveRecord | undefined {
    return this.bySha256.get(sha256)?.value;
  }

  archive(archiveId: string): ArchiveRecord | undefined {
    return this.byArchiveId.get(archiveId)?.value;
  }

  archives(): readonly ArchiveRecord[] {
    return Array.from(this.byArchiveId.values(), ({ value }) => value);
  }

  chunksOf(archiveId: string): readonly ArchiveChunk[] {
    return (this.chunks.get(archiveId) ?? []).map(({ value }) => value);
  }

  useCounts(): ReadonlyMap<string, number> {
    return this.uses;
  }

  keepersOf(sha256: string): ReadonlySet<string> | undefined {
    return this.keepers.get(sha256);
  }

  /** Returns the queues whose dead letters need the bundle, whether those are in the state or in the history. */
  deadLetterQueuesOf({ sha256, retiredDeadLetter }: ArchiveRecord): readonly string[] {
    if (this.state.featureLevel < DEAD_LETTER_FILES_LEVEL) return [];
    const queues = [...(this.deadLetters.get(sha256)?.keys() ?? [])];
    if (retiredDeadLetter && retiredDeadLetter.untilMs > this.state.timeMs) queues.push(retiredDeadLetter.queue);
    return queues;
  }

  /** The number of bundles that kept runs need. */
  get keptCount(): number {
    return this.keepers.size;
  }

  /** Adds or replaces an archive's record. */
  set(archive: ArchiveRecord): void {
    const row = this.byArchiveId.get(archive.archiveId);
    if (row === undefined) return this.archiveRows.add(this.addArchive(archive));
    this.spareBytes += spareBytesOf(archive) - spareBytesOf(row.value);
    row.value = archive;
    if (archive.committed) this.bySha256.set(archive.sha256, row);
    this.archiveRows.change(row);
    this.cachedDueMs = undefined;
  }

  /** Appends a chunk, and hashes it at once. Otherwise one later log entry would have to hash whole archives. */
  append(chunk: ArchiveChunk): void {
    this.chunkRows.add(this.restoreChunk(chunk));
    this.chunkRows.settle();
  }

  delete({ archiveId, sha256, committed, sizeBytes }: ArchiveRecord): void {
    const row = this.byArchiveId.get(archiveId);
    assert(row !== undefined, 'an archive is deleted once', () => archiveId);
    for (const chunk of this.chunks.get(archiveId) ?? []) this.chunkRows.remove(chunk);
    this.archiveRows.remove(row);
    this.chunks.delete(archiveId);
    this.byArchiveId.delete(archiveId);
    if (committed) this.bySha256.delete(sha256);
    this.usedBytes -= chargedBytes(sizeBytes);
    this.spareBytes -= spareBytesOf(row.value);
    this.cachedDueMs = undefined;
  }

  /** Deletes the abandoned uploads and the unused bundles whose time is over. Those that a retry needs become spare. */
  expire(): void {
    const { timeMs } = this.state;
    if (this.nextDueMs > timeMs) return;
    const expired = this.archives().filter((archive) => this.dueMsOf(archive) <= timeMs);
    expired.sort((left, right) => compareText(left.archiveId, right.archiveId));
    for (const archive of expired) {
      const isNeeded = this.keepers.has(archive.sha256) || this.deadLetterQueuesOf(archive).length > 0;
      if (archive.committed && isNeeded) this.set({ ...archive, spare: true });
      else this.delete(archive);
    }
  }

  /** Keeps the bundles of this spec from expiring, until {@link release} is called with the same bundles. */
  retain(spec: JobSpec): void {
    for (const { sha256 } of bundlesOf(spec)) {
      const uses = this.uses.get(sha256) ?? 0;
      this.uses.set(sha256, uses + 1);
      if (uses > 0) continue;
      this.cachedDueMs = undefined;
      const bundle = this.bundle(sha256);
      if (bundle?.spare) this.set(notSpare(bundle));
    }
  }

  /** Ends one use of the bundles of this spec. A bundle's retention starts again when its last use ends. */
  release(spec: JobSpec): void {
    for (const { sha256 } of bundlesOf(spec)) {
      const uses = this.uses.get(sha256);
      const bundle = this.bundle(sha256);
      assert(uses !== undefined && bundle !== undefined, 'J14 a bundle in use is stored', () => sha256);
      if (uses > 1) {
        this.uses.set(sha256, uses - 1);
      } else {
        this.uses.delete(sha256);
        this.set({ ...bundle, usedAtMs: Math.max(bundle.usedAtMs, this.state.timeMs) });
      }
    }
  }

  /** Notes that kept runs of the schedule need the bundle, until {@link stopKeeping} is called. */
  keep(sha256: string, scheduleId: string): void {
    const keepers = this.keepers.get(sha256);
    if (keepers !== undefined) return void keepers.add(scheduleId);
    this.keepers.set(sha256, new Set([scheduleId]));
    this.cachedDueMs = undefined;
  }

  stopKeeping(sha256: string, scheduleId: string): void {
    const keepers = this.keepers.get(sha256);
    assert(keepers?.delete(scheduleId) === true, 'J14 a bundle is kept for the schedules that name it', () => sha256);
    if (keepers.size > 0) return;
    this.keepers.delete(sha256);
    this.cachedDueMs = undefined;
  }

  /** Counts a dead letter with this spec that enters the state, or with a `change` of -1 one that leaves it. */
  countDeadLetter(spec: JobSpec, change: 1 | -1): void {
    for (const { sha256 } of bundlesOf(spec)) {
      const byQueue = this.deadLetters.get(sha256) ?? new Map<string, number>();
      const count = (byQueue.get(spec.queue) ?? 0) + change;
      if (count > 0) byQueue.set(spec.queue, count);
      else byQueue.delete(spec.queue);
      if (byQueue.size > 0) this.deadLetters.set(sha256, byQueue);
      else this.deadLetters.delete(sha256);
      this.cachedDueMs = undefined;
    }
  }

  /** Notes that a dead letter with this spec has moved to the history, and needs its bundles until `untilMs`. */
  keepForRetiredDeadLetter(spec: JobSpec, untilMs: number): void {
    if (this.state.featureLevel < DEAD_LETTER_FILES_LEVEL) return;
    for (const { sha256 } of bundlesOf(spec)) {
      const bundle = this.bundle(sha256);
      if (bundle === undefined || untilMs <= (bundle.retiredDeadLetter?.untilMs ?? 0)) continue;
      this.set({ ...bundle, retiredDeadLetter: { queue: spec.queue, untilMs } });
    }
  }

  /** Call this after the feature level has risen, because the level decides which bundles expire. */
  levelRaised(): void {
    this.cachedDueMs = undefined;
  }

  /** Restores an archive's record from a checkpoint. Returns undefined if the archive or its bundle already exists. */
  restoreArchive(archive: ArchiveRecord): KeyedRow<ArchiveRecord> | undefined {
    const exists = this.byArchiveId.has(archive.archiveId) || (archive.committed && this.bySha256.has(archive.sha256));
    return exists ? undefined : this.addArchive(archive);
  }

  restoreChunk(chunk: ArchiveChunk): KeyedRow<ArchiveChunk> {
    const row = new KeyedRow(chunk);
    const rows = [...(this.chunks.get(chunk.archiveId) ?? []), row];
    rows.sort((left, right) => left.value.offset - right.value.offset);
    this.chunks.set(chunk.archiveId, rows);
    return row;
  }

  /** Whether every archive has exactly the chunks that it has received, and every bundle in use is stored. */
  isConsistent(): boolean {
    return (
      this.archives().every((archive) => this.hasItsChunks(archive)) &&
      [...this.chunks.keys()].every((archiveId) => this.byArchiveId.has(archiveId)) &&
      [...this.uses.keys()].every((sha256) => this.bySha256.has(sha256))
    );
  }

  private hasItsChunks({ archiveId, receivedBytes, sizeBytes, committed }: ArchiveRecord): boolean {
    let offset = 0;
    for (const chunk of this.chunksOf(archiveId)) {
      if (chunk.offset !== offset) return false;
      offset += chunkBytes(chunk);
    }
    return offset === receivedBytes && (!committed || offset === sizeBytes);
  }

  private addArchive(archive: ArchiveRecord): KeyedRow<ArchiveRecord> {
    const row = new KeyedRow(archive);
    this.byArchiveId.set(archive.archiveId, row);
    if (archive.committed) this.bySha256.set(archive.sha256, row);
    this.usedBytes += chargedBytes(archive.sizeBytes);
    this.spareBytes += spareBytesOf(archive);
    this.cachedDueMs = undefined;
    return row;
  }

  private dueMsOf({ committed, sha256, usedAtMs, retentionMs, spare, retiredDeadLetter }: ArchiveRecord): number {
    if (!spare) return committed && this.uses.has(sha256) ? Infinity : usedAtMs + retentionMs;
    const hasDeadLetters = this.state.featureLevel >= DEAD_LETTER_FILES_LEVEL && this.deadLetters.has(sha256);
    if (hasDeadLetters || this.keepers.has(sha256)) return Infinity;
    return Math.max(usedAtMs + retentionMs, retiredDeadLetter?.untilMs ?? 0);
  }
}

function spareBytesOf({ spare, sizeBytes }: ArchiveRecord): number {
  return spare ? chargedBytes(sizeBytes) : 0;
}
