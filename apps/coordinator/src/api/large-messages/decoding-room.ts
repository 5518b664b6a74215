import { systemTimers } from '@synod/observability';
import { Room } from '../../kernel/memory/room.js';
import { MAX_DECODED_BYTES } from './decoded-size.js';

/** A request that decodes to less than this is not counted, and never waits. */
export const MIN_COUNTED_BYTES = 256 * 1024;

/**
 * Bounds the memory that decoded requests take together. The working memory counts requests by their encoded size, and
 * a dense request grows hundreds of times. A request that needs both enters the working memory first.
 */
export class DecodingRoom {
  private readonly room: Room;

  constructor(capacityBytes: number) {
    this.room = new Room({ capacityBytes: () => capacityBytes, timers: systemTimers });
  }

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
  async enter(bytes: number, signal: AbortSignal): Promise<() => void> {
    return (await this.room.enter(bytes, 0, { signal })).release;
  }
}

/** There is one room for the process, because there is one heap. */
export const decodingRoom = new DecodingRoom(MAX_DECODED_BYTES);
