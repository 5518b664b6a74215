// Redis and Synod share no transaction, so a batch of jobs is copied first, and then removed from the source. Looking for
// a job's copy can't tell whether a killed mover had made one: the copy may have run and been removed, and a job with
// that id may be another job. So each queue has a journal on Redis, with the one batch that is under way.
//
// A mover finishes the journal's batch before it starts one, in either direction. Each batch has a random token, and can
// start only if the journal's token hasn't changed since its jobs were read. So two movers never copy the same job.
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { HandlerJob } from '../../index.js';
import type { RedisQueue } from './redis-queue.js';
import { JOURNAL_KEY } from './scripts.js';

const MAX_YIELD_MS = 1_000;

/** A job as it was on Redis. The fingerprint shows whether it has changed since. */
interface RedisVersion {
  readonly id: string;
  readonly fingerprint: string;
}

/** A job on Redis, with the submission that copies it to Synod. */
export interface InboundJob extends RedisVersion {
  /** True if the job's deduplication id stays on Redis until its `ttl` ends, for the producers that are still there. */
  readonly keepsTtl: boolean;
  readonly spec: HandlerJob;
  /** The payload of `spec`, which JSON can hold only as text. */
  readonly payload: string;
}

/** A copy on Redis, with the job in Synod that it was made from. */
export interface OutboundCopy extends RedisVersion {
  readonly original: { readonly jobId: string; readonly revision: number };
}

/** The state of an unfinished batch, with the jobs that a mover needs in order to finish the batch. */
export type Step =
  /** The jobs are on Redis, and Synod may have accepted their copies. */
  | { readonly name: 'inbound'; readonly items: readonly InboundJob[] }
  /** These are the ids of copies in Synod whose originals have changed, run or been removed on Redis. */
  | { readonly name: 'surplus'; readonly items: readonly string[] }
  /** The copies are on Redis, and their originals may still be in Synod. */
  | { readonly name: 'outbound'; readonly items: readonly OutboundCopy[] };

export interface Journal {
  /** The token of the latest batch, or the empty string before the first. */
  readonly token: string;
  /** The Synod queue of the latest batch. */
  readonly queue: string | undefined;
  readonly step: Step | undefined;
}

/** A job to remove from Redis if it is unchanged. Otherwise `copyId`, its copy in Synod, is surplus. */
export interface Removal extends RedisVersion {
  readonly keepsTtl?: boolean;
  readonly copyId?: string;
}

export async function readJournal({ client, queue }: RedisQueue): Promise<Journal> {
  const fields = await client.hgetall(queue.toKey(JOURNAL_KEY));
  const name = ['inbound', 'surplus', 'outbound'].find((candidate) => candidate in fields);
  const step = name === undefined ? undefined : ({ name, items: JSON.parse(fields[name] ?? '') as unknown } as Step);
  return { token: fields['token'] ?? '', queue: fields['queue'], step };
}

/** Returns the ids of the jobs that may be on both sides, because their batch isn't finished. */
export function idsUnderWay({ step }: Journal): Set<string> {
  return new Set(step === undefined || step.name === 'surplus' ? [] : step.items.map(({ id }) => id));
}

/** Ends a step and removes jobs from Redis, atomically. Returns how many it has removed. */
export function settle(
  redis: RedisQueue,
  token: string,
  step: Step['name'],
  jobs: readonly Removal[],
): Promise<number> {
  return redis.run('synodMoveSettle', { token, step, jobs });
}

/** Waits after another mover has come first. The time is random, so that two movers don't keep interrupting each other. */
export function yieldToOtherMover(): Promise<void> {
  return sleep(randomInt(MAX_YIELD_MS));
}
