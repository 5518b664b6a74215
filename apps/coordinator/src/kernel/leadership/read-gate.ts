import type { CancelTimer, Timers } from '@synod/base';
import type { Slot } from '@synod/consensus';
import { RequestRefusedError } from '@synod/contracts';

export interface ReadGateModules {
  readonly timers: Timers;
  /** Returns the reason to refuse reads immediately, or undefined if this node can serve them. */
  readonly refusal: () => 'diskFull' | 'catchingUp' | 'shuttingDown' | undefined;
  /** True while this node is the leader and has applied all entries from earlier leaders. */
  readonly serving: () => boolean;
  /** On the leader: confirms its leadership with a quorum, and returns the slot that a read must wait for. */
  readonly readHere: () => Promise<Slot>;
  /** On a follower: asks the leader for the slot that a read must wait for. */
  readonly readAtLeader: () => Promise<Slot>;
  readonly appliedThrough: (slot: Slot) => Promise<void>;
  /** Resolves at the next change of leadership, or after a short time. */
  readonly leadershipChange: () => Promise<void>;
}

interface Waiter {
  readonly resolve: () => void;
  readonly reject: (error: RequestRefusedError) => void;
  cancelTimeout: CancelTimer;
}

/** The most reads that may wait. Further reads are refused as `overloaded`. */
const MAX_WAITING = 50_000;
/** The retry delay suggested to refused callers: about the duration of an election. */
const RETRY_AFTER_MS = 500;

/**
 * Provides linearizable reads on any coordinator. When a read arrives, this class asks the leader how far it has
 * applied the log. The read then waits until this replica has applied the log equally far (invariant P7). Only one
 * request to the leader is in flight at a time. Reads that arrive meanwhile share the next request.
 */
export class ReadGate {
  /** The reads that wait for the current request to the leader. All of them arrived before that request was sent. */
  private currentBatch = new Set<Waiter>();
  /** The reads that arrived too late for the current request to the leader, and wait for the next request. */
  private nextBatch = new Set<Waiter>();
  private running = false;
  private stopped = false;

  constructor(private readonly modules: ReadGateModules) {}

  get waitingCount(): number {
    return this.currentBatch.size + this.nextBatch.size;
  }

  /**
   * Resolves when the local state may be read. Rejects with `noLeader` after `timeoutMs`, with `overloaded`, or with
   * the code that `refusal` returns.
   */
  pass(timeoutMs: number): Promise<void> {
    const code = this.stopped ? 'shuttingDown' : this.modules.refusal();
    if (code !== undefined) return Promise.reject(new RequestRefusedError({ code }));
    if (this.waitingCount >= MAX_WAITING) {
      return Promise.reject(new RequestRefusedError({ code: 'overloaded', retryAfterMs: RETRY_AFTER_MS }));
    }
    return new Promise((resolve, reject) => {
      const waiter: Waiter = { resolve, reject, cancelTimeout: () => undefined };
      waiter.cancelTimeout = this.modules.timers.after(timeoutMs, () => {
        this.currentBatch.delete(waiter);
        this.nextBatch.delete(waiter);
        reject(new RequestRefusedError({ code: 'noLeader', retryAfterMs: RETRY_AFTER_MS }));
      });
      this.nextBatch.add(waiter);
      if (!this.running) void this.run();
    });
  }

  stop(): void {
    this.stopped = true;
    for (const waiter of [...this.currentBatch, ...this.nextBatch]) {
      waiter.cancelTimeout();
      waiter.reject(new RequestRefusedError({ code: 'shuttingDown' }));
    }
    this.currentBatch.clear();
    this.nextBatch.clear();
  }

  private async run(): Promise<void> {
    this.running = true;
    while (this.nextBatch.size > 0) {
      await this.awaitReadPoint();
      for (const waiter of this.currentBatch) {
        waiter.cancelTimeout();
        waiter.resolve();
      }
      this.currentBatch.clear();
    }
    this.running = false;
  }

  /**
   * Asks the leader for its applied slot, and waits until this replica has applied it too. Retries until that succeeds
   * or no read is waiting.
   */
  private async awaitReadPoint(): Promise<void> {
    do {
      // Each retry sends a new request to the leader, so reads that arrived after the previous request can share it.
      for (const waiter of this.nextBatch) this.currentBatch.add(waiter);
      this.nextBatch.clear();
      try {
        const slot = this.modules.serving() ? await this.modules.readHere() : await this.modules.readAtLeader();
        return await this.modules.appliedThrough(slot);
      } catch {
        await this.modules.leadershipChange();
      }
    } while (this.waitingCount > 0);
  }
}
