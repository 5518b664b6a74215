import { assert } from '@synod/base';
import type { Acceptor } from './acceptor.js';
import type { Environment } from './environment.js';
import type { NodeId, Slot } from './types.js';

/**
 * How long to wait before asking the leader for a snapshot, as a multiple of the message resend interval
 * (`resendAfterMs`). The leader is busy, so the wait gives other peers time to report that they have a snapshot too.
 */
const PATIENCE_IN_RESENDS = 2;

/**
 * Requests a snapshot from a peer, and decides whether to install it. The transfer itself is done by the process that
 * hosts this replica, one transfer at a time.
 *
 * A transfer may take minutes, so this class has no timeout. The hosting process reports a failure when bytes stop
 * arriving. Log replication continues during the transfer. If the replica has caught up through the log by the time the
 * snapshot arrives, the snapshot is discarded.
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
   * Requests a snapshot from one of `holders`, the peers known to have one. Does nothing while a transfer is running.
   * The leader is the busiest node, so it is asked last. If only the leader is known to have a snapshot, the request is
   * delayed briefly. That gives a node that has just started time to hear from its other peers.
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
    // The snapshot must be newer than what this node knows to be chosen. It must also include every slot that was
    // trimmed from this node's log, because a node that lost its checkpoint has no other source for those slots.
    const aboveSlot = Math.max(acceptor.chosenThroughSlot, acceptor.trimmedThroughSlot - 1);
    env.outbox.emit({ type: 'fetchSnapshot', peer, aboveSlot });
  }

  /**
   * Installs or discards a snapshot that has been downloaded. If this node has become leader in the meantime, the
   * snapshot is always discarded. A leader recovers its missing log slots by running Paxos on them instead.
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
