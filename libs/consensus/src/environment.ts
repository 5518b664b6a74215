import type { ReplicaCounters } from './counters.js';
import type { Membership } from './membership.js';
import type { ReplicaOptions } from './options.js';
import type { Outbox } from './outbox.js';
import type { NodeId } from './types.js';

/**
 * The state that all components of one replica share. The replica reads no clock: its time advances only when it
 * receives a `timerTick` input.
 */
export interface Environment {
  readonly nodeId: NodeId;
  /** The configured options, with `electionRoundMs` and `resendAfterMs` stretched while the group is slow. */
  options: ReplicaOptions;
  readonly membership: Membership;
  readonly outbox: Outbox;
  readonly counters: ReplicaCounters;
  nowMs: number;
  wallMs: number;
  /** False while the disk is full. No component may then write, or start work that needs a write. */
  mayWrite: boolean;
  /**
   * The id of the leader, as known after the replica handled its last input. It is this node's own id if this node
   * leads.
   */
  leader: NodeId | undefined;
}
