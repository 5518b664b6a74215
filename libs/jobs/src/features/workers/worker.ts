import { added, count, flag, labels, optional, text, texts, word } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import type { Resources } from '../placement/resources.js';

export const workerDescription = record({
  workerId: text,
  /**
   * The worker's restart number. If two processes use one worker id, the one with the lower number is asked to stop.
   */
  incarnation: count,
  labels,
  /** The most attempts that the worker runs at once, 1 to 10,000. */
  capacity: count,
  /** Whether the worker runs exec tasks. */
  runsExec: flag,
  /** The names of the handlers that the worker serves, sorted. */
  handlers: texts,
  version: text,
  host: text,
  /** Whether the worker runs http tasks. Absent means false. */
  runsHttp: optional(flag),
  /**
   * The access token that the worker presented. The worker gets jobs only from the queues that the token allows. The
   * coordinator fills in this field, at feature level 7 and above.
   */
  token: added(record({ tokenId: text, queues: texts })),
});
/** The description that a worker sends when it opens an agent session. */
export type WorkerDescription = ValueOf<typeof workerDescription>;

export const workerState = word('online', 'lost', 'left');
/**
 * Only `online` workers are given work. A `lost` worker was unreachable for too long, and `left` means an orderly
 * shutdown.
 */
export type WorkerState = ValueOf<typeof workerState>;

export const workerScheduling = word('active', 'cordoned', 'draining');
/**
 * Whether an online worker may be given new attempts: only an `active` worker may. On a `draining` worker, attempts
 * that are still running at the drain's deadline are also stopped. A value that an operator has set survives restarts
 * of the worker.
 */
export type WorkerScheduling = ValueOf<typeof workerScheduling>;

export const workerLoss = record({
  lostAtMs: count,
  /** The number of jobs that were rescheduled because this worker was lost. */
  movedJobs: count,
});
/** When a worker became unreachable, and how many jobs that affected. */
export type WorkerLoss = ValueOf<typeof workerLoss>;

export interface WorkerRecord extends WorkerDescription {
  readonly state: WorkerState;
  /** The coordinator at which the worker last opened its agent session. */
  readonly coordinatorId: string;
  readonly registeredAtMs: number;
  readonly scheduling: WorkerScheduling;
  /** When a draining worker's remaining attempts are evicted, in Unix milliseconds. Undefined means never. */
  readonly evictAtMs: number | undefined;
  /** A human-readable reason why the worker is cordoned or draining. Empty while it is active. */
  readonly schedulingReason: string;
  /**
   * True if the worker itself refuses work, because it is stopping or its host can't run jobs. Only the worker can undo
   * that, not an operator.
   */
  readonly closedByItself: boolean;
  /** The number of unfinished attempts assigned to the worker. */
  readonly activeAttempts: number;
  /** The resources that the active attempts reserve. Absent if they reserve none. */
  readonly heldResources?: Resources;
  /**
   * When the worker was declared lost. Undefined if it isn't lost, or if that happened before the cluster reached
   * feature level 7.
   */
  readonly lostAtMs: number | undefined;
  /** For a lost worker: the number of jobs that were rescheduled because of the loss. */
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
/** An entry in the built-in service registry: a coordinator, registry or worker that other processes can look up. */
export type NodeRecord = ValueOf<typeof nodeRecord>;
