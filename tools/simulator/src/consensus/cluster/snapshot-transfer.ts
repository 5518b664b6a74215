import type { NodeId, Slot } from '@synod/consensus';
import type { VirtualClock } from '@synod/testkit';
import type { Counts } from '../../common/counts.js';
import type { StoredCheckpoint } from './checkpoint-store.js';
import { hashOf } from './checkpoint-store.js';
import { latin1 } from './key-value.js';
import type { SnapshotBody } from './packet.js';

export interface TransferModules {
  readonly clock: VirtualClock;
  readonly events: Counts;
  readonly chunkBytes: number;
  readonly send: (to: NodeId, body: SnapshotBody) => void;
  /** Returns the durable checkpoint, or undefined if it is missing or damaged. */
  readonly checkpoint: () => StoredCheckpoint | undefined;
  readonly received: (slot: Slot) => void;
  readonly failed: (peer: NodeId) => void;
}

/** The chunks of a snapshot received so far. They survive a broken transfer, so that it can resume from any peer. */
interface Partial {
  readonly slot: Slot;
  readonly hash: string;
  readonly chunkCount: number;
  readonly chunks: string[];
}

interface Asking {
  readonly peer: NodeId;
  readonly transfer: number;
  readonly aboveSlot: Slot;
  /** The number of chunks that had already been received when this transfer started. */
  readonly resumedFrom: number;
  unanswered: number;
  resumeCounted: boolean;
}

const ASK_AGAIN_AFTER_MS = 60;
const MAX_UNANSWERED_REQUESTS = 5;
/** How many checkpoints a server keeps for peers that are still downloading them. */
const MAX_PINNED = 3;

/**
 * Transfers snapshots between hosts. It requests one chunk at a time, retries lost chunks and resumes broken transfers.
 */
export class SnapshotTransfer {
  private asking: Asking | undefined;
  private partial: Partial | undefined;
  private whole: StoredCheckpoint | undefined;
  private transfers = 0;
  private pinned: StoredCheckpoint[] = [];

  constructor(private readonly modules: TransferModules) {}

  get peer(): NodeId | undefined {
    return this.asking?.peer;
  }

  /** Starts fetching a snapshot newer than `aboveSlot` from a peer. Called when the Paxos replica asks for one. */
  fetch(peer: NodeId, aboveSlot: Slot): void {
    this.transfers += 1;
    if (this.partial !== undefined && this.partial.slot <= aboveSlot) this.partial = undefined;
    const resumedFrom = this.partial?.chunks.length ?? 0;
    this.asking = { peer, transfer: this.transfers, aboveSlot, resumedFrom, unanswered: 0, resumeCounted: false };
    this.ask(this.asking);
  }

  /** Removes and returns the received snapshot. Called when the Paxos replica decides to install or discard it. */
  take(slot: Slot): StoredCheckpoint | undefined {
    const { whole } = this;
    if (whole?.slot !== slot) return undefined;
    this.whole = undefined;
    return whole;
  }

  /** Simulates a crash: forgets the received chunks, and the checkpoints kept for peers that are downloading them. */
  crash(): void {
    this.asking = undefined;
    this.partial = undefined;
    this.whole = undefined;
    this.pinned = [];
  }

  receive(from: NodeId, body: SnapshotBody): void {
    switch (body.type) {
      case 'ask':
        return this.serve(from, body);
      case 'none':
        if (this.asking?.transfer === body.transfer && this.asking.peer === from) this.fail(this.asking);
        return;
      case 'chunk':
        if (this.asking?.transfer === body.transfer && this.asking.peer === from) this.keep(this.asking, body);
        return;
    }
  }

  private ask(asking: Asking): void {
    const { partial } = this;
    const nextChunk = partial?.chunks.length ?? 0;
    this.modules.send(asking.peer, {
      type: 'ask',
      transfer: asking.transfer,
      aboveSlot: asking.aboveSlot,
      slot: partial?.slot,
      hash: partial?.hash ?? '',
      nextChunk,
    });
    this.modules.clock.after(ASK_AGAIN_AFTER_MS, () => {
      if (this.asking !== asking || (this.partial?.chunks.length ?? 0) > nextChunk) return;
      asking.unanswered += 1;
      if (asking.unanswered >= MAX_UNANSWERED_REQUESTS) return this.fail(asking);
      this.ask(asking);
    });
  }

  private fail({ peer }: Asking): void {
    this.asking = undefined;
    this.modules.events.add('snapshotsBroken');
    this.modules.failed(peer);
  }

  private keep(asking: Asking, chunk: Extract<SnapshotBody, { type: 'chunk' }>): void {
    if (this.partial?.slot !== chunk.slot || this.partial.hash !== chunk.hash) {
      this.partial = { slot: chunk.slot, hash: chunk.hash, chunkCount: chunk.chunkCount, chunks: [] };
    }
    const { partial } = this;
    if (chunk.chunkIndex !== partial.chunks.length) return;
    if (asking.resumedFrom > 0 && chunk.chunkIndex === asking.resumedFrom && !asking.resumeCounted) {
      asking.resumeCounted = true;
      this.modules.events.add('snapshotsResumed');
    }
    partial.chunks.push(chunk.content);
    asking.unanswered = 0;
    if (partial.chunks.length < partial.chunkCount) return this.ask(asking);
    this.finish(asking, partial);
  }

  private finish(asking: Asking, partial: Partial): void {
    this.partial = undefined;
    const content = Buffer.from(partial.chunks.join(''), 'latin1');
    if (hashOf(content) !== partial.hash) return this.fail(asking);
    this.asking = undefined;
    this.whole = { slot: partial.slot, content, hash: partial.hash };
    this.modules.received(partial.slot);
  }

  private serve(
    from: NodeId,
    { transfer, aboveSlot, slot, hash, nextChunk }: Extract<SnapshotBody, { type: 'ask' }>,
  ): void {
    const { chunkBytes, events, send } = this.modules;
    const current = this.modules.checkpoint();
    const asked = [...this.pinned, ...(current === undefined ? [] : [current])].find(
      (checkpoint) => checkpoint.slot === slot && checkpoint.hash === hash,
    );
    const checkpoint = asked ?? (current !== undefined && current.slot > aboveSlot ? current : undefined);
    if (checkpoint === undefined) return send(from, { type: 'none', transfer });
    this.pin(checkpoint);
    const chunkIndex = checkpoint === asked ? nextChunk : 0;
    const chunkCount = Math.max(1, Math.ceil(checkpoint.content.length / chunkBytes));
    const chunk = checkpoint.content.subarray(chunkIndex * chunkBytes, (chunkIndex + 1) * chunkBytes);
    events.add('snapshotChunksServed');
    send(from, {
      type: 'chunk',
      transfer,
      slot: checkpoint.slot,
      hash: checkpoint.hash,
      chunkIndex,
      chunkCount,
      content: latin1(chunk),
    });
  }

  private pin(checkpoint: StoredCheckpoint): void {
    if (this.pinned.some(({ slot }) => slot === checkpoint.slot)) return;
    this.pinned.push(checkpoint);
    if (this.pinned.length > MAX_PINNED) this.pinned.shift();
  }
}
