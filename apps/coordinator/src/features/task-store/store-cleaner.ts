import { createHash } from 'node:crypto';
import type { Clock, Timers } from '@synod/base';
import { decodeJobJson } from '@synod/contracts';
import type { JobId, JobRecord, JobsView } from '@synod/jobs';
import { TaskStoreError } from '@synod/task-store';
import type { FedTaskStore, RecordNote } from '@synod/task-store';
import { READ_BATCH_BYTES } from '../../kernel/history/read-sizes.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { RecordLifetimes } from './record-lifetimes.js';
import { needsNote, notesOf, retentionEndMs } from './record-notes.js';

export interface StoreCleanerModules {
  readonly store: Pick<
    FedTaskStore,
    'deleteRecords' | 'putNotes' | 'dueRecords' | 'listRecords' | 'getBlob' | 'putBlob' | 'deleteBlob'
  >;
  readonly view: Pick<JobsView, 'deletions' | 'retentions' | 'job'>;
  readonly isDeleted: (job: JobRecord) => boolean;
  readonly lifetimes: () => RecordLifetimes;
  readonly clock: Clock;
  /** The clock that decides which records are too old. */
  readonly agingClock: Pick<Clock, 'wallMs'>;
  readonly timers: Timers;
}

/** A pass over all records, which gives them the due times of the settings with this fingerprint. */
interface Scan {
  readonly fingerprint: string;
  /** The records from `beforeJobId` on are done. */
  position: { readonly beforeJobId?: JobId } | 'done';
}

/** The blob that says for which settings of the queues all due times in the store were computed, if for any. */
const SETTINGS_BLOB = 'retention';
const BATCH = { limit: 500, maxBytes: READ_BATCH_BYTES };
const CHECK_INTERVAL_MS = 1_000;
/** The pause between two batches, which leaves the leader and the store time for other work. */
const BATCH_PAUSE_MS = 20;
/** A job whose retention ends sooner than this is not copied. It could otherwise fall due before its record is written. */
const SHORTEST_STAY_MS = 10_000;

/**
 * Removes deleted jobs from the task store, and those whose queue's retention has ended. The store knows each record's
 * parent and due time. When the queues' settings change, all records are read once, to give them new due times.
 * Removal needs no free memory in the store, so a shorter retention makes room in a full one.
 */
export class StoreCleaner implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly loops: readonly LeaderLoop[];
  private deletedThroughOrder = 0;
  /** The settings for which the due times are right, or are being computed. Undefined until the store has been asked. */
  private retentions: JobsView['retentions'] | undefined;
  private scan: Scan | undefined;

  constructor(private readonly modules: StoreCleanerModules) {
    this.loops = [new LeaderLoop(() => this.clean(), modules)];
  }

  onLeadershipGained(): void {
    this.deletedThroughOrder = 0;
    this.retentions = undefined;
  }

  /** Returns those of the jobs that belong in the store, after noting there when to delete them. */
  async admit(jobs: readonly JobRecord[]): Promise<readonly JobRecord[]> {
    const { store, view, isDeleted, clock } = this.modules;
    await this.noticeSettings();
    const lifetimes = this.modules.lifetimes();
    const notes = jobs
      .filter((job) => needsNote(job, view, lifetimes) && !isDeleted(job))
      .flatMap((job) => notesOf(job, view, lifetimes));
    if (notes.length > 0) await store.putNotes(notes);
    const soonMs = clock.wallMs() + SHORTEST_STAY_MS;
    const stays = (job: JobRecord): boolean => (retentionEndMs(job, view) ?? Infinity) > soonMs;
    // The store may have a retried job's earlier outcome, which nothing would replace.
    const outdated = jobs.filter((job) => job.retriedAtMs !== undefined && !stays(job));
    await store.deleteRecords(outdated.map(({ jobId }) => jobId));
    return jobs.filter((job) => !isDeleted(job) && stays(job));
  }

  private async clean(): Promise<number> {
    let hasMore = false;
    try {
      if (await this.removeDeleted()) hasMore = true;
      if (await this.removeDue()) hasMore = true;
      await this.noticeSettings();
      if (await this.continueScan()) hasMore = true;
    } catch (error) {
      // The feed reports that the store is unreachable or full.
      if (!(error instanceof TaskStoreError)) throw error;
    }
    return hasMore ? BATCH_PAUSE_MS : CHECK_INTERVAL_MS;
  }

  /** Like the methods below, this does one batch and returns true if more may follow. */
  private async removeDeleted(): Promise<boolean> {
    const { store, view } = this.modules;
    const deletions = view.deletions.after(this.deletedThroughOrder, BATCH.limit);
    const newest = deletions.at(-1);
    if (newest === undefined) return false;
    await store.deleteRecords(deletions.flatMap(({ jobs }) => jobs.map(({ jobId }) => jobId)));
    this.deletedThroughOrder = newest.order;
    return true;
  }

  /** A due time only says when to look at a record. It may stem from other settings, so the record itself decides. */
  private async removeDue(): Promise<boolean> {
    const { store, view, agingClock } = this.modules;
    const nowMs = agingClock.wallMs();
    const due = await store.dueRecords(nowMs, BATCH);
    const expiredIds: JobId[] = [];
    const newNotes: RecordNote[] = [];
    for (const { jobId, bytes } of due) {
      // A job in the state may have been retried. It gets a new note when it is copied again, at the latest as it leaves.
      const notes = view.job(jobId) === undefined ? this.notesOfRecord(bytes) : [{ jobId }];
      if (notes.every(({ dueAtMs = Infinity }) => dueAtMs <= nowMs)) expiredIds.push(jobId);
      else newNotes.push(...notes);
    }
    await store.deleteRecords(expiredIds);
    await store.putNotes(newNotes);
    const dueBytes = due.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0);
    return due.length === BATCH.limit || dueBytes >= BATCH.maxBytes;
  }

  /** Starts a scan if the due times in the store were not computed for the current settings. */
  private async noticeSettings(): Promise<void> {
    const { store, view } = this.modules;
    const { retentions } = view;
    if (retentions === this.retentions) return;
    const fingerprint = fingerprintOf(retentions, this.modules.lifetimes());
    const stored = await store.getBlob(SETTINGS_BLOB);
    const isCurrent = Buffer.from(stored ?? []).toString() === fingerprint;
    if (!isCurrent && stored !== undefined) await store.deleteBlob(SETTINGS_BLOB);
    this.retentions = retentions;
    this.scan = isCurrent || retentions.size === 0 ? undefined : { fingerprint, position: {} };
  }

  private async continueScan(): Promise<boolean> {
    const { store, view } = this.modules;
    const { scan } = this;
    if (scan === undefined || view.retentions !== this.retentions) return false;
    if (scan.position === 'done') {
      // A full store refuses this write, which is then tried again after each round of deletions.
      await store.putBlob(SETTINGS_BLOB, Buffer.from(scan.fingerprint));
      if (this.scan === scan) this.scan = undefined;
      return false;
    }
    const listed = await store.listRecords({ ...scan.position, ...BATCH });
    await store.putNotes(listed.flatMap(({ bytes }) => this.notesOfRecord(bytes)));
    const oldest = listed.at(-1);
    scan.position = oldest === undefined ? 'done' : { beforeJobId: oldest.jobId };
    return true;
  }

  /** Computes a stored record's parent and due time under the current settings. Empty if the record is gone. */
  private notesOfRecord(bytes: Uint8Array | undefined): readonly RecordNote[] {
    return bytes === undefined ? [] : notesOf(decodeJobJson(bytes), this.modules.view, this.modules.lifetimes());
  }
}

function fingerprintOf(retentions: JobsView['retentions'], { longestMs }: RecordLifetimes): string {
  const settings = [...retentions].map(([queue, it]) => JSON.stringify([queue, it.keepSucceededMs, it.keepFailedMs]));
  return createHash('sha256')
    .update([longestMs, ...settings.sort()].join())
    .digest('hex');
}
