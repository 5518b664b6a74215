import type { CommandReply, DeregisterNode, NodeRecord, RegisterNode } from '@synod/jobs';

/** A renewal of a node's registration, showing that the node is alive. */
export interface NodeRenewal {
  readonly nodeId: string;
  readonly incarnation: number;
}

/** What the embedded node store needs from the coordinator that hosts it. */
export interface ReplicatedNodes {
  /**
   * Proposes a command through the leader and resolves once it is applied. Rejects if there is no leader or the outcome
   * is unknown.
   */
  propose(command: RegisterNode | DeregisterNode): Promise<CommandReply>;
  /**
   * The nodes in this replica's applied state. A record keeps its object identity until the node registers again, which
   * counts as a renewal.
   */
  nodes(): readonly NodeRecord[];
  /** Calls the listener after each applied entry that affects nodes. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void;
  /** Whether this replica leads, as far as it knows. */
  leading(): boolean;
  /**
   * Forwards renewals to the leader's node store. Returns false if no leader is known. Losing some is harmless, as
   * nodes keep renewing. If this function is absent, a follower registers the node again for each renewal, which costs
   * a log entry.
   */
  readonly relay?: (renewals: readonly NodeRenewal[]) => boolean;
}
