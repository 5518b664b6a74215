import type { Clock } from '@synod/base';
import type { NodeRecord } from '@synod/jobs';
import type { NodeRenewal } from './replicated-nodes.js';

interface LastRenewal {
  readonly node: NodeRecord;
  atMs: number;
}

/**
 * Tracks when the leader last received a renewal from each registered node. This is kept in memory, not in the log. A
 * new leader doesn't know what its predecessor received, so it treats every node as renewed when it takes over. A newly
 * registered node also counts as just renewed.
 */
export class Liveness {
  private readonly renewalsById = new Map<string, LastRenewal>();
  private leading = false;

  constructor(private readonly clock: Clock) {}

  heard({ nodeId, incarnation }: NodeRenewal): void {
    const entry = this.renewalsById.get(nodeId);
    if (entry !== undefined && entry.node.incarnation === incarnation) entry.atMs = this.clock.monotonicMs();
  }

  /** Updates the registered nodes and whether this replica leads. Call it whenever either changes. */
  update(nodes: readonly NodeRecord[], leading: boolean): void {
    const nowMs = this.clock.monotonicMs();
    const becameLeader = leading && !this.leading;
    this.leading = leading;
    const gone = new Set(this.renewalsById.keys());
    for (const node of nodes) {
      gone.delete(node.nodeId);
      const entry = this.renewalsById.get(node.nodeId);
      // If the node's record is a different object than before, the node has registered again. Count that as renewing
      // its registration.
      if (entry?.node !== node || becameLeader) this.renewalsById.set(node.nodeId, { node, atMs: nowMs });
    }
    for (const nodeId of gone) this.renewalsById.delete(nodeId);
  }

  /**
   * Returns the nodes that didn't renew their registration within its time to live. Always empty on a replica that
   * isn't the leader.
   */
  expired(): readonly NodeRecord[] {
    if (!this.leading) return [];
    const nowMs = this.clock.monotonicMs();
    return [...this.renewalsById.values()]
      .filter(({ node, atMs }) => nowMs - atMs > node.ttlMs)
      .map(({ node }) => node);
  }
}
