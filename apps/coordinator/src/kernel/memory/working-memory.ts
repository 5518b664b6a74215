import { sleep } from '@synod/base';
import type { Timers } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import type { JobsView } from '@synod/jobs';
import { overloaded } from '../commands/command-gateway.js';
import { DEFAULT_CHECKPOINT_WRITER_OPTIONS } from '../state/checkpoint-writer.js';
import type { CheckpointSetback } from '../state/checkpoint-writer.js';
import { ReadMemory } from './read-memory.js';
import { RECHECK_MS, Room } from './room.js';
import type { Patience } from './room.js';
import type { VoterLimits } from './voter-limits.js';

export interface WorkingMemoryModules {
  readonly view: Pick<JobsView, 'changedBytes'>;
  readonly limits: Pick<VoterLimits, 'lowestBytes'>;
  /** The size of this coordinator's commands that are not applied yet. They outlive a request that timed out. */
  readonly pendingBytes: () => number;
  readonly checkpointSetback: () => CheckpointSetback | undefined;
  readonly timers: Timers;
}

/** Gives back the room of a request. */
export type Release = () => void;

/** Smaller requests are not counted. The command gateway bounds them. */
export const LARGE_REQUEST_BYTES = 16 * 1024;
/** The requests in progress may total this share of the lowest memory limit. Each is copied several times. */
const REQUESTS_SHARE = 1 / 16;
const SLOW_UPLOADS_SHARE = 1 / 4;
const READS_SHARE = 1 / 10;
const MAX_CHECKPOINT_WAIT_MS = 2_000;

/**
 * Bounds the memory that work takes beside the state: large requests while they are decoded and proposed, jobs until a
 * checkpoint has packed and written them, and large reads until they are answered.
 */
export class WorkingMemory {
  /** Holds what has arrived of the requests that arrive too slowly to keep their turn. */
  readonly slowUploads: Room;
  private readonly requests: Room;
  private readonly reads: Room;

  constructor(private readonly modules: WorkingMemoryModules) {
    const { limits, timers } = modules;
    this.requests = new Room({ capacityBytes: () => this.capacityBytes, isOpen: () => this.takesRequests(), timers });
    this.slowUploads = new Room({ capacityBytes: () => limits.lowestBytes * SLOW_UPLOADS_SHARE, timers });
    this.reads = new Room({ capacityBytes: () => limits.lowestBytes * READS_SHARE, timers });
  }

  /**
   * True while so much waits for the next checkpoint that work which can wait should not add to it. False while
   * checkpoints fail, because waiting would not help.
   */
  get isCheckpointBehind(): boolean {
    return this.modules.view.changedBytes > this.maxUnwrittenBytes && this.modules.checkpointSetback() === undefined;
  }

  /** Waits while the checkpoint is behind, but not for long: jobs must be cancellable while the disk is slow. */
  async waitForCheckpoint(): Promise<void> {
    for (let waitedMs = 0; this.isCheckpointBehind && waitedMs < MAX_CHECKPOINT_WAIT_MS; waitedMs += RECHECK_MS) {
      await sleep(this.modules.timers, RECHECK_MS);
    }
  }

  /**
   * Waits for room for a request of this size. Rejects with `overloaded` when its patience ends, and with
   * `checkpointFailing` if no room is in sight.
   */
  async enter(bytes: number, patience: Patience): Promise<Release> {
    return (await this.requests.enter(bytes, bytes, patience)).release;
  }

  /** Like `enter`, but rejects with `overloaded` if many requests wait. Use it for a request that is already in memory. */
  enterOrRefuse(bytes: number, patience: Patience): Promise<Release> {
    return this.requests.isCrowded ? Promise.reject(overloaded()) : this.enter(bytes, patience);
  }

  /** Starts to count the memory of a read, until its call ends. See {@link ReadMemory}. */
  beginRead(patience: () => Patience, expectedBytes = 0): ReadMemory {
    return new ReadMemory(this.reads, patience, expectedBytes);
  }

  private get capacityBytes(): number {
    return this.modules.limits.lowestBytes * REQUESTS_SHARE;
  }

  private get maxUnwrittenBytes(): number {
    return Math.max(this.capacityBytes, DEFAULT_CHECKPOINT_WRITER_OPTIONS.maxBytes);
  }

  private takesRequests(): boolean {
    const { view, pendingBytes, checkpointSetback } = this.modules;
    const setback = checkpointSetback();
    // The first checkpoint that succeeds again holds several copies of everything that has piled up.
    if (setback !== undefined && setback.postponedBytes + view.changedBytes > this.maxUnwrittenBytes)
      throw new RequestRefusedError({ code: 'checkpointFailing', cause: setback.cause });
    return !this.isCheckpointBehind && pendingBytes() <= this.capacityBytes;
  }
}
