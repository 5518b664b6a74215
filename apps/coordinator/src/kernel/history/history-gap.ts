import type { CancelTimer, Logger, Timers } from '@synod/base';
import type { NodeId } from '@synod/consensus';
import { decodeJobRecords, RequestRefusedError, unsignedFromWire } from '@synod/contracts';
import type { JobId, JobRecord } from '@synod/jobs';
import { RpcError } from '@synod/rpc';
import type { WireFetchHistoryRequestInput, WireFetchHistoryResponse } from '@synod/wire';
import type { History } from './history.js';

/** One job, or blocks from one to another. */
export type HistoryQuery = Pick<WireFetchHistoryRequestInput, 'jobId' | 'fromSlot' | 'fromPart' | 'throughSlot'>;

export interface HistoryGapModules {
  readonly history: Pick<History, 'missing' | 'skipTo' | 'fetched'>;
  readonly peerIds: () => readonly NodeId[];
  readonly fetch: (peer: NodeId, query: HistoryQuery) => AsyncIterable<WireFetchHistoryResponse>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** Pause before the others are asked again, when none could give it all. */
const RETRY_MS = 1_000;
const RETRY_AFTER_MS = 500;
/** How long another member may take to say whether it has all. */
const ANSWER_MS = 1_000;

/**
 * A snapshot brings the active state alone. Jobs that left it meanwhile, on the other members, are missing in this coordinator's
 * history: it fetches them, in the background and across restarts, and answers nothing that could be wrong until it has them all.
 */
export class HistoryGap {
  private filling = false;
  private stopped = false;
  private cancelRetry: CancelTimer = () => undefined;

  constructor(private readonly modules: HistoryGapModules) {}

  /** Records are missing: a job that isn't found here may still be known, and a list would be short. */
  get isOpen(): boolean {
    return this.modules.history.missing !== undefined;
  }

  stop(): void {
    this.stopped = true;
    this.cancelRetry();
  }

  /** Resolves when it is noted on the disk that blocks are missing, before the state is replaced by that of `slot`. */
  open(slot: number, preferredId: NodeId): Promise<void> {
    return this.modules.history.skipTo(slot, preferredId);
  }

  /** Fetches in the background what is missing: after the state was replaced, and what an earlier run has left. */
  begin(): void {
    void this.fill();
  }

  /**
   * A job that isn't known here, as another member has it. Undefined when there is no gap, or a member whose history is whole
   * doesn't know it either. Rejects with `noLeader` when no such member answers: nobody can say.
   */
  async find(jobId: JobId): Promise<JobRecord | undefined> {
    const { missing } = this.modules.history;
    if (missing === undefined) return undefined;
    // A member that is behind this one can't know of a job that ended since.
    const query = { jobId, throughSlot: String(missing.throughSlot) };
    for (const peer of this.peersInOrder()) {
      try {
        for await (const { blocks } of this.modules.fetch(peer, query)) {
          const [block] = blocks;
          if (block !== undefined) return decodeJobRecords(block.records)[0];
        }
        return undefined;
      } catch (error) {
        this.modules.logger.debug({ error, peer }, 'a member could not say whether a job is in its history');
      }
    }
    throw new RequestRefusedError({ code: 'noLeader', retryAfterMs: RETRY_AFTER_MS });
  }

  /** Whether another member has the records of all finished jobs. One that doesn't answer in time has none to give. */
  isWholeAt(peer: NodeId): Promise<boolean> {
    return new Promise((resolve) => {
      const cancelTimeout = this.modules.timers.after(ANSWER_MS, () => resolve(false));
      void this.knowsAllJobs(peer).then(resolve).finally(cancelTimeout);
    });
  }

  private async knowsAllJobs(peer: NodeId): Promise<boolean> {
    try {
      // Who misses records can't say of a job that it never was.
      for await (const _none of this.modules.fetch(peer, { jobId: 'never', throughSlot: '0' }));
      return true;
    } catch {
      return false;
    }
  }

  private peersInOrder(): readonly NodeId[] {
    const { history } = this.modules;
    const peerIds = this.modules.peerIds();
    const preferredId = history.missing?.preferredId;
    return [...peerIds.filter((id) => id === preferredId), ...peerIds.filter((id) => id !== preferredId)];
  }

  private async fill(): Promise<void> {
    if (this.filling) return;
    this.filling = true;
    try {
      for (const peer of this.peersInOrder()) {
        // Another snapshot may have made it wider meanwhile.
        while (this.isOpen && !this.stopped && (await this.fillFrom(peer)));
      }
    } finally {
      this.filling = false;
    }
    if (!this.isOpen || this.stopped) return;
    this.modules.logger.warn(
      {},
      'records of finished jobs are missing here and no other member gives them now: tried again',
    );
    this.cancelRetry = this.modules.timers.after(RETRY_MS, () => void this.fill());
  }

  /** True when the member gave all that was missing when it was asked. */
  private async fillFrom(peer: NodeId): Promise<boolean> {
    const { history, logger } = this.modules;
    const { missing } = history;
    if (missing === undefined) return true;
    const { from, throughSlot } = missing;
    let count = 0;
    try {
      const query = { fromSlot: String(from.slot), fromPart: from.part, throughSlot: String(throughSlot) };
      for await (const response of this.modules.fetch(peer, query)) {
        if (this.stopped) return false;
        const blocks = response.blocks.map((block) => ({ ...block, slot: unsignedFromWire(block.slot, 'slot') }));
        const last = blocks.at(-1) ?? from;
        await history.fetched(blocks, { slot: last.slot, part: last.part + 1 });
        count += blocks.length;
      }
      await history.fetched([], { slot: throughSlot + 1, part: 0 });
      logger.info({ peer, blocks: count }, 'finished jobs that were missing here are back');
      return true;
    } catch (error) {
      const incomplete = error instanceof RpcError && error.reason === 'HISTORY_INCOMPLETE';
      logger.debug({ error, peer, incomplete }, 'a member did not give all of its history');
      return false;
    }
  }
}
