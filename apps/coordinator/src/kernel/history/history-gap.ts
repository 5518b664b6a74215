import type { CancelTimer, Logger, Timers } from '@synod/base';
import type { NodeId } from '@synod/consensus';
import { decodeJobRecords, RequestRefusedError, unsignedFromWire } from '@synod/contracts';
import type { JobId, JobRecord } from '@synod/jobs';
import { RpcError } from '@synod/rpc';
import type { WireFetchHistoryRequestInput, WireFetchHistoryResponse } from '@synod/wire';
import type { History } from './history.js';

/**
 * A request for finished jobs from another member's history: either one job by id, or all jobs from a range of log
 * slots.
 */
export type HistoryQuery = Pick<
  WireFetchHistoryRequestInput,
  'jobId' | 'fromSlot' | 'fromPart' | 'throughSlot' | 'acceptsRemovals'
>;

export interface HistoryGapModules {
  readonly history: Pick<
    History,
    | 'missing'
    | 'isWritable'
    | 'component'
    | 'onMissing'
    | 'skipTo'
    | 'startOver'
    | 'fetched'
    | 'inheritLosses'
    | 'inheritRemovals'
    | 'damagedBlocks'
    | 'discardUnrepaired'
    | 'abandonMissing'
  >;
  /** False while the state is loading, when `peerIds` may lack the members that joined later. */
  readonly knowsMembers: () => boolean;
  readonly peerIds: () => readonly NodeId[];
  readonly fetch: (peer: NodeId, query: HistoryQuery) => AsyncIterable<WireFetchHistoryResponse>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** The delay before retrying when no other member could supply all the missing records of finished jobs. */
const RETRY_MS = 1_000;
/**
 * After this many retries in a row in which every other member has answered that it lacks the jobs too, they count as
 * lost. That takes ten minutes, in which a member may catch up or be restarted with its history.
 */
export const RETRIES_BEFORE_LOSS = 600;
const RETRIES_PER_LOG_LINE = 60;
const RETRY_AFTER_MS = 500;
/** How long another member may take to answer whether its history is complete. */
const ANSWER_TIMEOUT_MS = 1_000;

/**
 * Fetches the finished jobs that this coordinator's history lacks after a snapshot was installed. A snapshot holds no
 * history, so the jobs that left the replicated state while this coordinator lagged are missing. They are fetched from
 * other members in the background, and the fetch resumes after a restart. Meanwhile, no query is answered from
 * incomplete data. Jobs that this coordinator could not write, or can no longer read, are fetched in the same way.
 */
export class HistoryGap {
  private filling = false;
  private lastFill: Promise<unknown> = Promise.resolve();
  private stopped = false;
  private cancelRetry: CancelTimer | undefined;
  private retries = 0;
  private hopelessRetries = 0;

  constructor(private readonly modules: HistoryGapModules) {
    modules.history.onMissing(() => this.fillLater());
  }

  /**
   * True while this coordinator's history lacks some finished jobs. A job that isn't found locally may then still
   * exist, and job lists would be incomplete.
   */
  get isOpen(): boolean {
    return this.modules.history.missing !== undefined;
  }

  stop(): void {
    this.stopped = true;
    this.cancelRetry?.();
  }

  /**
   * Records on disk that the history lacks the finished jobs up to log slot `slot`. Await this before installing the
   * snapshot of that slot.
   */
  open(slot: number, preferredId: NodeId): Promise<void> {
    return this.modules.history.skipTo(slot, preferredId);
  }

  /** Like `open`, but gives up the jobs that the history already has too. Waits for a fetch that is under way. */
  async openFromStart(slot: number, preferredId: NodeId): Promise<void> {
    while (this.filling) await this.lastFill;
    await this.exclusively(() => this.modules.history.startOver(slot, preferredId));
  }

  /** Starts fetching the missing job records in the background. Called at startup and after installing a snapshot. */
  startFilling(): void {
    this.modules.history.component.run(() => this.fill());
  }

  /**
   * Asks the other members for a finished job that may be missing from the local history. Returns undefined if the
   * local history is complete, or if a member with a complete history doesn't know the job. Rejects with `noLeader` if
   * no member with a complete history answers.
   */
  async find(jobId: JobId): Promise<JobRecord | undefined> {
    const { missing } = this.modules.history;
    if (missing === undefined) return undefined;
    // Tell the other member up to which log slot this coordinator's history is incomplete. A member that has not
    // applied that slot yet might not know the job either. It then refuses the query, instead of wrongly answering "not
    // found".
    const query = { jobId, throughSlot: String(missing.throughSlot) };
    for (const peer of this.peersInOrder()) {
      try {
        for await (const { blocks } of this.modules.fetch(peer, query)) {
          const [block] = blocks;
          if (block !== undefined) return decodeJobRecords(block.records)[0];
        }
        return undefined;
      } catch (error) {
        this.modules.logger.debug({ error, peer }, 'a member could not look up a job in its history');
      }
    }
    throw new RequestRefusedError({ code: 'noLeader', retryAfterMs: RETRY_AFTER_MS });
  }

  /** Whether the peer has the records of all finished jobs. False if it doesn't answer in time. */
  isCompleteAt(peer: NodeId): Promise<boolean> {
    return new Promise((resolve) => {
      const cancelTimeout = this.modules.timers.after(ANSWER_TIMEOUT_MS, () => resolve(false));
      void this.knowsAllJobs(peer).then(resolve).finally(cancelTimeout);
    });
  }

  private async knowsAllJobs(peer: NodeId): Promise<boolean> {
    try {
      // Test the peer by asking for a job id that can't exist. A peer with a complete history answers "not found". A
      // peer with an incomplete history refuses the query, which throws.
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

  private fillLater(): void {
    if (this.stopped) return;
    this.cancelRetry ??= this.modules.timers.after(RETRY_MS, () => {
      this.cancelRetry = undefined;
      this.startFilling();
    });
  }

  private async fill(): Promise<void> {
    if (this.filling) return;
    try {
      if (this.modules.history.isWritable) await this.exclusively(() => this.fillOrAbandon());
    } finally {
      if (this.isOpen) this.fillLater();
      else this.retries = this.hopelessRetries = 0;
    }
  }

  /** Runs `step`, and lets no fetch start until it has ended. */
  private exclusively(step: () => Promise<void>): Promise<void> {
    this.filling = true;
    const done = step().finally(() => (this.filling = false));
    this.lastFill = done.catch(() => undefined);
    return done;
  }

  private async fillOrAbandon(): Promise<void> {
    const { history, knowsMembers, logger } = this.modules;
    const peers = this.peersInOrder();
    let isHopeless = knowsMembers();
    for (const peer of peers) {
      // Keep fetching until no finished jobs are missing. One fetch may not be enough: if a snapshot is installed
      // meanwhile, the jobs that left the replicated state before that snapshot are missing too.
      let outcome = 'supplied';
      while (this.isOpen && !this.stopped && outcome === 'supplied') outcome = await this.fillFrom(peer);
      isHopeless &&= outcome === 'lacking';
    }
    if (!this.isOpen || this.stopped) return;
    // Jobs that are missing only because of a snapshot are never given up: the member that sent it has or counts them.
    const mayAbandon = isHopeless && history.missing?.droppedJobs !== undefined;
    this.hopelessRetries = mayAbandon ? this.hopelessRetries + 1 : 0;
    if (mayAbandon && (peers.length === 0 || this.hopelessRetries >= RETRIES_BEFORE_LOSS))
      return history.abandonMissing();
    if (this.retries % RETRIES_PER_LOG_LINE === 0)
      logger.warn({}, 'records of finished jobs are missing and no other member can supply them now: retrying');
    this.retries += 1;
  }

  /**
   * Fetches the finished jobs that this coordinator's history lacks from one member. `lacking` means that the member
   * has answered, but doesn't have all of them.
   */
  private async fillFrom(peer: NodeId): Promise<'supplied' | 'lacking' | 'failed'> {
    const { history, logger } = this.modules;
    const { missing } = history;
    if (missing === undefined) return 'supplied';
    const { from, throughSlot } = missing;
    const damaged = history.damagedBlocks.filter(
      ({ slot, part }) => slot <= throughSlot && (slot > from.slot || (slot === from.slot && part >= from.part)),
    );
    let count = 0;
    let removals: Uint8Array | undefined;
    try {
      const query = { fromSlot: String(from.slot), fromPart: from.part, throughSlot: String(throughSlot) };
      for await (const response of this.modules.fetch(peer, { ...query, acceptsRemovals: true })) {
        if (this.stopped) return 'failed';
        if (response.removals.length > 0) removals = response.removals;
        const blocks = response.blocks.map((block) => ({ ...block, slot: unsignedFromWire(block.slot, 'slot') }));
        const lostJobs = Number(response.lostJobs ?? 0);
        if (lostJobs > 0) await history.inheritLosses({ fromSlot: from.slot, throughSlot }, lostJobs);
        const last = blocks.at(-1);
        if (last !== undefined) await history.fetched(blocks, { slot: last.slot, part: last.part + 1 });
        count += blocks.length;
      }
      await history.discardUnrepaired(damaged);
      await history.inheritRemovals(removals);
      await history.fetched([], { slot: throughSlot + 1, part: 0 });
      logger.info({ peer, blocks: count }, 'fetched the missing finished jobs');
      return 'supplied';
    } catch (error) {
      const incomplete = error instanceof RpcError && error.reason === 'HISTORY_INCOMPLETE';
      logger.debug({ error, peer, incomplete }, 'a member did not send all of the requested history');
      return incomplete ? 'lacking' : 'failed';
    }
  }
}
