// Moves one queue from Synod to Redis.
import { randomUUID } from 'node:crypto';
import { SynodClientError, type Job, type StayReason } from '../../index.js';
import { hasCode } from '../errors.js';
import { readId } from '../jobs/find.js';
import { jobsIn } from '../jobs/list.js';
import { mapInParallel } from '../lists.js';
import { handlerOf } from '../names.js';
import { schedulesOf } from '../schedulers/methods.js';
import { templateOf } from '../schedulers/upsert.js';
import { readQueue, type Scope } from '../scope.js';
import { checkSourceIsIdle } from './checks.js';
import { idsUnderWay, yieldToOtherMover, type Journal } from './journal.js';
import { outboundJobOf, type OutboundJob } from './outbound-job.js';
import { readPauses } from './pauses.js';
import { MAX_BATCH_BYTES, MAX_BATCH_JOBS, MOVING_PASSES, type QueueMove } from './queue-move.js';
import { finishJournal } from './recover.js';

export async function moveToRedis(move: QueueMove): Promise<void> {
  const { scope, settings } = move;
  const { waiting = 0, ready = 0 } = (await readQueue(scope)) ?? {};
  move.start(waiting + ready);
  /** Synod's ids of the jobs that stay, so that later passes skip them unread. */
  const stayed = new Set<string>();
  let pass = 0;
  while (pass <= MOVING_PASSES) {
    const outcome = await movePass(move, stayed, pass === MOVING_PASSES);
    if (outcome === 'empty' || settings.dryRun) break;
    if (outcome === 'overtaken') await yieldToOtherMover();
    else pass += 1;
  }
  for await (const job of jobsIn(scope, 'waiting-children')) move.leave(await readId(scope, job), 'flow');
  for (const schedule of await schedulesOf(scope)) {
    move.leaveScheduler((await templateOf(scope, schedule)).repeatJobKey ?? schedule.scheduleId);
  }
}

/** Goes through the queue once. It stops if another mover starts a batch, because the jobs that it has read may be in it. */
async function movePass(move: QueueMove, stayed: Set<string>, onlyLists: boolean) {
  let journal = await finishJournal(move);
  let outcome: 'empty' | 'done' = 'empty';
  for await (const jobs of waitingBatches(move.scope, stayed)) {
    outcome = 'done';
    await checkSourceIsIdle(move);
    const token = await addToRedis(move, await translate(move, jobs, stayed, onlyLists), journal, stayed);
    if (token === undefined) return 'overtaken';
    journal = await finishJournal(move);
    move.reportProgress();
    if (journal.token !== token && !move.settings.dryRun) return 'overtaken';
  }
  return outcome;
}

/** Iterates over the jobs that wait now, oldest first. It leaves out later ones, so that producers can't keep it going. */
async function* waitingBatches({ client, queue }: Scope, skipped: ReadonlySet<string>): AsyncGenerator<Job[]> {
  const filter = { queue, handler: handlerOf(queue), childJobs: true, states: ['waiting', 'ready'] } as const;
  let newestMs = 0;
  for await (const newest of client.list({ ...filter, pageSize: 1 })) {
    newestMs = newest.submittedAtMs;
    break;
  }
  let batch: Job[] = [];
  let bytes = 0;
  for await (const job of client.list({ ...filter, oldestFirst: true, pageSize: MAX_BATCH_JOBS })) {
    if (job.submittedAtMs > newestMs) break;
    if (skipped.has(job.jobId)) continue;
    batch.push(job);
    bytes += job.spec.handler?.payloadRef?.sizeBytes ?? job.spec.handler?.payload?.length ?? 0;
    if (batch.length < MAX_BATCH_JOBS && bytes <= MAX_BATCH_BYTES) continue;
    yield batch;
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) yield batch;
}

/** Translates the jobs that can move, and lists the others. */
async function translate(move: QueueMove, jobs: readonly Job[], stayed: Set<string>, onlyLists: boolean) {
  const isPaused = await readPauses(move.scope);
  const leave = async (job: Job, reason: StayReason, detail?: string): Promise<undefined> => {
    stayed.add(job.jobId);
    move.leave(await readId(move.scope, job).catch(() => job.jobId), reason, detail);
  };
  const translated = await mapInParallel(jobs, async (job) => {
    if (job.parent) return leave(job, 'flow');
    if (job.scheduleId) return leave(job, 'scheduler');
    if (isPaused(job) && !move.settings.includePaused) return leave(job, 'paused');
    if (onlyLists) return leave(job, 'addedMeanwhile');
    return outboundJobOf(move, job).catch((error: Error) => {
      // Any other error of the client concerns the cluster, and not this job.
      if (error instanceof SynodClientError && !hasCode(error, 'notFound', 'dataLoss')) throw error;
      return leave(job, 'refused', error.message);
    });
  });
  if (jobs.some((job, index) => translated[index] && isPaused(job))) await move.pauseDestination();
  return translated.filter((job) => job !== undefined);
}

/** Starts a batch by adding its copies. Returns the journal's token, or undefined if another mover has come first. */
async function addToRedis(move: QueueMove, jobs: readonly OutboundJob[], journal: Journal, stayed: Set<string>) {
  if (jobs.length === 0) return journal.token;
  const { dryRun } = move.settings;
  const token = randomUUID();
  const conflicts = await move.redis.run<0 | ('' | StayReason)[]>('synodMoveAdd', {
    lastToken: journal.token,
    token,
    queue: move.scope.queue,
    lastGeneratedId: String(Math.max(...jobs.map(({ lastGeneratedId }) => lastGeneratedId))),
    jobs,
    dryRun,
  });
  if (conflicts === 0) return undefined;
  const underWay = idsUnderWay(journal);
  for (const [index, { id, original }] of jobs.entries()) {
    const conflict = conflicts[index];
    if (conflict && !underWay.has(id)) {
      stayed.add(original.jobId);
      move.leave(id, conflict);
    } else if (dryRun) {
      move.moved += 1;
    }
  }
  return token;
}
