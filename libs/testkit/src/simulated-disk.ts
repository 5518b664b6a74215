import type { Timers } from '@synod/base';
import type { SeededRandom } from './seeded-random.js';

export interface DiskFaults {
  readonly minFlushMs: number;
  readonly maxFlushMs: number;
  /** The fraction of flushes that fail. After a failure, the disk completes no more flushes until `crash`. */
  readonly failRate: number;
}

export const PERFECT_DISK: DiskFaults = Object.freeze({ minFlushMs: 0.2, maxFlushMs: 0.6, failRate: 0 });

/**
 * The ways in which a simulated flush can fail. With `lost`, nothing is stored. With `stored`, everything is stored
 * although a failure is reported. After either of these, the disk completes no more flushes until `crash` is called.
 * With `thenSucceeds`, nothing is stored, but later flushes succeed (pitfall P16 in docs/internals/mutants.md).
 */
export type FlushFailure = 'lost' | 'stored' | 'thenSucceeds';

export interface DiskCounts {
  flushes: number;
  failedFlushes: number;
  /** How many crashes lost at least one unacknowledged write. */
  lossyCrashes: number;
  lostWrites: number;
  /** How many batches of writes were acknowledged before they were durable. */
  lies: number;
  /** How many acknowledged writes were lost in power cuts. */
  brokenPromises: number;
}

interface Flush<W> {
  readonly writes: readonly W[];
  readonly done: (ok: boolean) => void;
}

/** A batch that was acknowledged but is not yet durable, with the function that undoes it on a power cut. */
interface VolatileBatch {
  readonly size: number;
  readonly takeBack: () => void;
}

export interface SimulatedDiskModules<W> {
  readonly timers: Timers;
  readonly random: SeededRandom;
  /**
   * Stores one batch atomically. If the disk may acknowledge writes before they are durable (see `lie`), this must
   * return a function that undoes the batch.
   */
  readonly store: (writes: readonly W[]) => (() => void) | void;
}

/**
 * A simulated disk that flushes batches of writes one at a time, each after a random delay. The `store` callback is
 * called when a batch becomes durable, so whatever it saves is what survives a crash.
 *
 * After a call to `lie`, the disk stores and acknowledges batches before they are durable. Such batches survive a
 * process crash, because the operating system still writes them. A power cut loses them.
 */
export class SimulatedDisk<W> {
  readonly counts: DiskCounts = {
    flushes: 0,
    failedFlushes: 0,
    lossyCrashes: 0,
    lostWrites: 0,
    lies: 0,
    brokenPromises: 0,
  };
  private queue: Flush<W>[] = [];
  private readonly volatile: VolatileBatch[] = [];
  private hanging = false;
  private busy = false;
  private failing: FlushFailure | undefined;
  private lieMs: number | undefined;
  private room = Infinity;
  /** Incremented on each crash, so that flushes started before the crash never complete. */
  private generation = 0;

  constructor(
    private readonly modules: SimulatedDiskModules<W>,
    private faults: DiskFaults = PERFECT_DISK,
  ) {}

  get pendingFlushes(): number {
    return this.queue.length;
  }

  /** True while a power cut would lose acknowledged writes. */
  get hasLied(): boolean {
    return this.volatile.length > 0;
  }

  get isLying(): boolean {
    return this.lieMs !== undefined;
  }

  /**
   * Queues a batch of writes to be stored atomically. `done` is called once with the outcome. It is not called if the
   * disk crashes first, or while the disk hangs.
   */
  persist(writes: readonly W[], done: (ok: boolean) => void): void {
    this.queue.push({ writes, done });
    this.next();
  }

  setFaults(faults: DiskFaults): void {
    this.faults = faults;
  }

  /** Makes the next flush fail. */
  failNext(how: FlushFailure = 'lost'): void {
    this.failing = how;
  }

  /** Stops completing flushes until `resume` is called. */
  hang(): void {
    this.hanging = true;
  }

  resume(): void {
    this.hanging = false;
    this.next();
  }

  /** Allows this many more writes, after which flushes fail. Pass `Infinity` for a disk that never fills up. */
  leaveRoom(writes: number): void {
    this.room = writes;
  }

  /** Makes the disk acknowledge batches `lieMs` before they are durable. Pass undefined to make it honest again. */
  lie(lieMs: number | undefined): void {
    this.lieMs = lieMs;
  }

  /**
   * Simulates a process crash. Writes that were not yet acknowledged are lost. Acknowledged writes stay, even those
   * that were acknowledged before they were durable. The disk works normally afterwards.
   */
  crash(): void {
    this.generation += 1;
    const lost = this.queue.reduce((sum, { writes }) => sum + writes.length, 0);
    if (lost > 0) this.counts.lossyCrashes += 1;
    this.counts.lostWrites += lost;
    this.queue = [];
    this.busy = false;
    this.hanging = false;
    this.failing = undefined;
  }

  /**
   * Simulates a power cut: a crash that also undoes the writes that were acknowledged but not yet durable. Returns the
   * number of writes undone.
   */
  cutPower(): number {
    this.crash();
    let lost = 0;
    for (const batch of this.volatile.splice(0).reverse()) {
      batch.takeBack();
      lost += batch.size;
    }
    this.counts.brokenPromises += lost;
    return lost;
  }

  private next(): void {
    const { generation } = this;
    if (this.busy || this.hanging || this.queue.length === 0) return;
    this.busy = true;
    const delayMs = this.modules.random.between(this.faults.minFlushMs, this.faults.maxFlushMs);
    this.modules.timers.after(delayMs, () => {
      if (generation !== this.generation) return;
      this.busy = false;
      if (this.hanging) return;
      this.finish();
    });
  }

  private finish(): void {
    const { generation } = this;
    const flush = this.queue[0];
    if (flush === undefined) return;
    const failure = this.failureOf(flush);
    if (failure !== undefined) return this.fail(flush, failure);
    this.queue.shift();
    this.counts.flushes += 1;
    this.room -= flush.writes.length;
    this.keep(flush.writes);
    flush.done(true);
    if (generation === this.generation) this.next();
  }

  private failureOf(flush: Flush<W>): FlushFailure | undefined {
    const { failing } = this;
    this.failing = undefined;
    if (failing !== undefined) return failing;
    if (flush.writes.length > this.room) return 'lost';
    return this.modules.random.chance(this.faults.failRate) ? 'lost' : undefined;
  }

  private fail(flush: Flush<W>, failure: FlushFailure): void {
    const { generation } = this;
    this.counts.failedFlushes += 1;
    if (failure === 'stored') this.keep(flush.writes);
    if (failure === 'thenSucceeds') this.queue.shift();
    else this.hanging = true;
    flush.done(false);
    if (generation === this.generation) this.next();
  }

  private keep(writes: readonly W[]): void {
    const takeBack = this.modules.store(writes);
    if (this.lieMs === undefined) {
      // This batch was really flushed, which also makes all earlier batches durable. A power cut can no longer undo
      // them.
      this.volatile.length = 0;
      return;
    }
    this.counts.lies += 1;
    const batch: VolatileBatch = { size: writes.length, takeBack: takeBack ?? (() => undefined) };
    this.volatile.push(batch);
    this.modules.timers.after(this.lieMs, () => {
      const index = this.volatile.indexOf(batch);
      if (index >= 0) this.volatile.splice(0, index + 1);
    });
  }
}
