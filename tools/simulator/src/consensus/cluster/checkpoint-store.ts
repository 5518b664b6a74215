import type { Slot } from '@synod/consensus';
import type { SeededRandom, VirtualClock } from '@synod/testkit';
import { Digest } from '../../common/digest.js';

/** A durable checkpoint of the applied state. */
export interface StoredCheckpoint {
  readonly slot: Slot;
  readonly content: Uint8Array;
  readonly hash: string;
}

export function hashOf(content: Uint8Array): string {
  return new Digest().bytes(content).value();
}

/** One node's checkpoint storage. It is separate from the log, lags behind it, and can be lost independently. */
export class SimulatedCheckpointStore {
  private stored: StoredCheckpoint | undefined;
  private damagedNow = false;
  private queue: { readonly checkpoint: StoredCheckpoint; readonly done: () => void }[] = [];
  private busy = false;
  private generation = 0;

  constructor(
    private readonly clock: VirtualClock,
    private readonly random: SeededRandom,
    private readonly maxFlushMs: number,
    private readonly base: Slot = 0,
  ) {}

  /**
   * The log slot of the checkpoint on disk. Without a checkpoint, it is `base`, the slot after which this consensus
   * group's log begins.
   */
  get slot(): Slot {
    return this.stored?.slot ?? this.base;
  }

  /** Whether the checkpoint is corrupted, even if the node hasn't noticed yet. */
  get isDamaged(): boolean {
    return this.damagedNow;
  }

  /** The slot of the newest checkpoint that is durable or being written. */
  get newestSlot(): Slot {
    return this.queue.at(-1)?.checkpoint.slot ?? this.slot;
  }

  /** Returns the checkpoint. If it is damaged, deletes it instead, which simulates a failed hash check. */
  read(): StoredCheckpoint | undefined {
    if (this.damagedNow) this.drop();
    return this.stored;
  }

  write(slot: Slot, content: Uint8Array, done: () => void): void {
    this.queue.push({ checkpoint: { slot, content, hash: hashOf(content) }, done });
    this.next();
  }

  /** Sets the checkpoint that is on the disk before the first start. */
  preload(checkpoint: StoredCheckpoint): void {
    this.stored = checkpoint;
  }

  /** Cancels pending writes and writes a snapshot instead. The old checkpoint stays until the snapshot is durable. */
  replace(slot: Slot, content: Uint8Array, done: () => void): void {
    this.crash();
    this.write(slot, content, done);
  }

  /** Corrupts the checkpoint. Returns false if there is no checkpoint. */
  damage(): boolean {
    if (this.stored === undefined) return false;
    this.damagedNow = true;
    return true;
  }

  /** Discards all writes that are not yet durable. */
  crash(): void {
    this.generation += 1;
    this.queue = [];
    this.busy = false;
  }

  drop(): void {
    this.stored = undefined;
    this.damagedNow = false;
  }

  private next(): void {
    const { generation } = this;
    const first = this.queue[0];
    if (this.busy || first === undefined) return;
    this.busy = true;
    this.clock.after(this.random.between(0.5, this.maxFlushMs), () => {
      if (generation !== this.generation) return;
      this.busy = false;
      this.queue.shift();
      this.stored = first.checkpoint;
      this.damagedNow = false;
      first.done();
      if (generation === this.generation) this.next();
    });
  }
}
