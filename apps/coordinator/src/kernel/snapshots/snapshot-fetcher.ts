import { assert } from '@synod/base';
import type { CancelTimer, Logger, Timers } from '@synod/base';
import type { NodeId, Slot } from '@synod/consensus';
import { unsignedFromWire } from '@synod/contracts';
import type { JobsStateMachine } from '@synod/jobs';
import type { CheckpointRecord, CheckpointState, SnapshotOffer } from '@synod/storage';
import type { WireFetchSnapshotResponse } from '@synod/wire';
import type { SnapshotProgress } from '../member-status.js';
import { isDamage } from '../state/load-state.js';
import type { SnapshotPort } from '../replica/replica-host.js';
import type { CompleteSnapshot, IncomingSnapshot, SnapshotInbox } from './snapshot-source.js';

/**
 * Asks for a snapshot that was taken at a log slot higher than `aboveSlot`. The other fields are used to resume a
 * partial download.
 */
export interface SnapshotRequest {
  readonly aboveSlot: Slot;
  readonly resumeSnapshotId: string;
  readonly fromChunk: number;
}

export interface SnapshotFetcherModules {
  readonly inbox: SnapshotInbox;
  /** Snapshots of another cluster or group are refused. */
  readonly clusterId: string;
  readonly groupId: number;
  /** Streams a snapshot from a member. The stream ends when `signal` aborts. */
  readonly fetch: (
    peer: NodeId,
    request: SnapshotRequest,
    signal: AbortSignal,
  ) => AsyncIterable<WireFetchSnapshotResponse>;
  /** Builds a state machine from the records. Rejects if they are damaged or don't match the state hash. */
  readonly restore: (
    of: { readonly slot: Slot; readonly stateHash: string },
    records: AsyncIterable<readonly CheckpointRecord[]>,
  ) => Promise<JobsStateMachine>;
  /** Replaces the current state with the restored one, and the checkpoint with the snapshot's records. */
  readonly install: (
    machine: JobsStateMachine,
    checkpoint: CheckpointState,
    records: () => AsyncIterable<readonly CheckpointRecord[]>,
    from: NodeId,
  ) => Promise<void>;
  /** Whether the disk has room for a snapshot. */
  readonly hasRoom: () => boolean;
  readonly received: (slot: Slot) => void;
  readonly failed: (peer: NodeId) => void;
  readonly installed: (slot: Slot) => void;
  /**
   * Called when an installation fails halfway. Neither the old nor the new state is complete, so the process must exit.
   */
  readonly installFailed: (error: unknown) => void;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** A transfer is aborted when the member sends nothing for this long. */
const IDLE_TIMEOUT_MS = 10_000;
/** Pause after a failure, before the next member is asked. */
const FAILURE_PAUSE_MS = 500;

/** A snapshot that is being downloaded. */
interface Download {
  readonly offer: SnapshotOffer;
  readonly incoming: IncomingSnapshot;
}

interface Ready {
  readonly offer: SnapshotOffer;
  readonly snapshot: CompleteSnapshot;
  readonly machine: JobsStateMachine;
  readonly from: NodeId;
}

/**
 * Fetches and installs snapshots for the consensus core, one at a time. The chunks of a broken transfer are kept, and
 * the next transfer resumes after them if the member still has that snapshot. A snapshot counts as received only when
 * its state has been restored and matches its hash.
 */
export class SnapshotFetcher implements SnapshotPort {
  private fetching: { readonly from: NodeId; readonly abort: AbortController } | undefined;
  private download: Download | undefined;
  /** The snapshot that has arrived whole, while its state is being built. */
  private restoring: SnapshotOffer | undefined;
  private ready: Ready | undefined;
  private installing = false;
  private cleared: Promise<void> = Promise.resolve();
  private stopped = false;
  private cancelPause: CancelTimer = () => undefined;

  constructor(private readonly modules: SnapshotFetcherModules) {}

  /** The progress of the current snapshot; undefined if none is being fetched or installed. */
  get progress(): SnapshotProgress | undefined {
    const from = this.fetching?.from ?? this.ready?.from;
    if (from === undefined) return undefined;
    const whole = this.ready?.offer ?? this.restoring;
    const offer = whole ?? this.download?.offer;
    return {
      fromId: from,
      slot: offer?.slot ?? 0,
      receivedRecords: whole?.records ?? receivedRecords(this.download),
      totalRecords: offer?.records ?? 0,
      installing: this.installing,
    };
  }

  fetch(peer: NodeId, aboveSlot: Slot): void {
    assert(this.fetching === undefined && this.ready === undefined, 'one snapshot at a time is fetched');
    const abort = new AbortController();
    this.fetching = { from: peer, abort };
    void this.run(peer, aboveSlot, abort);
  }

  install(slot: Slot): void {
    const { ready } = this;
    assert(ready !== undefined && ready.offer.slot === slot, 'the snapshot to install has been received');
    this.installing = true;
    void this.runInstall(ready);
  }

  discard(slot: Slot): void {
    this.modules.logger.info({ slot }, 'the snapshot is no longer needed and is discarded');
    const dropped = this.ready;
    this.ready = undefined;
    void dropped?.snapshot.close();
    this.clear();
  }

  stop(): void {
    this.stopped = true;
    this.cancelPause();
    this.fetching?.abort.abort();
  }

  private async run(peer: NodeId, aboveSlot: Slot, abort: AbortController): Promise<void> {
    const { logger, restore } = this.modules;
    try {
      await this.cleared;
      if (!this.modules.hasRoom()) throw new Error('there is no room on the disk for a snapshot');
      logger.info({ peer }, 'this coordinator is far behind and fetches a snapshot');
      const { offer, incoming } = await this.receive(peer, aboveSlot, abort);
      logger.info({ peer, slot: offer.slot, records: offer.records }, 'a snapshot was received and is being restored');
      // Whether the snapshot turns out intact or damaged, there is nothing left to resume.
      this.download = undefined;
      this.restoring = offer;
      const snapshot = await incoming.complete();
      const machine = await restore(offer, snapshot.records());
      if (this.stopped) return;
      this.fetching = undefined;
      this.ready = { offer, snapshot, machine, from: peer };
      this.modules.received(offer.slot);
    } catch (error) {
      if (isDamage(error)) {
        logger.error({ error, peer }, 'a snapshot is damaged and is dropped');
        this.download = undefined;
        this.clear();
      } else logger.warn({ error, peer, kept: this.download?.incoming.nextChunk ?? 0 }, 'a snapshot transfer failed');
      this.pauseAndFail(peer);
    } finally {
      this.restoring = undefined;
    }
  }

  /**
   * Reports a failed download to the consensus core after a pause. The core then asks the next member at once, so
   * without the pause it would loop rapidly while all members refuse.
   */
  private pauseAndFail(peer: NodeId): void {
    if (this.stopped) return;
    this.cancelPause = this.modules.timers.after(FAILURE_PAUSE_MS, () => {
      this.fetching = undefined;
      this.modules.failed(peer);
    });
  }

  private async receive(peer: NodeId, aboveSlot: Slot, abort: AbortController): Promise<Download> {
    if (this.download !== undefined && this.download.offer.slot <= aboveSlot) this.download = undefined;
    // The download may take two requests. The first chunk tells which snapshot the peer is sending. If an earlier
    // process already saved part of that snapshot, the first request is abandoned, and a second one asks for only the
    // missing chunks.
    for (let round = 0; this.download?.incoming.hasAll !== true && round < 2; round += 1) {
      await this.receiveFrom(peer, aboveSlot, abort);
    }
    const { download } = this;
    if (download?.incoming.hasAll !== true) throw new Error('the snapshot ended before its last chunk');
    return download;
  }

  /**
   * Receives chunks from the peer. Returns early if a chunk is already stored, so that the caller can send a new
   * request that starts at the first missing chunk.
   */
  private async receiveFrom(peer: NodeId, aboveSlot: Slot, abort: AbortController): Promise<void> {
    const { timers } = this.modules;
    const watch = (): CancelTimer =>
      timers.after(IDLE_TIMEOUT_MS, () => {
        abort.abort();
      });
    const resumeSnapshotId = this.download?.offer.snapshotId ?? '';
    const request = { aboveSlot, resumeSnapshotId, fromChunk: this.download?.incoming.nextChunk ?? 0 };
    const fragments: Uint8Array[] = [];
    let cancelWatch = watch();
    try {
      for await (const response of this.modules.fetch(peer, request, abort.signal)) {
        cancelWatch();
        if (response.fragment.length > 0) fragments.push(response.fragment);
        else if (!(await this.take(withFragments(response, fragments.splice(0)), aboveSlot))) return;
        cancelWatch = watch();
      }
    } finally {
      cancelWatch();
    }
  }

  private async take(response: WireFetchSnapshotResponse, aboveSlot: Slot): Promise<boolean> {
    if (response.preparing) return true;
    const { clusterId, groupId } = this.modules;
    const offer = { clusterId, groupId, ...offerOf(response) };
    if (this.download?.offer.snapshotId !== offer.snapshotId) {
      if (offer.slot <= aboveSlot) throw new Error('the snapshot is not newer than the local state');
      this.download = undefined;
      this.download = { offer, incoming: await this.modules.inbox.receive(offer) };
    }
    const { chunkIndex, data, checksum } = response;
    return this.download.incoming.add(chunkIndex, data, checksum);
  }

  private async runInstall({ offer, snapshot, machine, from }: Ready): Promise<void> {
    const { slot, stateHash, records } = offer;
    try {
      await this.modules.install(machine, { slot, stateHash, records }, () => snapshot.records(), from);
    } catch (error) {
      // A failure during shutdown needs no report: after a restart, the member fetches another snapshot.
      if (!this.stopped) this.modules.installFailed(error);
      return;
    }
    await snapshot.close();
    this.ready = undefined;
    this.installing = false;
    this.modules.logger.info({ slot, from }, 'a snapshot replaced the state');
    this.clear();
    this.modules.installed(slot);
  }

  /** Deletes the downloaded files in the background. The next transfer waits for the deletion. */
  private clear(): void {
    this.cleared = this.cleared
      .then(() => this.modules.inbox.discardIncoming())
      .catch((error: unknown) => {
        this.modules.logger.warn({ error }, 'the files of a snapshot could not be removed');
      });
  }
}

function withFragments(
  response: WireFetchSnapshotResponse,
  fragments: readonly Uint8Array[],
): WireFetchSnapshotResponse {
  return fragments.length === 0 ? response : { ...response, data: Buffer.concat([...fragments, response.data]) };
}

function offerOf({
  snapshotId,
  slot,
  stateHash,
  recordCount,
  chunkCount,
}: WireFetchSnapshotResponse): Omit<SnapshotOffer, 'clusterId' | 'groupId'> {
  const records = unsignedFromWire(recordCount, 'record_count');
  return { snapshotId, slot: unsignedFromWire(slot, 'slot'), stateHash, records, chunks: chunkCount };
}

/** Estimates how many records have arrived, assuming chunks of equal size. */
function receivedRecords(download: Download | undefined): number {
  if (download === undefined) return 0;
  const { offer, incoming } = download;
  return Math.floor((offer.records * incoming.nextChunk) / Math.max(1, offer.chunks));
}
