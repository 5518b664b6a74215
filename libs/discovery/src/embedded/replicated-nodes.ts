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
   * Returns the registered nodes, as this replica knows them. The same object is returned for a node until that node
   * registers again. The caller can therefore detect a renewed registration by comparing object identity.
   */
  nodes(): readonly NodeRecord[];
  /** Calls the listener after each applied entry that affects nodes. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void;
  /** Whether this replica leads, as far as it knows. */
  leading(): boolean;
  /**
   * Forwards nodes' renewals of their registrations to the leader. Returns false if no leader is known. A lost renewal
   * is harmless, because nodes renew repeatedly. If this function is absent, a follower handles each renewal by
   * registering the node again, which costs a log entry.
   */
  readonly relay?: (renewals: readonly NodeRenewal[]) => boolean;
}
