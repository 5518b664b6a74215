import type { ReadyClass, ReadyJob } from './ready-view.js';
import type { Resources } from '../../records/workers/resources.js';

/** What the planner reads to share workers between queues, and between the keys of a queue. */
export interface SharingView {
  /** Whether any queue has a weight. Queues are then served by their shares, and not by the age of their jobs. */
  readonly isWeighted: boolean;
  /** Whether any queue has a weight, is fair or caps priorities. If not, the order is simply priority, then age. */
  readonly isInUse: boolean;
  /** The queue must have jobs or settings. */
  usage(queue: string): QueueUsage;
  /** Yields the lanes of a class in a fair queue: higher priorities first, then in the order of their keys' turns. */
  lanes(readyClass: Pick<ReadyClass, 'queue' | 'classKey'>): IterableIterator<KeyLane>;
}

/** What a queue uses of the cluster, and the settings that decide its place in the order. */
export interface QueueUsage {
  readonly weight: number;
  readonly isFair: boolean;
  /** Infinity if the queue doesn't cap priorities. */
  readonly maxPriority: number;
  /** The number of active attempts. */
  readonly running: number;
  /** The resources that the active attempts reserve. */
  readonly resources: Resources | undefined;
  /** A number that is lowest for the queue that was served longest ago. It differs between replicas. */
  readonly lastServed: number;
  /** Like `lastServed`, but it counts only the jobs that wait for the queue's turn on Celery workers. */
  readonly lastTurn: number;
}

/** The assignable jobs that have the same key and the same requirements for a worker. A lane is never empty. */
export interface KeyLane {
  /** The key's place in the rotation, where the lowest number is next. No other key of the queue has this number. */
  readonly turn: number;
  /** The jobs by priority, then by age. */
  jobs(): IterableIterator<ReadyJob>;
}

/** A job's place in the rotation of a fair queue. */
export interface TurnPlace {
  /** The number of keys that take turns, including the job's key. */
  readonly keys: number;
  /** The number of keys that are served before the job's key. */
  readonly keysBefore: number;
  /** How many of its key's turns go to earlier jobs of the same priority. */
  readonly rounds: number;
}
