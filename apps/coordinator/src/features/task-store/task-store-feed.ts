import type { Clock, Logger, Timers } from '@synod/base';
import { decodeJobRecords, encodeJobJson } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import type { BlockKey, BlockRecords } from '@synod/storage';
import { TaskStoreError } from '@synod/task-store';
import type { FedTaskStore, TaskRecord } from '@synod/task-store';
import type { History, HistoryReader } from '../../kernel/history/history.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { StoreStatus } from '../../kernel/store-status.js';
import type { RetainedJobs } from './retained-jobs.js';

export interface TaskStoreFeedModules {
  readonly store: Pick<FedTaskStore, 'position' | 'feed' | 'putRecords' | 'prune' | 'evictions'>;
  /** For people. */
  readonly place: string;
  readonly history: Pick<History, 'blocksFrom' | 'missing'>;
  readonly retained: Pick<RetainedJobs, 'isEmpty' | 'take' | 'reset'>;
  readonly appliedSlot: () => number;
  readonly keptForMs: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** Encoded as history has them; as JSON they take some times as much. */
const BATCH_BYTES = 128 * 1024;
/** What ends within this time goes together. */
const BATCH_DELAY_MS = 100;
const RETRY_MS = 1_000;
/**
 * A batch ends with the block that reaches this many jobs: larger ones cost Redis and this process a fifth more for each job, and Redis serves
 * nobody else meanwhile. Only a store that lags by more than `HURRY_MS` gets all that `BATCH_BYTES` hold.
 */
const BATCH_JOBS = 250;
const CATCH_UP_LAG_MS = 1_000;
/** So often the store is asked for its position while no job ends: it may have lost everything. */
const POSITION_INTERVAL_MS = 5_000;
const MAINTENANCE_INTERVAL_MS = 60_000;
/** A store that lacks more than this is said to be behind. */
const REPORTED_LAG_MS = 10_000;

/**
 * On the leader: brings finished jobs from its history into a task store outside the cluster, in the order of the log. The store keeps the
 * place in the log that it has reached, and takes only what follows it. So a new leader goes on where the one before ended; a store that went
 * back to an earlier state, or lost everything, is filled again from there; and nothing waits for any of that.
 */
export class TaskStoreFeed implements HistoryReader, LeaderTask {
  readonly runsWhileHeld = true;
  private readonly loop: LeaderLoop;
  readonly loops: readonly LeaderLoop[];
  /** Undefined: the store has to be asked. */
  private position: string | undefined;
  /** Where this leader has left it. */
  private fedThrough = '';
  private contactedAtMs = -Infinity;
  private maintainedAtMs = -Infinity;
  /** Why the last try failed; empty when it did not. */
  private failure = '';
  private failingSinceMs: number | undefined;
  private lag = '';
  private isCatchingUp = false;
  private evicted = '';
  private missedJobs = 0;
  /** Where the store stood when history last asked. */
  private reachedSlot = 0;

  constructor(private readonly modules: TaskStoreFeedModules) {
    this.loop = new LeaderLoop(() => this.check(), modules);
    this.loops = [this.loop];
  }

  /** Undefined where another coordinator feeds it. */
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

  /** Jobs have ended. */
  wake(): void {
    this.loop.wake(BATCH_DELAY_MS);
  }

  /** Asked on followers too: any may lead next. The answer is a round old, as a store that fails over loses its last writes. */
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

  /** Never rejects. */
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

  /** True when there may be more that waits. */
  private async sendBatch(): Promise<boolean> {
    const { store, retained, logger, clock } = this.modules;
    const from = this.position ?? (await store.position());
    this.contactedAtMs = clock.monotonicMs();
    if (from !== this.fedThrough) retained.reset();
    this.position = this.fedThrough = from;
    await this.maintain();
    const blocks = this.blocksAfter(from);
    const { records, last } = await recordsIn(blocks, this.isCatchingUp ? Infinity : BATCH_JOBS, logger);
    if (last === undefined) return this.sendRetained();
    this.fedThrough = `${String(last.slot)}.${String(last.part)}`;
    this.position = await store.feed(records, from, this.fedThrough);
    const latestMs = records.reduce((latest, { finishedAtMs }) => Math.max(latest, finishedAtMs), 0);
    const lagMs = latestMs === 0 ? 0 : clock.wallMs() - latestMs;
    this.isCatchingUp = lagMs > CATCH_UP_LAG_MS;
    this.lag =
      lagMs > REPORTED_LAG_MS
        ? `catching up: has the jobs that finished before ${new Date(latestMs).toISOString()}`
        : '';
    const bytes = blocks.reduce((sum, block) => sum + block.records.length, 0);
    return last !== blocks.at(-1) || bytes > BATCH_BYTES / 2 || this.sendRetained();
  }

  /** After history, which may have an earlier end of the same job. True when there are more. */
  private async sendRetained(): Promise<boolean> {
    const { store, retained } = this.modules;
    const records = retained.take().map(recordOf);
    if (records.length > 0) await store.putRecords(records);
    return !retained.isEmpty;
  }

  /** The next ones in the log; none while this coordinator itself lacks some. */
  private blocksAfter(position: string, maxBytes = BATCH_BYTES): readonly BlockRecords[] {
    const { history, appliedSlot } = this.modules;
    return history.missing === undefined ? history.blocksFrom(keyAfter(position), appliedSlot(), maxBytes) : [];
  }

  /** Now and then: drops what is too old, and looks whether the store drops things by itself. */
  private async maintain(): Promise<void> {
    const { store, clock, keptForMs } = this.modules;
    if (clock.monotonicMs() - this.maintainedAtMs < MAINTENANCE_INTERVAL_MS) return;
    this.maintainedAtMs = clock.monotonicMs();
    await store.prune({ finishedBeforeMs: Math.max(0, clock.wallMs() - keptForMs) });
    // Its user may not be allowed to ask.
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
    this.failure = (facts?.code === 'unavailable' ? facts.reason : undefined) ?? error.message;
  }
}

/** The first place behind a position, which is empty or `slot.part`. */
function keyAfter(position: string): BlockKey {
  const [slot = 0, part = -1] = position === '' ? [] : position.split('.').map(Number);
  return { slot, part: part + 1 };
}

function recordOf(job: JobRecord): TaskRecord {
  return { jobId: job.jobId, finishedAtMs: job.finishedAtMs ?? 0, bytes: encodeJobJson(job) };
}

/** The records of the first blocks, until there are `wanted`, and the last of those blocks. */
async function recordsIn(
  blocks: readonly BlockRecords[],
  wanted: number,
  logger: Logger,
): Promise<{ readonly records: readonly TaskRecord[]; readonly last: BlockKey | undefined }> {
  const records: TaskRecord[] = [];
  let yieldAt = BATCH_JOBS;
  for (const block of blocks) {
    try {
      for (const job of decodeJobRecords(block.records)) records.push(recordOf(job));
    } catch (error) {
      logger.warn({ error, slot: block.slot }, 'records of finished jobs are damaged, and do not reach the task store');
    }
    if (records.length >= wanted) return { records, last: block };
    if (records.length < yieldAt) continue;
    yieldAt = records.length + BATCH_JOBS;
    await new Promise((resolve) => setImmediate(resolve));
  }
  return { records, last: blocks.at(-1) };
}
