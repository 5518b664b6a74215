import type { ReplicaCounters } from './counters.js';
import type { Membership } from './membership.js';
import type { ReplicaOptions } from './options.js';
import type { Outbox } from './outbox.js';
import type { NodeId } from './types.js';

/** State shared by all components of one replica. Time advances only with `timerTick`. */
export interface Environment {
  readonly nodeId: NodeId;
  readonly options: ReplicaOptions;
  readonly membership: Membership;
  readonly outbox: Outbox;
  readonly counters: ReplicaCounters;
  nowMs: number;
  wallMs: number;
  /** False while the disk is full. No component may then write, or start work that needs a write. */
  mayWrite: boolean;
  /** The leader as of the last step: the node that this node follows, or this node if it leads. */
  leader: NodeId | undefined;
}
