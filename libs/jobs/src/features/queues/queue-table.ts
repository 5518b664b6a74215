import { assert } from '@synod/base';
import type { QueueBlock, QueueRecord, QueueSettings } from './queue.js';
import { compareText } from '../../collections/compare.js';
import type { JobEntry } from '../jobs/state/job-entry.js';
import type { ReadyJobs } from './key-groups.js';
import { QueueEntry } from './queue-entry.js';
import { QueueSetup } from './queue-setup.js';
import type { QueueRow } from './queue-setup.js';
import type { RowTable } from '../../checkpoints/rows.js';
import type { TimerIndex } from '../../collections/timer-index.js';

/** All queues that have settings or jobs. Finished jobs that have moved to the on-disk history don't count. */
export class QueueTable {
  private readonly byName = new Map<string, QueueEntry>();
  private setups = 0;

  constructor(
    private readonly ready: ReadyJobs,
    private readonly rows: RowTable<QueueSetup>,
    private readonly timers: TimerIndex,
    private readonly revisionAfter: (revision: number) => number,
  ) {}

  /** The number of queues that have settings. */
  get setupCount(): number {
    return this.setups;
  }

  find(queue: string): QueueEntry | undefined {
    return this.byName.get(queue);
  }

  /** Returns the job's queue, creating the entry if necessary. */
  of(job: JobEntry): QueueEntry {
    return this.ensure(job.terms.queue);
  }

  ensure(queue: string): QueueEntry {
    let entry = this.byName.get(queue);
    if (entry === undefined) this.byName.set(queue, (entry = new QueueEntry(queue, this.ready)));
    return entry;
  }

  /** Removes the queue if it has neither jobs nor settings. */
  dropIfEmpty(entry: QueueEntry): void {
    if (entry.isEmpty) this.byName.delete(entry.queue);
  }

  /**
   * Replaces a queue's settings. `keyed` must return the queue's ready and running jobs that have a `limitKey`. It is
   * called only if `maxRunningPerKey` changes, to apply the new limit to those jobs.
   */
  set(entry: QueueEntry, settings: QueueSettings, timeMs: number, keyed: () => Iterable<JobEntry>): void {
    const setup = this.setUp(entry);
    const { maxRunningPerKey } = setup.settings;
    setup.set(settings, timeMs);
    if (settings.maxRunningPerKey !== maxRunningPerKey) entry.regroup(settings.maxRunningPerKey, keyed());
    this.changed(setup);
  }

  pause(entry: QueueEntry, paused: boolean, reason: string): void {
    const setup = this.setUp(entry);
    setup.paused = paused;
    setup.pauseReason = paused ? reason : '';
    this.changed(setup);
  }

  /** Removes the queue's settings and pause state. */
  reset(entry: QueueEntry, keyed: () => Iterable<JobEntry>): void {
    const { setup } = entry;
    assert(setup !== undefined, 'there is something to reset', () => entry.queue);
    if (entry.keys !== undefined) entry.regroup(0, keyed());
    entry.setup = undefined;
    this.setups -= 1;
    this.timers.set(setup, undefined);
    this.rows.remove(setup);
    this.dropIfEmpty(entry);
  }

  /**
   * Counts a job that is assigned at `timeMs` against the queue's rate limit, by taking one token from the limit's
   * bucket.
   */
  takeToken(entry: QueueEntry, timeMs: number): void {
    const { setup } = entry;
    if (setup?.settings.rate === undefined) return;
    setup.settle(timeMs, 1);
    assert(setup.bucket.units >= 0, 'J11 a rate is never exceeded', () => entry.queue);
    this.timers.set(setup, setup.nextDueMs);
    this.rows.change(setup);
  }

  /** Refills the token bucket of a rate-limited queue when its next token is due, so that its jobs can start again. */
  fireTimer(setup: QueueSetup, timeMs: number): void {
    setup.settle(timeMs, 0);
    this.timers.set(setup, setup.nextDueMs);
    this.rows.change(setup);
  }

  room(queue: string, timeMs: number): number {
    return this.byName.get(queue)?.room(timeMs).room ?? Infinity;
  }

  block(queue: string, timeMs: number): QueueBlock | undefined {
    return this.byName.get(queue)?.room(timeMs).block;
  }

  /**
   * Restores a queue's settings from a checkpoint. Returns undefined if that queue was already restored. The caller
   * must later call `QueueEntry.regroup`, which applies the `maxRunningPerKey` setting to the queue's jobs.
   */
  restore(row: QueueRow): QueueSetup | undefined {
    const entry = this.ensure(row.queue);
    if (entry.setup !== undefined) return undefined;
    entry.setup = QueueSetup.of(row);
    this.setups += 1;
    this.timers.set(entry.setup, entry.setup.nextDueMs);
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

  private setUp(entry: QueueEntry): QueueSetup {
    if (entry.setup === undefined) {
      entry.setup = new QueueSetup(entry.queue);
      this.setups += 1;
      this.rows.add(entry.setup);
    }
    return entry.setup;
  }

  private changed(setup: QueueSetup): void {
    setup.revision = this.revisionAfter(setup.revision);
    this.timers.set(setup, setup.nextDueMs);
    this.rows.change(setup);
  }
}
