import type { Timers } from '@synod/base';
import { overloaded } from '../commands/command-gateway.js';

export interface RoomModules {
  readonly capacityBytes: () => number;
  /** Asked before each admission. While it returns false, nobody enters. A throw refuses the call whose turn it is. */
  readonly isOpen?: () => boolean;
  readonly timers: Timers;
}

/** How long a call waits for room. */
export interface Patience {
  readonly signal: AbortSignal;
  readonly timeoutMs?: number;
}

/** The bytes that one call has in a room. */
export interface Lease {
  /** Changes the size at once, even if the room is full. */
  readonly resize: (bytes: number) => void;
  /** Gives the bytes back. Later calls of either function do nothing. */
  readonly release: () => void;
}

interface Waiter {
  readonly bytes: number;
  readonly admit: () => void;
  readonly refuse: (error: Error) => void;
}

export const RECHECK_MS = 20;
/** What waiting calls hold in memory may total this many times the capacity. */
const WAITING_FACTOR = 4;

/** Gives room back when a call has ended. */
export function releaseOnAbort(signal: AbortSignal, release: () => void): void {
  if (signal.aborted) release();
  else signal.addEventListener('abort', release, { once: true });
}

/** A number of bytes that calls share. Calls enter in the order of arrival, and one that exceeds it all enters alone. */
export class Room {
  private readonly waiting = new Set<Waiter>();
  private activeBytes = 0;
  private waitingBytes = 0;
  private isRecheckDue = false;

  constructor(private readonly modules: RoomModules) {}

  get isFull(): boolean {
    return this.waiting.size > 0 || this.activeBytes >= this.modules.capacityBytes();
  }

  /** True if the waiting calls hold so much memory that no more of them should wait. */
  get isCrowded(): boolean {
    return this.waitingBytes > WAITING_FACTOR * this.modules.capacityBytes();
  }

  /** Waits for `bytes` of room, while the call holds `heldBytes`. Rejects with `overloaded` when its patience ends. */
  enter(bytes: number, heldBytes: number, { signal, timeoutMs }: Patience): Promise<Lease> {
    if (signal.aborted) return Promise.reject(overloaded());
    return new Promise((resolve, reject) => {
      const giveUp = (): void => {
        waiter.refuse(overloaded());
        this.admitWaiting();
      };
      const cancelTimeout = timeoutMs === undefined ? undefined : this.modules.timers.after(timeoutMs, giveUp);
      const stopWaiting = (): void => {
        cancelTimeout?.();
        signal.removeEventListener('abort', giveUp);
        this.waiting.delete(waiter);
        this.waitingBytes -= heldBytes;
      };
      const waiter: Waiter = {
        bytes,
        admit: () => {
          stopWaiting();
          resolve(this.lease(bytes));
        },
        refuse: (error) => {
          stopWaiting();
          reject(error);
        },
      };
      signal.addEventListener('abort', giveUp);
      this.waiting.add(waiter);
      this.waitingBytes += heldBytes;
      this.admitWaiting();
    });
  }

  /** Takes room without waiting, even if the room is full. */
  lease(initialBytes: number): Lease {
    let leasedBytes = initialBytes;
    let isReleased = false;
    this.activeBytes += leasedBytes;
    const resize = (bytes: number): void => {
      if (isReleased) return;
      this.activeBytes += bytes - leasedBytes;
      leasedBytes = bytes;
      this.admitWaiting();
    };
    const release = (): void => {
      resize(0);
      isReleased = true;
    };
    return { resize, release };
  }

  private admitWaiting(): void {
    const { capacityBytes, isOpen = () => true } = this.modules;
    for (const waiter of this.waiting) {
      if (this.activeBytes > 0 && this.activeBytes + waiter.bytes > capacityBytes()) return;
      try {
        if (!isOpen()) return this.recheckLater();
        waiter.admit();
      } catch (error) {
        waiter.refuse(error as Error);
      }
    }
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
