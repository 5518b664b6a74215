import { added, count, flag, labels, optional, text, texts, word } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import type { Resources } from '../placement/resources.js';

export const workerDescription = record({
  workerId: text,
  /** Restart number: the higher one wins, the older is told to stop. */
  incarnation: count,
  labels,
  /** Attempts at the same time, 1 to 10,000. */
  capacity: count,
  /** Whether it runs exec tasks. */
  runsExec: flag,
  /** Names of the handlers that it serves, sorted. */
  handlers: texts,
  version: text,
  host: text,
  /** Whether it makes requests for http tasks; absent means no. */
  runsHttp: optional(flag),
  /** The token that it has shown; it gets jobs of its queues alone. Set by the coordinator, from feature level 7. */
  token: added(record({ tokenId: text, queues: texts })),
});
/** What a worker says of itself when it opens an agent session. */
export type WorkerDescription = ValueOf<typeof workerDescription>;

export const workerState = word('online', 'lost', 'left');
/** `online`: may be given work. `lost`: unheard too long. `left`: said goodbye. Only workers that are `online` are planned for. */
export type WorkerState = ValueOf<typeof workerState>;

export const workerScheduling = word('active', 'cordoned', 'draining');
/**
 * Whether an online worker may be given new attempts. `cordoned`: not. `draining`: not, and what runs there is to end: by
 * itself, or when the deadline has passed by eviction. It is an operator's word and outlives restarts of the worker.
 */
export type WorkerScheduling = ValueOf<typeof workerScheduling>;

export const workerLoss = record({
  lostAtMs: count,
  /** Jobs that ran there, and run again elsewhere. */
  movedJobs: count,
});
/** What was lost with a worker that is not heard any more. */
export type WorkerLoss = ValueOf<typeof workerLoss>;

export interface WorkerRecord extends WorkerDescription {
  readonly state: WorkerState;
  /** Coordinator that holds its agent session, as of the last opening. */
  readonly coordinatorId: string;
  readonly registeredAtMs: number;
  readonly scheduling: WorkerScheduling;
  /** When what runs on a draining worker is evicted, in Unix milliseconds; undefined: never. */
  readonly evictAtMs: number | undefined;
  /** Why it is not active, for people; empty when it is. */
  readonly schedulingReason: string;
  /** It is the worker itself that takes no work, since it stops or its host can't run jobs: only that brings it back, and no operator. */
  readonly closedByItself: boolean;
  /** Attempts assigned to it that have not ended. */
  readonly activeAttempts: number;
  /** What those hold; absent: nothing. */
  readonly heldResources?: Resources;
  /** When it was lost; undefined unless it is, and for one that was lost below level 7. */
  readonly lostAtMs: number | undefined;
  /** How many of its jobs run again elsewhere since. */
  readonly movedJobs: number;
}

export const nodeRecord = record({
  nodeId: text,
  kind: word('coordinator', 'registry', 'worker'),
  address: text,
  incarnation: count,
  labels,
  capacity: count,
  version: text,
  ttlMs: count,
});
/** A node of the embedded node store: a coordinator, registry or worker that others may look up. */
export type NodeRecord = ValueOf<typeof nodeRecord>;
