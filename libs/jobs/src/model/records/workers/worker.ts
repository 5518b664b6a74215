import { added, count, flag, labels, optional, text, texts, word } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import type { Resources } from './resources.js';
import { keepPolicy } from '../jobs/keep.js';
import { podLauncher } from './pod.js';
import type { PodWorker } from './pod.js';
import { since } from '../../../record-declarations/since.js';

export const workerDescription = record({
  workerId: text,
  /**
   * A number that rises each time the worker restarts. If two processes use one worker id, the process with the lower
   * number is asked to stop.
   */
  incarnation: count,
  labels,
  /** The most attempts that the worker runs at once, 1 to 10,000. */
  capacity: count,
  /** If true, the worker accepts `exec` jobs, which run a command as a child process. */
  runsExec: flag,
  /** The sorted names of the worker's handlers. A handler is a function in the worker's process that runs jobs. */
  handlers: texts,
  version: text,
  host: text,
  /** If true, the worker accepts `http` jobs, which send an HTTP request. Absent means false. */
  runsHttp: optional(flag),
  /**
   * The access token with which the worker authenticated. The worker gets jobs only from the queues that the token
   * allows. The coordinator fills in this field. Available since feature level 7.
   */
  token: added(record({ tokenId: text, queues: texts })),
  /** Supplies the rules that the keep policies of the worker's jobs leave out. */
  keep: added(since(16, keepPolicy), 'keep'),
  /** Set if the worker runs nothing itself, but creates pods. */
  launcher: added(since(16, podLauncher), 'launcher'),
});
/** What a worker tells the coordinator about itself when it connects, such as its labels and capacity. */
export type WorkerDescription = ValueOf<typeof workerDescription>;

export const workerState = word('online', 'lost', 'left');
/**
 * Whether a worker is connected. Only an `online` worker is given work. A `lost` worker was unreachable for too long. A
 * worker in the state `left` has shut down in an orderly way.
 */
export type WorkerState = ValueOf<typeof workerState>;

export const workerScheduling = word('active', 'cordoned', 'draining');
/**
 * Whether an online worker may be given new attempts. An `active` worker may. A `cordoned` worker only finishes its
 * current attempts. A `draining` worker does the same, but its attempts are stopped at a deadline, if one is set. An
 * operator's choice of value survives restarts of the worker.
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
  /** The id of the coordinator to which the worker last connected to receive jobs. */
  readonly coordinatorId: string;
  readonly registeredAtMs: number;
  readonly scheduling: WorkerScheduling;
  /**
   * The deadline for draining this worker, in Unix milliseconds. Attempts that still run on the worker at that time are
   * stopped. Undefined means no deadline.
   */
  readonly evictAtMs: number | undefined;
  /**
   * A human-readable reason why the worker was closed to new jobs (cordoned or draining). Empty while the worker
   * accepts jobs.
   */
  readonly schedulingReason: string;
  /**
   * True if the worker itself has asked for no more jobs, for example while it shuts down or while its host can't run
   * jobs. Only the worker can withdraw that request; an operator can't.
   */
  readonly closedByItself: boolean;
  readonly pod?: PodWorker;
  /** The number of unfinished attempts on the worker or its pods, without `surplusAttempts`. */
  readonly activeAttempts: number;
  /** The number of prefetched attempts beyond the worker's capacity. Absent if there are none. */
  readonly surplusAttempts?: number;
  /** The resources that the active attempts reserve. Absent if they reserve none. */
  readonly heldResources?: Resources;
  /**
   * When the worker was declared lost, in Unix milliseconds. Undefined for a worker that isn't lost. Also undefined for
   * a loss before feature level 7, when this time wasn't recorded.
   */
  readonly lostAtMs: number | undefined;
  /** For a lost worker: the number of jobs that were rescheduled because of the loss. */
  readonly movedJobs: number;
}

/** Whether a worker may be given new attempts: it is online, and neither cordoned nor draining. */
export function isSchedulable({ state, scheduling }: Pick<WorkerRecord, 'state' | 'scheduling'>): boolean {
  return state === 'online' && scheduling === 'active';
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
