import type { Timers } from '@synod/base';
import type { JobsView } from '@synod/jobs';
import { overloaded } from '../commands/command-gateway.js';
import { DEFAULT_CHECKPOINT_WRITER_OPTIONS } from '../state/checkpoint-writer.js';
import type { VoterLimits } from './voter-limits.js';

export interface WorkingMemoryModules {
  readonly view: Pick<JobsView, 'changedBytes'>;
  readonly limits: Pick<VoterLimits, 'lowestBytes'>;
  /** The size of this coordinator's commands that are not applied yet. They outlive a request that timed out. */
  readonly pendingBytes: () => number;
  readonly timers: Timers;
}

/** Gives back the room of a request. */
export type Release = () => void;

interface Waiter {
  readonly bytes: number;
  readonly admit: () => void;
}

/** Smaller requests are not counted. The command gateway bounds them. */
export const LARGE_REQUEST_BYTES = 16 * 1024;
/** The requests in progress may total this share of the lowest memory limit. Each is copied several times. */
const REQUESTS_SHARE = 1 / 16;
/** Requests that were already received may wait until they total this many times as much. */
const WAITING_FACTOR = 4;
const RECHECK_MS = 20;
const MAX_CHECKPOINT_WAIT_MS = 2_000;

/**
 * Bounds the memory that work takes on its way into the state: large requests while they are decoded and proposed, and
 * jobs until a checkpoint has packed and written them.
 */
export class WorkingMemory {
  private readonly waiting = new Set<Waiter>();
  private activeBytes = 0;
  private waitingBytes = 0;
  private isRecheckDue = false;

  constructor(private readonly modules: WorkingMemoryModules) {}

  /** True while so much waits for the next checkpoint that work which can wait should not add to it. */
  get isCheckpointBehind(): boolean {
    return this.modules.view.changedBytes > Math.max(this.capacityBytes, DEFAULT_CHECKPOINT_WRITER_OPTIONS.maxBytes);
  }

  /** Waits while the checkpoint is behind, but not for long: jobs must be cancellable while checkpoints fail. */
  async waitForCheckpoint(): Promise<void> {
    for (let waitedMs = 0; this.isCheckpointBehind && waitedMs < MAX_CHECKPOINT_WAIT_MS; waitedMs += RECHECK_MS) {
      await new Promise<void>((resolve) => this.modules.timers.after(RECHECK_MS, resolve));
    }
  }

  /**
   * Waits for room for a request of this size, in the order of arrival. A request that is larger than all the room runs
   * alone. Rejects with `overloaded` if `signal` aborts first.
   */
  enter(bytes: number, signal: AbortSignal): Promise<Release> {
    if (signal.aborted) return Promise.reject(overloaded());
    return new Promise((resolve, reject) => {
      const giveUp = (): void => {
        this.stopWaiting(waiter);
        reject(overloaded());
        this.admitWaiting();
      };
      const admit = (): void => {
        signal.removeEventListener('abort', giveUp);
        resolve(() => {
          this.activeBytes -= bytes;
          this.admitWaiting();
        });
      };
      const waiter = { bytes, admit };
      signal.addEventListener('abort', giveUp, { once: true });
      this.waiting.add(waiter);
      this.waitingBytes += bytes;
      this.admitWaiting();
    });
  }

  /** Like `enter`, but rejects with `overloaded` if many requests wait. Use it for a request that is already in memory. */
  enterOrRefuse(bytes: number, signal: AbortSignal): Promise<Release> {
    const isFull = this.waitingBytes > WAITING_FACTOR * this.capacityBytes;
    return isFull ? Promise.reject(overloaded()) : this.enter(bytes, signal);
  }

  private get capacityBytes(): number {
    return this.modules.limits.lowestBytes * REQUESTS_SHARE;
  }

  private admitWaiting(): void {
    for (const waiter of this.waiting) {
      if (this.activeBytes > 0 && this.activeBytes + waiter.bytes > this.capacityBytes) return;
      if (this.isCheckpointBehind || this.modules.pendingBytes() > this.capacityBytes) return this.recheckLater();
      this.stopWaiting(waiter);
      this.activeBytes += waiter.bytes;
      waiter.admit();
    }
  }

  private stopWaiting(waiter: Waiter): void {
    this.waiting.delete(waiter);
    this.waitingBytes -= waiter.bytes;
  }

  private recheckLater(): void {
    if (this.isRecheckDue) return;
    this.isRecheckDue = true;
    this.modules.timers.after(RECHECK_MS, () => {
      this.isRecheckDue = false;
      this.admitWaiting();
    });
  }
}
