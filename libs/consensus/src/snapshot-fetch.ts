import { assert } from '@synod/base';
import type { Acceptor } from './acceptor.js';
import type { Environment } from './environment.js';
import type { NodeId, Slot } from './types.js';

/** If only the leader is known to have a snapshot, wait this many resend periods for another peer before asking it. */
const PATIENCE_IN_RESENDS = 2;

/**
 * The requesting side of snapshots. The host runs one transfer at a time, outside the core's messages.
 *
 * A transfer may take minutes, so there is no timeout here: the host reports a failure when no more bytes arrive.
 * Replication continues in the meantime, and if log entries close the gap first, the snapshot is discarded. Whether to
 * install is decided once, when the snapshot has arrived.
 */
export class SnapshotFetch {
  private from: NodeId | undefined;
  private attempts = 0;
  private installed = false;
  private notBeforeMs = 0;
  private onlyLeaderSinceMs: number | undefined;

  constructor(
    private readonly env: Environment,
    private readonly acceptor: Acceptor,
  ) {}

  get isUnderWay(): boolean {
    return this.from !== undefined;
  }

  /** True if a snapshot was installed since this replica started. */
  get hasInstalled(): boolean {
    return this.installed;
  }

  /**
   * Asks one of `holders` for a snapshot, unless a transfer is running. The leader is asked last because it is the
   * busiest. A member that has just started sees the leader first, so it waits briefly for the other peers.
   */
  request(holders: readonly NodeId[]): void {
    const { env, acceptor } = this;
    if (this.from !== undefined || acceptor.installingSlot !== undefined) return;
    if (holders.length === 0 || env.nowMs < this.notBeforeMs || !env.mayWrite) return;
    const others = holders.filter((peer) => peer !== env.leader);
    if (others.length > 0) this.onlyLeaderSinceMs = undefined;
    else if (env.nowMs - (this.onlyLeaderSinceMs ??= env.nowMs) < PATIENCE_IN_RESENDS * env.options.resendAfterMs)
      return;
    const ordered = [...others, ...holders.filter((peer) => peer === env.leader)];
    const peer = ordered[this.attempts % ordered.length];
    if (peer === undefined) return;
    this.from = peer;
    this.onlyLeaderSinceMs = undefined;
    // If this node lost its checkpoint, the snapshot must cover all trimmed slots, since the log no longer has them.
    const aboveSlot = Math.max(acceptor.chosenThroughSlot, acceptor.trimmedThroughSlot - 1);
    env.outbox.emit({ type: 'fetchSnapshot', peer, aboveSlot });
  }

  /**
   * Installs or discards a received snapshot. A leader always discards it, because it chooses the remaining slots
   * itself.
   */
  onReceived(slot: Slot, leads: boolean): void {
    const { env, acceptor } = this;
    const { counters, outbox } = env;
    const asked = this.from !== undefined;
    this.from = undefined;
    if (asked) counters.snapshotsFetched += 1;
    const reachesLog = slot > acceptor.chosenThroughSlot && slot >= acceptor.trimmedThroughSlot;
    if (!asked || leads || !reachesLog || !env.mayWrite || acceptor.installingSlot !== undefined) {
      counters.snapshotsDiscarded += 1;
      this.nextPeer();
      return outbox.emit({ type: 'discardSnapshot', slot });
    }
    acceptor.beginInstall(slot);
    outbox.emit({ type: 'installSnapshot', slot });
  }

  /** Handles a failed transfer. The next peer is asked after a delay. */
  onFailed(peer: NodeId): void {
    if (this.from !== peer) return;
    this.from = undefined;
    this.env.counters.snapshotsFailed += 1;
    this.nextPeer();
  }

  onInstalled(slot: Slot, leads: boolean): void {
    assert(!leads, 'P10 nobody leads while a snapshot is installed');
    this.acceptor.finishInstall(slot);
    this.installed = true;
    this.env.counters.snapshotsInstalled += 1;
  }

  private nextPeer(): void {
    this.attempts += 1;
    this.notBeforeMs = this.env.nowMs + this.env.options.resendAfterMs;
  }
}
