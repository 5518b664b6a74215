import { overloaded } from '../commands/command-gateway.js';
import { releaseOnAbort } from './room.js';
import type { Lease, Patience, Room } from './room.js';

/** Smaller reads are not counted, and never wait. */
export const LARGE_READ_BYTES = 128 * 1024;

/** Counts what a search has just loaded. Resolves with false if the search should end its page here. */
export type CountLoaded = (bytes: number) => Promise<boolean>;

/**
 * The memory of one read. Its size isn't known in advance, so the read counts records as it loads them, and waits for
 * room once it turns out to be large. It keeps that room until its call ends.
 */
export class ReadMemory {
  private loadedBytes = 0;
  private entered: Promise<void> | undefined;
  private lease: Lease | undefined;

  /** A read that turns out to be large waits for at least `expectedBytes`, so that it can go on to that size. */
  constructor(
    private readonly room: Room,
    private readonly patience: () => Patience,
    private readonly expectedBytes: number,
  ) {}

  /** Call it straight after loading. Rejects with `overloaded` if too many reads wait, or if the wait is too long. */
  readonly count: CountLoaded = async (bytes) => {
    this.loadedBytes += bytes;
    if (this.loadedBytes < LARGE_READ_BYTES) return true;
    this.entered ??= this.enter();
    await this.entered;
    this.lease?.resize(this.wantedBytes);
    return this.loadedBytes < this.expectedBytes || !this.room.isFull;
  };

  /** Gives back all room but that of the reply, which a client may be slow to fetch. */
  keepOnly(replyBytes: number): void {
    this.lease?.resize(replyBytes);
  }

  private get wantedBytes(): number {
    return Math.max(this.loadedBytes, this.expectedBytes);
  }

  private async enter(): Promise<void> {
    if (this.room.isCrowded) throw overloaded();
    const patience = this.patience();
    this.lease = await this.room.enter(this.wantedBytes, this.loadedBytes, patience);
    releaseOnAbort(patience.signal, this.lease.release);
  }
}
