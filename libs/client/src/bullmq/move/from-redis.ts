// Moves one queue from Redis to Synod.
import { randomUUID } from 'node:crypto';
import type { SubmitResult } from '../../index.js';
import { hasCode } from '../errors.js';
import { findDeduplicated } from '../jobs/deduplication.js';
import { findJob } from '../jobs/find.js';
import { mapInParallel } from '../lists.js';
import { checkSourceIsIdle } from './checks.js';
import { recoverInbound, removeCopied, submitBatch, type InboundBatch } from './inbound-batch.js';
import { inboundJobOf, ownerOf } from './inbound-job.js';
import { idsUnderWay, yieldToOtherMover, type InboundJob } from './journal.js';
import { MAX_BATCH_JOBS, MOVING_PASSES, type QueueMove } from './queue-move.js';
import { readFromRedis, type RedisJob } from './read-from-redis.js';
import { finishJournal } from './recover.js';

/** What has become of a batch. Unless it is `done`, its jobs are read again. */
type Outcome = 'done' | 'overtaken' | 'refused';

export async function moveFromRedis(move: QueueMove): Promise<void> {
  const { redis, settings } = move;
  move.start((await redis.waitingIds()).length);
  for (let pass = 0; pass <= MOVING_PASSES; pass += 1) {
    await finishJournal(move);
    const ids = (await redis.waitingIds()).filter((id) => !move.hasLeft(id));
    await movePass(move, ids, pass === MOVING_PASSES);
    if (settings.dryRun || ids.length === 0) break;
  }
  for (const id of await redis.membersOf('waiting-children')) move.leave(id, 'flow');
  for (const id of await redis.membersOf('repeat')) move.leaveScheduler(id);
}

/** The cluster refuses a submission whole, so a refused batch is halved until the job at fault is alone. */
async function movePass(move: QueueMove, ids: readonly string[], onlyLists: boolean): Promise<void> {
  let size = MAX_BATCH_JOBS;
  let next = 0;
  while (next < ids.length) {
    await checkSourceIsIdle(move);
    const journal = await finishJournal(move);
    const { jobs, examined } = await readFromRedis(move.redis, ids.slice(next, next + size));
    const batch = await batchOf(move, jobs, onlyLists);
    let outcome: Outcome = 'done';
    if (move.settings.dryRun) await predict(move, batch, jobs, idsUnderWay(journal));
    else if (batch.jobs.length > 0) outcome = await moveBatch(move, batch, journal.token);

    if (outcome === 'overtaken') {
      await yieldToOtherMover();
    } else if (outcome === 'refused') {
      size = Math.floor(examined / 2);
    } else {
      next += examined;
      size = Math.min(2 * size, MAX_BATCH_JOBS);
      move.reportProgress();
    }
  }
}

/** Translates the jobs that can move, and lists the others. */
async function batchOf(move: QueueMove, jobs: readonly RedisJob[], onlyLists: boolean): Promise<InboundBatch> {
  const token = randomUUID();
  const isPaused = await move.redis.queue.isPaused();
  const movable: InboundJob[] = [];
  for (const job of jobs) {
    const owner = ownerOf(job);
    if (owner) {
      move.leave(job.id, owner);
    } else if (isPaused && !move.settings.includePaused) {
      move.leave(job.id, 'paused');
    } else if (onlyLists) {
      move.leave(job.id, 'addedMeanwhile');
    } else if (!move.hasLeft(job.id)) {
      try {
        movable.push(inboundJobOf(move.scope, move.name, job, token));
      } catch (error) {
        move.leave(job.id, 'refused', (error as Error).message);
      }
    }
  }
  if (isPaused && movable.length > 0) await move.pauseDestination();
  return { token, jobs: movable };
}

async function moveBatch(move: QueueMove, batch: InboundBatch, lastToken: string): Promise<Outcome> {
  const { redis, scope } = move;
  const { token, jobs } = batch;
  const request = { lastToken, token, queue: scope.queue };
  if ((await redis.run('synodMoveOpen', request, JSON.stringify(jobs))) === 0) return 'overtaken';
  let results: readonly SubmitResult[] | undefined;
  try {
    results = await submitBatch(scope, batch);
  } catch (error) {
    if (!hasCode(error, 'invalidArgument', 'failedPrecondition')) throw error;
    move.moved += await recoverInbound(move, batch);
    if (jobs.length > 1) return 'refused';
    for (const { id } of jobs) move.leave(id, 'refused', error.message);
    return 'done';
  }
  if (!results) {
    // Another mover has given this batch up, and may have been killed before it removed the batch from the journal.
    await recoverInbound(move, batch);
    return 'overtaken';
  }
  move.moved += await removeCopied(move, batch, results);
  const duplicates = jobs.filter((_job, index) => results[index]?.duplicate);
  await mapInParallel(duplicates, async ({ id, spec }) => {
    const isIdTaken = spec.onDuplicate !== 'drop' || (await findJob(scope, id)) !== undefined;
    move.leave(id, isIdTaken ? 'idTaken' : 'deduplicationIdTaken');
  });
  return 'done';
}

/** Counts a batch as a real move would, without submitting it. */
async function predict(move: QueueMove, batch: InboundBatch, read: readonly RedisJob[], underWay: Set<string>) {
  const deduplicationIds = new Map(read.map(({ id, json }) => [id, json?.opts.deduplication?.id ?? '']));
  await mapInParallel(batch.jobs, async ({ id, spec }) => {
    if (underWay.has(id)) {
      move.moved += 1;
    } else if (await findJob(move.scope, id)) {
      move.leave(id, 'idTaken');
    } else if (spec.onDuplicate === 'drop' && (await findDeduplicated(move.scope, deduplicationIds.get(id) ?? ''))) {
      move.leave(id, 'deduplicationIdTaken');
    } else {
      move.moved += 1;
    }
  });
}
