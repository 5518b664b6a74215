import type { JobJson } from 'bullmq';
import { MAX_BATCH_BYTES } from './queue-move.js';
import type { RedisQueue } from './redis-queue.js';

/** A delayed job's score is its due time, followed by 12 bits for its order. */
const SCORES_PER_MS = 4_096;

/** What Redis has about a job besides the fields that BullMQ reads. */
interface Facts {
  readonly id: string;
  readonly fingerprint: string;
  readonly delayedScore?: string;
  /** The limit key that the job had in Synod, if it came from there. */
  readonly limitKey?: string;
  readonly hasChildren: boolean;
  /** Set if the job holds its deduplication id. It is -1 if the id has no `ttl`. */
  readonly deduplicationTtlMs?: number;
  /** Whether `keepLastIfActive` has kept a job to add after this one. */
  readonly hasKeptJob?: boolean;
  readonly logs?: readonly string[];
}

export interface RedisJob extends Facts {
  /** Undefined if BullMQ can't parse the job. */
  readonly json: JobJson | undefined;
  readonly dueMs: number | undefined;
  readonly lastGeneratedId: number;
}

/** Reads the jobs that still wait, from the first of `ids` until a batch is full. `examined` counts the ids that it used. */
export async function readFromRedis(
  redis: RedisQueue,
  ids: readonly string[],
): Promise<{ jobs: RedisJob[]; examined: number }> {
  const request = { ids, maxBytes: MAX_BATCH_BYTES };
  const [examined, counter, texts] = await redis.run<[number, string, string[]]>('synodMoveRead', request);
  // The fingerprint is read first, so a change after it keeps the job from being removed.
  const jobs = texts.map(async (text): Promise<RedisJob[]> => {
    const facts = JSON.parse(text) as Facts;
    const dueMs = facts.delayedScore ? Math.floor(Number(facts.delayedScore) / SCORES_PER_MS) : undefined;
    const job = { ...facts, dueMs, lastGeneratedId: Number(counter) };
    try {
      const json = await redis.queue.getBackend().getJobData(facts.id);
      return json ? [{ ...job, json }] : [];
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      return [{ ...job, json: undefined }];
    }
  });
  return { jobs: (await Promise.all(jobs)).flat(), examined };
}
