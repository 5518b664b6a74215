import type { EventEmitter } from 'node:events';
import type { Job, JobEvent } from '../../index.js';
import { hasCode, ignoring, refuse, warn } from '../errors.js';
import { getRecord, readId } from '../jobs/find.js';
import { jobsIn } from '../jobs/list.js';
import { handlerOf } from '../names.js';
import { readQueue, type Scope } from '../scope.js';
import { WakeUp } from '../wake-up.js';
import { ProgressFollower } from './progress.js';
import { JOB_EVENT_TYPES, isSilent, translate, type Fields } from './translate.js';
import { settleWaiters } from './waiters.js';

/** The events for which the cluster records nothing, with their alternatives. */
const MISSING_EVENTS = new Map([
  ['duplicated', 'call getJob before adding the job'],
  ['deduplicated', 'call getDeduplicationJobId before adding the job'],
  ['cleaned', 'listen on the Queue that cleans'],
  ['waiting-children', 'use the jobs that FlowProducer returns'],
]);

/** Feeds one `QueueEvents` from the cluster's events. BullMQ takes the entries without awaiting anything, so few wait. */
export class EventFeed {
  private readonly entries: [cursor: string, fields: string[]][] = [];
  private readonly wakeUp = new WakeUp();
  private readonly stop = new AbortController();
  private readonly followers = new Map<string, ProgressFollower>();
  private listener: EventEmitter | undefined;
  private started: Promise<void> | undefined;
  private failure: Error | undefined;
  private isPaused = false;
  private cursor: string;
  /** True from a loss of events until the watch has started again. */
  private hasGap = false;
  private wantsProgress = false;
  /** True if a job has finished since the queue was last seen drained. */
  private mayBeDrained = false;

  constructor(
    private readonly scope: Scope,
    lastEventId = '$',
    private readonly onError: (error: unknown) => void,
  ) {
    if (/^(0|\d+-\d+)$/.test(lastEventId))
      refuse('A lastEventId of Redis', 'leave it out, or give the id of an event from Synod');
    this.cursor = lastEventId === '$' ? '' : lastEventId;
  }

  /** Called when the `QueueEvents` runs. Events that cost requests are produced only if it has listeners for them. */
  follow(listener: EventEmitter): void {
    if (this.listener) return;
    this.listener = listener;
    for (const name of listener.eventNames()) this.noteListener(name);
    listener.on('newListener', (name: string | symbol) => this.noteListener(name));
  }

  private noteListener(name: string | symbol): void {
    const [event = ''] = String(name).split(':');
    const alternative = MISSING_EVENTS.get(event);
    if (alternative) warn(`The event ${event} of QueueEvents is not supported on Synod: ${alternative}.`);
    if (event !== 'progress' || this.wantsProgress) return;
    this.wantsProgress = true;
    this.followActiveJobs().catch(this.onError);
  }

  /** Resolves when no later event can be missed. */
  async start(): Promise<void> {
    if (!this.listener) return;
    this.started ??= new Promise((resolve, reject) => {
      this.watchAcrossGaps(resolve).catch((error: Error) => {
        if (this.stop.signal.aborted) return resolve();
        this.started = undefined;
        this.failure = error;
        this.wakeUp.notify();
        reject(error);
      });
    });
    await this.started;
  }

  /** Returns the next entries. After an error, BullMQ waits and calls again, which resumes the watch. */
  async read(timeoutMs: number): Promise<[string, string[]][]> {
    if (this.failure === undefined) this.start().catch(() => undefined);
    if (this.entries.length === 0) await this.checkDrained();
    if (this.entries.length === 0 && this.failure === undefined && !this.stop.signal.aborted)
      await this.wakeUp.wait(timeoutMs || Infinity);
    const { failure } = this;
    this.failure = undefined;
    if (failure !== undefined) throw failure;
    return this.entries.splice(0);
  }

  close(): void {
    this.stop.abort();
    for (const follower of this.followers.values()) follower.close();
    this.wakeUp.notify();
  }

  /** Goes on at once if the cluster no longer has the next events, as after a restart of its only coordinator. */
  private async watchAcrossGaps(onStart: () => void): Promise<void> {
    const onEachStart = () => {
      if (this.hasGap && this.listener) settleWaiters(this.scope, this.listener).catch(this.onError);
      this.hasGap = false;
      onStart();
    };
    while (true) {
      try {
        return await this.watch(onEachStart);
      } catch (error) {
        if (!hasCode(error, 'outOfRange')) throw error;
        // A busy queue may drop its oldest events faster than a watch can start there.
        this.cursor = this.hasGap ? '' : (error.facts.oldestCursor ?? '');
        this.hasGap = true;
        this.onError(
          new Error(
            'QueueEvents may have missed events, because a coordinator has restarted or this process has fallen behind',
            { cause: error },
          ),
        );
      }
    }
  }

  private async watch(onStart: () => void): Promise<void> {
    const { client, queue } = this.scope;
    this.isPaused = (await readQueue(this.scope))?.paused ?? false;
    const types = [...JOB_EVENT_TYPES, 'queueChanged'];
    for await (const event of client.watchEvents({
      queue,
      types,
      withJobs: true,
      cursor: this.cursor,
      signal: this.stop.signal,
      onStart,
    })) {
      this.cursor = event.cursor;
      if (event.type === 'queueChanged') this.onQueueChanged(event);
      else if (!isSilent(event)) await this.onJobEvent(event).catch(this.onError);
    }
  }

  private onQueueChanged({ paused: isPaused = false }: JobEvent): void {
    if (isPaused !== this.isPaused) this.push({ event: isPaused ? 'paused' : 'resumed' });
    this.isPaused = isPaused;
  }

  private async onJobEvent(event: JobEvent): Promise<void> {
    const job = event.job ?? (await getRecord(this.scope, event.jobId));
    if (job?.spec.handler?.handler !== handlerOf(this.scope.queue)) return;
    const id = await readId(this.scope, job);
    if (event.type === 'attemptFinished' && this.wantsProgress) {
      await (this.followers.get(job.jobId) ?? this.followerOf(id, event.attempt)).finish(job);
      this.followers.delete(job.jobId);
    }
    for (const fields of await translate(this.scope, event, job)) this.push({ jobId: id, ...fields });
    const isActive = event.type === 'attemptAssigned' || event.type === 'attemptStarted';
    if (isActive && this.wantsProgress) this.followProgress(job, id, event.attempt, 0);
    this.mayBeDrained = event.type === 'jobFinished' && event.jobState !== 'cancelled';
  }

  private async followActiveJobs(): Promise<void> {
    const sinceMs = Date.now();
    await this.start();
    for await (const job of jobsIn(this.scope, 'active')) {
      this.followProgress(job, await readId(this.scope, job), job.attempts.at(-1)?.attempt ?? 0, sinceMs);
    }
  }

  private followProgress({ jobId, attempts }: Job, id: string, attempt: number, sinceMs: number): void {
    const last = attempts.at(-1);
    const isRunning = last?.attempt === attempt && last.finishedAtMs === undefined;
    if (!isRunning || this.followers.has(jobId) || this.stop.signal.aborted) return;
    const follower = this.followerOf(id, attempt);
    this.followers.set(jobId, follower);
    follower.follow(jobId, sinceMs).catch(ignoring('cancelled', 'notFound')).catch(this.onError);
  }

  private followerOf(id: string, attempt: number): ProgressFollower {
    return new ProgressFollower(this.scope.client, attempt, (data) =>
      this.push({ event: 'progress', jobId: id, data }),
    );
  }

  private async checkDrained(): Promise<void> {
    if (!this.mayBeDrained || !this.listener?.listenerCount('drained')) return;
    this.mayBeDrained = false;
    const { cursor } = this;
    const queue = await readQueue(this.scope).catch(ignoring('closed'));
    if (!queue?.ready && !queue?.running && cursor === this.cursor) this.push({ event: 'drained' });
  }

  private push(fields: Fields): void {
    this.entries.push([this.cursor, Object.entries(fields).flat()]);
    this.wakeUp.notify();
  }
}
