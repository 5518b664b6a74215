import type { Keep } from '../peers/resources.js';
import type { Route } from './network.js';

export const CAPACITIES = [1, 10, 50];
export const LANGUAGES = ['typescript', 'python'] as const;
export const QUEUE_KINDS = ['plain', 'fair'] as const;

export type Language = (typeof LANGUAGES)[number];
export type QueueKind = (typeof QUEUE_KINDS)[number];

export interface Payload {
  readonly waitMs: number;
  readonly customer: string;
  readonly text: string;
}

/** A system with a running worker of each capacity. */
export interface Contender {
  readonly name: string;
  /** How many jobs warm the system up, if it needs fewer than the others. */
  readonly warmUpJobs?: number;
  /** Submits a job for each payload, and only then lets the worker of this capacity take them. */
  releaseBacklog(capacity: number, payloads: readonly Payload[]): Promise<unknown>;
}

/** A BullMQ program or a Celery application on one system. */
export interface Application extends Contender {
  /** Submits a job for each payload to the worker of this capacity, which starts them meanwhile. */
  submit(capacity: number, payloads: readonly Payload[]): Promise<unknown>;
}

/** What all contenders of one comparison share. */
export interface Testbed {
  /** The file to which each job appends a line: its end and its start in milliseconds, and its customer. */
  readonly endsFile: string;
  readonly route: Route;
  readonly keep: Keep;
}

/** The arguments of the program that holds a system's TypeScript workers. */
export interface WorkerSettings {
  /** A worker's handler or queue is named by this kind, a dash and its capacity. */
  readonly kind: 'synod' | 'no-prefetch' | 'bullmq-redis' | 'bullmq-synod' | 'bullmq-fair';
  readonly capacities: readonly number[];
  readonly address: string;
  readonly packages: string;
  readonly endsFile: string;
}
