import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock, Logger, Timers } from '@synod/base';
import { decodeJobRecords } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import type { BlockKey, BlockRecords } from '@synod/storage';
import { TaskStoreError } from '@synod/task-store';
import type { FedTaskStore, TaskRecord } from '@synod/task-store';
import type { Component } from '../../kernel/components/component.js';
import type { History, HistoryReader } from '../../kernel/history/history.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { StoreStatus } from '../../kernel/store-status.js';
import type { RetainedJobs } from './retained-jobs.js';
import { encodeWrites } from './task-records.js';

export interface TaskStoreFeedModules {
  readonly store: Pick<FedTaskStore, 'position' | 'feed' | 'putRecords' | 'prune' | 'evictions'>;
  /** A description of the store for logs and status output. */
  readonly place: string;
  readonly history: Pick<History, 'blocksFrom' | 'missing'>;
  readonly retained: Pick<RetainedJobs, 'isEmpty' | 'take' | 'reset'>;
  readonly appliedSlot: () => number;
  /** Prepares the store for these jobs, and returns those that belong there. */
  readonly admit: (jobs: readonly JobRecord[]) => Promise<readonly JobRecord[]>;
  /** The age beyond which the store keeps no record. */
  readonly keptForMs: () => number;
  readonly component: Component;
  readonly clock: Clock;
  /** The clock that decides which records are too old. */
  readonly agingClock: Pick<Clock, 'wallMs'>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/**
 * The size limit of one batch of jobs, measured in the job history's compact encoding. The JSON that is sent to the
 * store is several times larger.
 */
const BATCH_BYTES = 128 * 1024;
/** Jobs that finish within this time are sent in one batch. */
const BATCH_DELAY_MS = 100;
const RETRY_MS = 1_000;
/**
 * The target number of jobs in one batch sent to the task store. Larger batches cost about 20 % more CPU time per job,
 * and block other Redis clients for longer. While the store is more than `CATCH_UP_LAG_MS` behind, this target is
 * ignored and only `BATCH_BYTES` limits a batch.
 */
const BATCH_JOBS = 250;
const CATCH_UP_LAG_MS = 1_000;
/**
 * How often to ask the task store for its position in the log while there are no jobs to send. Asking detects a store
 * that has lost its data.
 */
const POSITION_INTERVAL_MS = 5_000;
const MAINTENANCE_INTERVAL_MS = 60_000;
/** If the task store is more than this far behind the job history, its status says that it is catching up. */
const REPORTED_LAG_MS = 10_000;

/**
 * Copies finished jobs from the leader's job history to an external task store, in log order. The store remembers the
 * log position of the last batch, and accepts only a batch that continues from there. This lets a new leader resume
 * where the previous one stopped, and refills a store that has lost data. The copying runs in the background and never
 * delays jobs.
 */
export class TaskStoreFeed implements HistoryReader, LeaderTask {
  readonly runsWhileHeld = true;
  private readonly loop: LeaderLoop;
  readonly loops: readonly LeaderLoop[];
  /**
   * The position in the log up to which the task store has received finished jobs. If undefined, the store must be
   * asked for it.
   */
  private position: string | undefined;
  /** The position in the log that the task store reached with the last batch of jobs that this leader sent. */
  private fedThrough = '';
  private contactedAtMs = -Infinity;
  private maintainedAtMs = -Infinity;
  /** Why the last send failed, or empty if it succeeded. */
  private failure = '';
  private failingSinceMs: number | undefined;
  private lag = '';
  private isCatchingUp = false;
  private evicted = '';
  private missedJobs = 0;
  /** The log slot up to which the task store had received jobs when `neededFromSlot` last asked it. */
  private reachedSlot = 0;

  constructor(private readonly modules: TaskStoreFeedModules) {
    this.loop = new LeaderLoop(() => this.check(), modules);
    this.loops = [this.loop];
  }

  /** The store's status. Undefined on followers, because only the leader feeds the store. */
  get status(): StoreStatus | undefined {
    if (!this.loop.leading) return undefined;
    const missed = `may lack ${String(this.missedJobs)} finished jobs, which history could not keep for it any longer`;
    const problem = this.failure || this.lag || this.evicted || (this.missedJobs === 0 ? '' : missed);
    return { use: 'taskStore', place: this.modules.place, problem, sinceMs: this.failingSinceMs };
  }

  onLeadershipGained(): void {
    this.position = undefined;
  }

  onLeadershipLost(): void {
    this.modules.retained.reset();
  }

  /** Schedules the next batch to be sent to the task store. Called when jobs have finished. */
  wake(): void {
    this.loop.wake(BATCH_DELAY_MS);
  }

  /**
   * Returns the first log slot whose finished jobs the history must not delete, because the store may still need them.
   * Followers call this too, since any of them may become leader.
   *
   * A store that fails over can lose its latest writes. As a safety margin, this returns the lower of the store's
   * current position and its position at the previous call.
   */
  async neededFromSlot(): Promise<number> {
    const before = this.reachedSlot;
    const position = await this.modules.store.position().catch(() => undefined);
    if (position !== undefined) this.reachedSlot = keyAfter(position).slot;
    return Math.min(before, this.reachedSlot);
  }

  missed(jobs: number): void {
    this.missedJobs += jobs;
    this.modules.logger.error(
      { jobs, place: this.modules.place },
      'history has dropped finished jobs that the task store may lack',
    );
  }

  private check(): number | Promise<number> {
    const contactedAgoMs = this.modules.clock.monotonicMs() - this.contactedAtMs;
    if (contactedAgoMs >= POSITION_INTERVAL_MS) this.position = undefined;
    const hasAll =
      this.position !== undefined && this.modules.retained.isEmpty && this.blocksAfter(this.position, 0).length === 0;
    if (!hasAll) return this.send();
    this.lag = '';
    return POSITION_INTERVAL_MS - contactedAgoMs;
  }

  /** Sends one batch and returns the delay before the next, in milliseconds. Never rejects. */
  private async send(): Promise<number> {
    try {
      const hasMore = await this.sendBatch();
      this.succeeded();
      return hasMore ? 0 : BATCH_DELAY_MS;
    } catch (error) {
      this.position = undefined;
      this.modules.retained.reset();
      this.failed(error as Error);
      return RETRY_MS;
    }
  }

  /** Sends one batch of finished jobs to the task store. Returns true if more jobs may be waiting to be sent. */
  private async sendBatch(): Promise<boolean> {
    const { store, retained, component, clock } = this.modules;
    const from = this.position ?? (await store.position());
    this.contactedAtMs = clock.monotonicMs();
    if (from !== this.fedThrough) retained.reset();
    this.position = this.fedThrough = from;
    await this.maintain();
    const blocks = this.blocksAfter(from);
    const { records, last } = await recordsIn(blocks, this.isCatchingUp ? Infinity : BATCH_JOBS, component);
    if (last === undefined) return this.sendRetained();
    this.fedThrough = `${String(last.slot)}.${String(last.part)}`;
    this.position = await this.feed(records, from, this.fedThrough);
    const latestMs = records.reduce((latest, { finishedAtMs = 0 }) => Math.max(latest, finishedAtMs), 0);
    const lagMs = latestMs === 0 ? 0 : clock.wallMs() - latestMs;
    this.isCatchingUp = lagMs > CATCH_UP_LAG_MS;
    this.lag =
      lagMs > REPORTED_LAG_MS
        ? `catching up: has the jobs that finished before ${new Date(latestMs).toISOString()}`
        : '';
    const bytes = blocks.reduce((sum, block) => sum + block.records.length, 0);
    return last !== blocks.at(-1) || bytes > BATCH_BYTES / 2 || this.sendRetained();
  }

  /**
   * Stores jobs and returns the store's position, like `FedTaskStore.feed`. Only the last write moves the position, so
   * that an interrupted batch is sent again.
   */
  private async feed(jobs: readonly JobRecord[], from: string, to: string): Promise<string> {
    const { store, admit } = this.modules;
    let held: readonly TaskRecord[] = [];
    for (const records of this.writesOf(await admit(jobs))) {
      const position = held.length === 0 ? from : await store.feed(held, from, from);
      if (position !== from) return position;
      held = records;
    }
    return store.feed(held, from, to);
  }

  private writesOf(jobs: readonly JobRecord[]): Iterable<readonly TaskRecord[]> {
    return encodeWrites(jobs, (jobId, error) => this.modules.component.fail(error, `the job ${jobId} is left out`));
  }

  /**
   * Sends the finished jobs that have not yet moved from the state machine to the job history. Returns true if more
   * remain. Call it only after the history has been sent, or an older record from the history could overwrite a newer
   * one.
   */
  private async sendRetained(): Promise<boolean> {
    const { store, retained, admit } = this.modules;
    for (const records of this.writesOf(await admit(retained.take()))) await store.putRecords(records);
    return !retained.isEmpty;
  }

  /**
   * Returns the blocks of finished jobs that follow `position` in the job history. Returns none while this coordinator
   * is still missing a part of that history.
   */
  private blocksAfter(position: string, maxBytes = BATCH_BYTES): readonly BlockRecords[] {
    const { history, appliedSlot } = this.modules;
    return history.missing === undefined ? history.blocksFrom(keyAfter(position), appliedSlot(), maxBytes) : [];
  }

  /** Periodically prunes expired records, and checks whether the store has evicted keys. */
  private async maintain(): Promise<void> {
    const { store, clock, agingClock, keptForMs } = this.modules;
    if (clock.monotonicMs() - this.maintainedAtMs < MAINTENANCE_INTERVAL_MS) return;
    this.maintainedAtMs = clock.monotonicMs();
    await store.prune({ finishedBeforeMs: Math.max(0, agingClock.wallMs() - keptForMs()) });
    // Ignore errors: the Redis account may lack permission to read the eviction statistics.
    const { policy, evictedKeys } = await store.evictions().catch(() => ({ policy: '', evictedKeys: 0 }));
    const dropped = `was full, and dropped ${String(evictedKeys)} keys of all that it has (maxmemory-policy ${policy})`;
    this.evicted = evictedKeys === 0 ? '' : `${dropped}: finished jobs may be among them`;
  }

  private succeeded(): void {
    if (this.failure === '') return;
    this.modules.logger.info({ place: this.modules.place }, 'the task store accepts finished jobs again');
    this.failure = '';
    this.failingSinceMs = undefined;
  }

  private failed(error: Error): void {
    const { logger, clock, place } = this.modules;
    if (this.failure === '') {
      logger.warn({ error, place }, 'finished jobs do not reach the task store: retrying in the background');
      this.failingSinceMs = clock.wallMs();
    }
    const facts = error instanceof TaskStoreError ? error.facts : undefined;
    // An outage of the store shows in its own status. Any other error is a fault of this coordinator.
    if (facts === undefined) this.modules.component.fail(error);
    this.failure = (facts?.code === 'unavailable' ? facts.reason : undefined) ?? error.message;
  }
}

/**
 * Returns the key of the first history block to send after the store's `position`. The position is `<slot>.<part>` of
 * the last block sent, or empty if none was sent.
 */
function keyAfter(position: string): BlockKey {
  const [slot = 0, part = -1] = position === '' ? [] : position.split('.').map(Number);
  return { slot, part: part + 1 };
}

/**
 * Decodes blocks until there are at least `wanted` records. Returns the records and the last block that was decoded.
 */
async function recordsIn(
  blocks: readonly BlockRecords[],
  wanted: number,
  component: Component,
): Promise<{ readonly records: readonly JobRecord[]; readonly last: BlockKey | undefined }> {
  const records: JobRecord[] = [];
  let yieldAt = BATCH_JOBS;
  for (const block of blocks) {
    try {
      for (const job of decodeJobRecords(block.records)) records.push(job);
    } catch (error) {
      component.fail(error, `the finished jobs of slot ${block.slot} are left out`);
    }
    if (records.length >= wanted) return { records, last: block };
    if (records.length < yieldAt) continue;
    yieldAt = records.length + BATCH_JOBS;
    await nextTurn();
  }
  return { records, last: blocks.at(-1) };
}
