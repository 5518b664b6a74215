import { sleep } from '@synod/base';
import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type { NodeId, ReplicaStatus, Slot } from '@synod/consensus';
import { unsignedFromWire } from '@synod/contracts';
import { apiError } from '@synod/rpc';
import { StorageError } from '@synod/storage';
import type { SnapshotOffer } from '@synod/storage';
import type { WireFetchSnapshotRequest, WireFetchSnapshotResponseInput } from '@synod/wire';
import { isReachable } from '../replica/fitness.js';
import type { OutgoingSnapshot, SnapshotChunk, SnapshotSource } from './snapshot-source.js';

export interface SnapshotServerModules {
  readonly source: SnapshotSource;
  readonly status: () => ReplicaStatus | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/**
 * The most snapshots that are sent at once. Each transfer takes disk and network capacity away from log replication.
 */
const MAX_TRANSFERS = 2;
const RETRY_AFTER_MS = 2_000;
/**
 * The pause between sending two chunks of a snapshot. Sending one chunk (about 1 MiB) blocks this process for about 3
 * ms. Without pauses the whole cluster could slow down, because this member may be the leader or be needed for a
 * quorum. The pause also keeps a transfer below the rate of a gigabit link.
 */
const CHUNK_INTERVAL_MS = 10;
/**
 * A larger chunk is sent in fragments. A chunk holds whole records, and one workflow with its results can exceed the
 * limit of a message.
 */
const FRAGMENT_BYTES = 2 * 2 ** 20;
/**
 * How often a keepalive is sent to a member that is waiting for a snapshot to be created. This interval must stay well
 * below that member's timeout.
 */
const PREPARING_INTERVAL_MS = 2_000;
/**
 * A member that fetched a snapshot needs the log entries that follow it. They are kept for that member for at most this
 * long, which is enough to fetch and restore a full backlog on a slow machine.
 */
const MAX_HOLD_MS = 30 * 60_000;
/** A member counts as caught up when it is at most this many slots behind. */
const CAUGHT_UP_SLOTS = 2_000;

interface Hold {
  slot: Slot;
  sinceMs: number;
  streams: number;
}

/**
 * Sends snapshots of this node's checkpoint to members that have fallen behind. It also tracks which log entries those
 * members need after the snapshot, so that the entries aren't deleted before they have caught up (pitfall P19 in
 * docs/internals/mutants.md).
 */
export class SnapshotServer {
  private readonly holds = new Map<NodeId, Hold>();
  private transfers = 0;

  constructor(private readonly modules: SnapshotServerModules) {}

  get transferCount(): number {
    return this.transfers;
  }

  /**
   * Streams a snapshot to `peer`. Each chunk is read from disk only after the previous one was consumed. Throws
   * SNAPSHOT_UNAVAILABLE if this node has no checkpoint later than `request.aboveSlot`. Throws TOO_MANY_TRANSFERS if
   * `MAX_TRANSFERS` snapshots are already being sent.
   */
  async *serve(peer: NodeId, request: WireFetchSnapshotRequest): AsyncGenerator<WireFetchSnapshotResponseInput> {
    if (this.transfers >= MAX_TRANSFERS) {
      throw apiError('TOO_MANY_TRANSFERS', 'this coordinator serves other snapshots now', {
        retryAfterMs: RETRY_AFTER_MS,
      });
    }
    this.transfers += 1;
    let hold: Hold | undefined;
    let creating: Promise<OutgoingSnapshot | undefined> = Promise.resolve(undefined);
    let snapshot: OutgoingSnapshot | undefined;
    try {
      const aboveSlot = unsignedFromWire(request.aboveSlot, 'above_slot');
      // The peer will need the log entries that follow the checkpoint. Protect them from deletion now, because creating
      // the snapshot takes a while.
      hold = this.holdFor(peer, this.modules.status()?.imageSlot ?? 0);
      creating = this.modules.source.latest({ aboveSlot, resumeId: request.resumeSnapshotId });
      yield* this.keepalives(creating);
      snapshot = await creating;
      if (snapshot === undefined) {
        throw apiError('SNAPSHOT_UNAVAILABLE', `this coordinator has no checkpoint above slot ${String(aboveSlot)}`);
      }
      hold.slot = snapshot.info.slot;
      yield* this.chunks(peer, snapshot, request);
    } finally {
      this.transfers -= 1;
      if (hold !== undefined) hold.streams -= 1;
      if (snapshot === undefined && hold?.streams === 0) this.holds.delete(peer);
      // Close the snapshot even if the peer disconnected while it was being created.
      await creating.then(
        (created) => created?.close(),
        () => undefined,
      );
    }
  }

  /**
   * Yields keepalive messages until the snapshot has been created, or creating it has failed. Without them, the waiting
   * peer would time out on a large snapshot.
   */
  private async *keepalives(creating: Promise<unknown>): AsyncGenerator<WireFetchSnapshotResponseInput> {
    const settled = creating.then(
      () => true,
      () => true,
    );
    let cancel: CancelTimer = () => undefined;
    const keepaliveDue = (): Promise<false> =>
      new Promise((resolve) => {
        cancel = this.modules.timers.after(PREPARING_INTERVAL_MS, () => {
          resolve(false);
        });
      });
    try {
      while (!(await Promise.race([settled, keepaliveDue()]))) {
        yield { preparing: true };
      }
    } finally {
      cancel();
    }
  }

  private async *chunks(
    peer: NodeId,
    snapshot: OutgoingSnapshot,
    { resumeSnapshotId, fromChunk, acceptsFragments }: WireFetchSnapshotRequest,
  ): AsyncGenerator<WireFetchSnapshotResponseInput> {
    const { source, timers, logger } = this.modules;
    const { snapshotId, chunks } = snapshot.info;
    const from = snapshotId === resumeSnapshotId ? fromChunk : 0;
    logger.info({ peer, snapshotId, chunks, fromChunk: from }, 'a member fetches a snapshot from here');
    try {
      for (let index = from; index < chunks; index += 1) {
        if (index > from) await sleep(timers, CHUNK_INTERVAL_MS);
        const chunk = await snapshot.chunk(index);
        let { data } = chunk;
        for (; acceptsFragments && data.length > FRAGMENT_BYTES; data = data.subarray(FRAGMENT_BYTES)) {
          yield { fragment: data.subarray(0, FRAGMENT_BYTES) };
        }
        yield toWire(snapshot.info, { ...chunk, data });
      }
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      logger.error({ error, snapshotId }, 'a snapshot for others is damaged on the disk and will be recreated');
      await source.forgetOutgoing(snapshotId);
      throw apiError('SNAPSHOT_DAMAGED', 'the snapshot could not be read here: ask again');
    }
    logger.info({ peer, snapshotId }, 'a member has fetched a snapshot from here');
  }

  /**
   * Returns one slot for each member that is catching up from a snapshot. The log entries after that slot must be kept
   * for the member.
   */
  servedSlots(): readonly Slot[] {
    const status = this.modules.status();
    if (status === undefined) return [];
    const nowMs = this.modules.clock.monotonicMs();
    const slots: Slot[] = [];
    for (const [peer, hold] of this.holds) {
      const known = status.peers.find(({ nodeId }) => nodeId === peer);
      const reachedSlot = known?.chosenThroughSlot ?? 0;
      const at = Math.max(hold.slot, reachedSlot);
      const gone = known === undefined || !isReachable(known, nowMs);
      // Stop keeping log entries for a peer that is unreachable, has taken too long or has caught up. Judge "caught up"
      // by the slot that the peer reports. A finished download isn't enough, because the log keeps growing while the
      // peer restores the snapshot.
      const over = gone || nowMs - hold.sinceMs > MAX_HOLD_MS || reachedSlot >= status.appliedSlot - CAUGHT_UP_SLOTS;
      if (over && hold.streams === 0) this.holds.delete(peer);
      else slots.push(at);
    }
    return slots;
  }

  private holdFor(peer: NodeId, slot: Slot): Hold {
    // A `Hold` keeps the log entries that one peer needs from being deleted. Reuse the peer's existing `Hold`, so that
    // its count of open snapshot streams isn't lost.
    const hold = this.holds.get(peer) ?? { slot, sinceMs: 0, streams: 0 };
    hold.slot = slot;
    hold.sinceMs = this.modules.clock.monotonicMs();
    hold.streams += 1;
    this.holds.set(peer, hold);
    return hold;
  }
}

function toWire(offer: SnapshotOffer, { index, data, checksum }: SnapshotChunk): WireFetchSnapshotResponseInput {
  return {
    snapshotId: offer.snapshotId,
    slot: String(offer.slot),
    stateHash: offer.stateHash,
    recordCount: String(offer.records),
    chunkIndex: index,
    chunkCount: offer.chunks,
    data: Buffer.from(data.buffer, data.byteOffset, data.byteLength),
    checksum,
  };
}
