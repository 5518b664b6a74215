import type { PeerStatus, ReplicaStatus } from '@synod/consensus';

/** A peer counts as unreachable after this long without a message, or after two poll intervals if that is longer. */
export const UNREACHABLE_AFTER_MS = 2_000;

/** Human-readable text for each reason why a member may not lead (`unfitReason`). */
const EXPLAINED: Readonly<Record<string, string>> = {
  disk: 'disk slow or nearly full',
  diskFull: 'disk full',
  eventLoop: 'process stalls',
  clock: 'clock off',
  snapshot: 'needs a snapshot',
};

/** Whether a message from the peer arrived recently. `nowMs` must come from the replica's monotonic clock. */
export function isReachable({ heardAtMs, pollIntervalMs = 0 }: PeerStatus, nowMs: number): boolean {
  return heardAtMs !== undefined && nowMs - heardAtMs < Math.max(UNREACHABLE_AFTER_MS, 2 * pollIntervalMs);
}

/**
 * Explains why no leader has been elected, such as "c1: disk full, c3: not heard for 12 s". Returns an empty string if
 * no cause is known.
 */
export function whyNoLeader(nodeId: string, status: ReplicaStatus | undefined, nowMs: number): string {
  if (status === undefined) return '';
  const found: string[] = [];
  const own = reasonOf(status.unfitReason, status.needsSnapshot || status.installingSnapshot);
  if (own !== '') found.push(`${nodeId}: ${own}`);
  for (const peer of status.peers) {
    if (peer.learner) continue;
    if (isReachable(peer, nowMs)) {
      if (peer.unfitReason !== '') found.push(`${peer.nodeId}: ${reasonOf(peer.unfitReason, false)}`);
    } else if (peer.heardAtMs === undefined) found.push(`${peer.nodeId}: not heard yet`);
    else found.push(`${peer.nodeId}: not heard for ${String(Math.round((nowMs - peer.heardAtMs) / 1_000))} s`);
  }
  return found.sort().join(', ');
}

function reasonOf(unfitReason: string, needsSnapshot: boolean): string {
  if (unfitReason !== '') return EXPLAINED[unfitReason] ?? unfitReason;
  return needsSnapshot ? 'needs a snapshot' : '';
}
