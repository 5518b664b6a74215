import type { CancelTimer, Timers } from '@synod/base';
import type { Slot } from '@synod/consensus';
import { RequestRefusedError } from '@synod/contracts';

export interface ReadGateModules {
  readonly timers: Timers;
  /** Returns the reason to refuse reads immediately, or undefined if this node can serve them. */
  readonly refusal: () => 'diskFull' | 'catchingUp' | 'shuttingDown' | undefined;
  /** True while this node is the leader and has applied all entries from earlier leaders. */
  readonly serving: () => boolean;
  /**
   * Used on the leader. Confirms with a quorum that this node still leads, and returns the log slot that must be
   * applied before a read may be served.
   */
  readonly readHere: () => Promise<Slot>;
  /** Used on a follower. Asks the leader which log slot this node must have applied before it may serve a read. */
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
 * applied the log. The leader answers only after a quorum has confirmed that it still leads (pitfall P7). The read then
 * waits until this replica has applied the log equally far. Only one request to the leader is in flight at a time.
 * Reads that arrive meanwhile share the next request.
 */
export class ReadGate {
  /**
   * The reads that the request now in flight to the leader will serve. A read may use the leader's answer only if the
   * read arrived before the request was sent.
   */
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
   * Resolves when this replica is up to date, so that the caller may read its state. Rejects with `noLeader` after
   * `timeoutMs`, and with `overloaded` if too many reads are waiting. If this node can't serve reads at all, rejects
   * with the code from `modules.refusal()`.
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
   * Asks the leader for the last log slot that the leader has applied, and waits until this replica has applied that
   * slot too. After a failure, retries while any read is still waiting.
   */
  private async awaitReadPoint(): Promise<void> {
    do {
      // Each try sends a new request to the leader. All reads that are waiting by now arrived before that request, so
      // they can all use its answer.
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
