import type { JobJson, JobProgress, JobSchedulerJobOptions } from 'bullmq';
import type { JobSpec, SynodClient, ValueOwner } from '../../index.js';
import { collect } from '../lists.js';

/** The payload of a BullMQ job, which is stored as JSON. Later versions must be able to read it. */
export interface Envelope {
  readonly name: string;
  readonly data: unknown;
  readonly opts: JobSchedulerJobOptions;
  /** Unset in the jobs of a scheduler. */
  readonly timestamp?: number;
  readonly repeatJobKey?: string | undefined;
  readonly children?: readonly Child[] | undefined;
  /** The Redis database of the program that added the job, if only a prefix keeps it from other databases' jobs. */
  readonly db?: number | undefined;
  /** The last attempt before a retry reset `attemptsMade`. */
  readonly madeResetAt?: number;
  /** The last attempt before a retry reset `attemptsStarted`. */
  readonly startedResetAt?: number;
  /** What `changeDelay` has set, and how many attempts the job had had by then. */
  readonly changedDelay?: { readonly delayMs: number; readonly attempts: number };
  /** The log rows that were written from outside the job's processor. */
  readonly lateRows?: readonly RowLine[];
  readonly fromRedis?: FromRedis;
}

/** What a job had on Redis before it was moved to Synod. Its counters and stacks go on from there. */
export interface FromRedis {
  /** A generated id is not in `opts`, because programs reuse a job's options, and BullMQ refuses a number as `jobId`. */
  readonly id: string;
  /** The value of the queue's id counter. A move back to an empty Redis restores it. */
  readonly lastGeneratedId: number;
  readonly attemptsMade: number;
  readonly attemptsStarted: number;
  readonly stalledCounter: number;
  readonly progress: JobProgress;
  readonly stacktrace: readonly string[];
  readonly failedReason?: string | undefined;
  /** Set if the next worker must fail the job without running it, as after too many stalls. */
  readonly deferredFailure?: string | undefined;
  readonly processedOn?: number | undefined;
  /** When the `ttl` of the job's deduplication id ends. */
  readonly ttlEndMs?: number | undefined;
}

/** A row of a job's log, and the attempt in or after which it was written. That is 0 before the first attempt. */
export interface RowLine {
  readonly attempt: number;
  readonly line: string;
}

/** What a job in a flow knows about one of its children. */
export interface Child {
  readonly step: string;
  /** BullMQ's key of the child: its prefix, queue and id. */
  readonly key: string;
  readonly onFailure: 'wait' | 'failParent' | 'continueParent' | 'ignore' | 'removeDependency';
}

const decoder = new TextDecoder();

export function textOf(bytes: Uint8Array | undefined): string {
  return decoder.decode(bytes);
}

export function envelopeOf({ db }: Pick<Envelope, 'db'>, job: JobJson, children?: readonly Child[]): Envelope {
  const { name, data, opts, timestamp } = job;
  return { name, data: JSON.parse(data ?? '{}'), opts, timestamp, children, db };
}

export function encode(envelope: Envelope): Uint8Array {
  return Buffer.from(JSON.stringify(envelope));
}

/** The defaults serve jobs that were submitted without BullMQ, as from the command line. */
export function decode(payload: Uint8Array | undefined): Envelope {
  return { name: '', data: {}, opts: {}, ...(JSON.parse(textOf(payload) || '{}') as Partial<Envelope>) };
}

/** Returns the payload of a job or schedule, and downloads it if it is in the value store. */
export async function loadEnvelope(client: SynodClient, owner: ValueOwner, { handler }: JobSpec): Promise<Envelope> {
  if (!handler?.payloadRef) return decode(handler?.payload);
  return decode(Buffer.concat(await collect(client.downloadValue(owner, handler.payloadRef))));
}
