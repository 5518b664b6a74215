import { overloaded } from '../../kernel/commands/command-gateway.js';
import { MAX_DECODED_BYTES } from './decoded-size.js';

/** A request that decodes to less than this is not counted, and never waits. */
export const MIN_COUNTED_BYTES = 256 * 1024;

interface Waiter {
  readonly bytes: number;
  readonly admit: () => void;
}

/**
 * Bounds the memory that decoded requests take together. The working memory counts requests by their encoded size, and
 * a dense request grows hundreds of times. A request that needs both enters the working memory first.
 */
export class DecodingRoom {
  private readonly waiting = new Set<Waiter>();
  private activeBytes = 0;

  constructor(private readonly capacityBytes: number) {}

  /** Runs `work` once there is room for a request that decodes to this size. */
  async run<Result>(
    bytes: number,
    call: { readonly signal: AbortSignal },
    work: () => Promise<Result> | Result,
  ): Promise<Result> {
    if (bytes < MIN_COUNTED_BYTES) return work();
    const release = await this.enter(bytes, call.signal);
    try {
      return await work();
    } finally {
      release();
    }
  }

  /**
   * Waits for room in the order of arrival, and resolves with a function that gives it back. A request that is larger
   * than all the room runs alone. Rejects with `overloaded` if `signal` aborts first.
   */
  enter(bytes: number, signal: AbortSignal): Promise<() => void> {
    if (signal.aborted) return Promise.reject(overloaded());
    return new Promise((resolve, reject) => {
      const giveUp = (): void => {
        this.waiting.delete(waiter);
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
      this.admitWaiting();
    });
  }

  private admitWaiting(): void {
    for (const waiter of this.waiting) {
      if (this.activeBytes > 0 && this.activeBytes + waiter.bytes > this.capacityBytes) return;
      this.waiting.delete(waiter);
      this.activeBytes += waiter.bytes;
      waiter.admit();
    }
  }
}

/** There is one room for the process, because there is one heap. */
export const decodingRoom = new DecodingRoom(MAX_DECODED_BYTES);
