import { assert } from '@synod/base';
import { NO_QUEUE_SETTINGS } from '../../records/queues/queue.js';
import type { QueueBlock, QueueRecord, QueueSettings, RateLimit } from '../../records/queues/queue.js';
import type { QueueRetention } from '../../records/queues/retention.js';
import { compareText } from '../../../collections/compare.js';
import type { JobEntry } from '../../storage/job-entry.js';
import type { KeyStatus } from './key-groups.js';
import type { ReadyIndex } from './ready-index.js';
import type { KeyLane, QueueUsage, SharingView } from './sharing.js';
import type { ReadyClass } from './ready-view.js';
import { QueueEntry } from './queue-entry.js';
import type { QueueRow, QueueSetup, TimedPause } from './queue-setup.js';
import type { SetupTable } from './setup-table.js';

/** All queues that have settings or jobs, or are in a named limit. Jobs that have moved to the history don't count. */
export class QueueTable implements SharingView {
  /** False until a queue gets a limit on its finished jobs. It spares the end of each job a look at the settings. */
  limitsKeptJobs = false;
  /** The queues that have `keepSucceededMs` or `keepFailedMs`. Each change of these settings replaces the map. */
  retentions: ReadonlyMap<string, QueueRetention> = new Map();
  /** The number of queues that have settings. */
  setupCount = 0;
  private readonly byName = new Map<string, QueueEntry>();
  private weightedQueues = 0;
  /** The number of queues that are fair or cap priorities. */
  private reorderingQueues = 0;
  private cappedQueues = 0;
  private lastServed = 0;

  constructor(
    private readonly ready: ReadyIndex,
    private readonly setups: SetupTable,
  ) {}

  /** Whether any queue has the setting `maxUnfinished`. */
  get hasCaps(): boolean {
    return this.cappedQueues > 0;
  }

  get isWeighted(): boolean {
    return this.weightedQueues > 0;
  }

  get isInUse(): boolean {
    return this.isWeighted || this.reorderingQueues > 0;
  }

  usage(queue: string): QueueUsage {
    const entry = this.find(queue);
    assert(entry !== undefined, 'J11 a queue with jobs is known', () => queue);
    return entry;
  }

  lanes({ queue, classKey }: Pick<ReadyClass, 'queue' | 'classKey'>): IterableIterator<KeyLane> {
    return this.find(queue)?.turns?.lanes(classKey) ?? [].values();
  }

  find(queue: string): QueueEntry | undefined {
    return this.byName.get(queue);
  }

  /** Returns the job's queue, creating the entry if necessary. */
  of(job: JobEntry): QueueEntry {
    return this.ensure(job.terms.queue);
  }

  /** Whether a ready job can't be assigned, because other jobs use up a limit for its `limitKey`. */
  isParked(job: JobEntry): boolean {
    return this.find(job.terms.queue)?.keys?.isParked(job) ?? false;
  }

  /** See `KeyGroups.statusOf`. The answer is not reliable while the queue is re-indexed. */
  keyStatus(queue: string, key: string): KeyStatus {
    return this.find(queue)?.keys?.statusOf(key) ?? 'open';
  }

  ensure(queue: string): QueueEntry {
    let entry = this.byName.get(queue);
    if (entry === undefined) {
      // A new queue counts as just served. Otherwise a queue that keeps running empty would win every tie.
      entry = new QueueEntry(queue, this.ready, this.nextServed());
      this.byName.set(queue, entry);
    }
    return entry;
  }

  /** Removes the queue if it has no jobs, no settings and no named limit. */
  dropIfEmpty(entry: QueueEntry): void {
    if (entry.isEmpty) this.byName.delete(entry.queue);
  }

  /** Replaces a queue's settings. The caller must then call `reindexIfNeeded`. */
  set(entry: QueueEntry, settings: QueueSettings, timeMs: number): void {
    const setup = this.setUp(entry);
    const before = setup.settings;
    this.setups.set(setup, settings, timeMs);
    this.applySettings(entry, before, timeMs);
  }

  pause(entry: QueueEntry, paused: boolean, reason: string): void {
    this.setups.pause(this.setUp(entry), paused, reason);
  }

  /** Sets or ends a timed pause. A queue that had nothing but this pause no longer counts as having settings. */
  setTimedPause(entry: QueueEntry, timedPause: TimedPause | undefined, timeMs: number): void {
    const setup = this.setUp(entry);
    if (timedPause === undefined && setup.revision === 0) this.reset(entry, timeMs);
    else this.setups.setTimedPause(setup, timedPause, timeMs);
  }

  /** Removes the queue's settings and pause state. The caller must then call `reindexIfNeeded`. */
  reset(entry: QueueEntry, timeMs: number): void {
    const { setup } = entry;
    assert(setup !== undefined, 'there is something to reset', () => entry.queue);
    entry.setup = undefined;
    this.applySettings(entry, setup.settings, timeMs);
    this.setupCount -= 1;
    this.setups.remove(setup);
    this.dropIfEmpty(entry);
  }

  /** Charges an assignment: the job's queue and key lose their turns, and each rate that applies loses a token. */
  charge(job: JobEntry, timeMs: number): void {
    const entry = this.of(job);
    const { limitKey } = job.terms;
    entry.lastServed = this.nextServed();
    entry.turns?.served(job);
    if (entry.setup !== undefined) this.setups.charge(entry, limitKey, timeMs);
    for (const limit of entry.limits) this.setups.charge(limit, limitKey, timeMs);
  }

  /** Moves the job's queue to the end of the Celery workers' rotation. */
  endTurn(job: JobEntry): void {
    this.of(job).lastTurn = this.nextServed();
  }

  room(queue: string, timeMs: number): number {
    return this.byName.get(queue)?.room(timeMs).room ?? Infinity;
  }

  block(queue: string, timeMs: number): QueueBlock | undefined {
    return this.byName.get(queue)?.room(timeMs).block;
  }

  /**
   * Restores a queue's settings from a checkpoint. Returns undefined if that queue was already restored. The caller
   * must later rebuild the queue's indexes, which applies the settings to its jobs.
   */
  restore(row: QueueRow): QueueSetup | undefined {
    const entry = this.ensure(row.queue);
    if (entry.setup !== undefined) return undefined;
    entry.setup = this.setups.restore(row);
    if (entry.limitsKeys) entry.rates = this.setups.createKeyRates(entry.setup);
    this.countSharing(row.settings, 1);
    this.setRetention(row.queue, row.settings);
    this.setupCount += 1;
    return entry.setup;
  }

  entries(): IterableIterator<QueueEntry> {
    return this.byName.values();
  }

  /** Returns the settings of all queues that have any, in no particular order. */
  setupRecords(): QueueSetup[] {
    const setups: QueueSetup[] = [];
    for (const { setup } of this.byName.values()) if (setup !== undefined) setups.push(setup);
    return setups;
  }

  /** Returns all queues, sorted by name. */
  records(timeMs: number): readonly QueueRecord[] {
    const entries = [...this.byName.values()].sort((left, right) => compareText(left.queue, right.queue));
    return entries.map((entry) => entry.toRecord(timeMs));
  }

  /** Updates the counters and token buckets that depend on the queue's settings, which have just replaced `before`. */
  private applySettings(entry: QueueEntry, before: QueueSettings, timeMs: number): void {
    const after = entry.setup?.settings ?? NO_QUEUE_SETTINGS;
    this.countSharing(before, -1);
    this.countSharing(after, 1);
    this.setRetention(entry.queue, after);
    this.updateKeyRates(entry, before.ratePerKey, timeMs);
  }

  private setRetention(queue: string, settings: QueueSettings): void {
    const { keepSucceededMs, keepFailedMs, keepSucceededJobs, keepFailedJobs } = settings;
    this.limitsKeptJobs ||= (keepSucceededJobs ?? keepFailedJobs) !== undefined;
    const known = this.retentions.get(queue);
    if (known?.keepSucceededMs === keepSucceededMs && known?.keepFailedMs === keepFailedMs) return;
    const retentions = new Map(this.retentions);
    if (keepSucceededMs === undefined && keepFailedMs === undefined) retentions.delete(queue);
    else retentions.set(queue, { keepSucceededMs, keepFailedMs });
    this.retentions = retentions;
  }

  private updateKeyRates(entry: QueueEntry, formerRate: RateLimit | undefined, timeMs: number): void {
    const { setup, rates } = entry;
    if (setup === undefined || !entry.limitsKeys) {
      rates?.clear();
      entry.rates = undefined;
    } else if (rates === undefined) {
      entry.rates = this.setups.createKeyRates(setup);
    } else {
      rates.changeRatePerKey(formerRate, timeMs);
    }
  }

  private countSharing({ weight, fair, maxPriority, maxUnfinished }: QueueSettings, change: 1 | -1): void {
    if (weight !== undefined) this.weightedQueues += change;
    if (maxUnfinished !== undefined) this.cappedQueues += change;
    if (fair || maxPriority !== undefined) this.reorderingQueues += change;
  }

  private nextServed(): number {
    this.lastServed += 1;
    return this.lastServed;
  }

  private setUp(entry: QueueEntry): QueueSetup {
    if (entry.setup === undefined) {
      entry.setup = this.setups.create(entry.queue);
      this.setupCount += 1;
    }
    return entry.setup;
  }
}
