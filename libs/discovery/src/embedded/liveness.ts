import type { Clock } from '@synod/base';
import type { NodeRecord } from '@synod/jobs';
import type { NodeRenewal } from './replicated-nodes.js';

interface Heard {
  readonly node: NodeRecord;
  atMs: number;
}

/**
 * Tracks when the leader last received a renewal from each registered node. This is kept in memory, not in the log. A
 * new leader doesn't know what its predecessor received, so it treats every node as renewed when it takes over. A newly
 * registered node also counts as just renewed.
 */
export class Liveness {
  private readonly heardById = new Map<string, Heard>();
  private leading = false;

  constructor(private readonly clock: Clock) {}

  heard({ nodeId, incarnation }: NodeRenewal): void {
    const entry = this.heardById.get(nodeId);
    if (entry !== undefined && entry.node.incarnation === incarnation) entry.atMs = this.clock.monotonicMs();
  }

  /** Updates the registered nodes and whether this replica leads. Call it whenever either changes. */
  update(nodes: readonly NodeRecord[], leading: boolean): void {
    const nowMs = this.clock.monotonicMs();
    const beganToLead = leading && !this.leading;
    this.leading = leading;
    const gone = new Set(this.heardById.keys());
    for (const node of nodes) {
      gone.delete(node.nodeId);
      const entry = this.heardById.get(node.nodeId);
      // A different record object means that the node registered again, which counts as a renewal.
      if (entry?.node !== node || beganToLead) this.heardById.set(node.nodeId, { node, atMs: nowMs });
    }
    for (const nodeId of gone) this.heardById.delete(nodeId);
  }

  /** The nodes that were not renewed within their TTL. Always empty unless this replica leads. */
  expired(): readonly NodeRecord[] {
    if (!this.leading) return [];
    const nowMs = this.clock.monotonicMs();
    return [...this.heardById.values()].filter(({ node, atMs }) => nowMs - atMs > node.ttlMs).map(({ node }) => node);
  }
}
