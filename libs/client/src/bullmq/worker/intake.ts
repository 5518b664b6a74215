// Synod pushes jobs to a worker, while BullMQ's worker fetches them. So a native handler offers its job to BullMQ, and
// waits for the outcome. The native worker's capacity follows what BullMQ is ready to take, so no offer waits for long.
import type { JobJson, Worker, WorkerOptions } from 'bullmq';
import { runInAdaptedJob, type SynodWorker } from '../../index.js';
import type { ConnectionOptions } from '../connection.js';
import { ignoring, warn } from '../errors.js';
import { hasStalled } from '../jobs/counters.js';
import { LOCK_EXPIRED, NOT_STARTED } from '../jobs/log-lines.js';
import { hasJobToStart } from '../queue-settings.js';
import { readQueue, type Scope } from '../scope.js';
import { WakeUp } from '../wake-up.js';
import type { ActiveJob, Context } from './active-job.js';
import { Limiter } from './limiter.js';
import { checkReadAccess, prepareJob } from './prepare.js';
import type { KeyToPassOn } from './sandbox-keys.js';
import { createSession } from './session.js';
import { SpareSlots } from './spare-slots.js';

const MAX_CAPACITY = 10_000;
/** How long a closing worker tries to give its jobs back to a cluster that doesn't answer. */
const CLOSE_GRACE_MS = 5_000;
/** While a job is ready, a fetch waits for it in rounds, because another worker may get it. */
const FETCH_ROUND_MS = 50;
const MAX_FETCH_ROUNDS = 100;

/** A job with its id, or nothing. */
export type Fetched = [job: JobJson, id: string, rateLimitMs: 0, nextDelayedMs: 0] | [];

/** Hands the jobs of one native worker to one BullMQ worker. */
export class Intake {
  /** The concurrency that the program has asked for. */
  concurrency = 1;
  private worker: Worker | undefined;
  private setLoopConcurrency: ((slots: number) => void) | undefined;
  private readonly session: SynodWorker;
  private readonly limiter: Limiter;
  private readonly offered: ActiveJob[] = [];
  private readonly taken = new Set<ActiveJob>();
  /** The attempts whose outcome the cluster has not recorded yet, by fencing token. */
  private readonly unrecorded = new Map<string, ActiveJob>();
  private readonly wakeUp = new WakeUp();
  private readonly spareSlots = new SpareSlots();
  /** True if BullMQ's last fetch was for a spare slot. */
  private wasSpareFetch = false;
  /** True from a `drained` event that was held back until BullMQ takes a job or the event is emitted. */
  private owesDrained = false;
  private started: Promise<void> | undefined;
  private manualFetches = 0;
  private isAccepted = false;
  private isClosed = false;

  constructor(
    private readonly scope: Scope,
    connection: ConnectionOptions,
    private readonly options: WorkerOptions,
    private readonly onError: (error: unknown) => void,
  ) {
    this.session = createSession(connection, scope.queue, options, (context) => this.handle(context));
    this.limiter = new Limiter(scope, options.limiter);
    this.session.stopped.catch(onError);
    this.session.on('recorded', (recorded) => {
      const job = this.unrecorded.get(recorded.fencingToken);
      if (!job) return;
      this.unrecorded.delete(recorded.fencingToken);
      job.onRecorded(recorded);
      this.spareSlots.recorded(job);
      if (this.hasFreedSlot) this.wakeUp.notify();
    });
  }

  /** True if the program fetches jobs itself with `getNextJob`. */
  get isManual(): boolean {
    return !this.worker?.isRunning();
  }

  private get isHalted(): boolean {
    return this.isClosed || this.worker?.isPaused() === true || this.worker?.closing !== undefined;
  }

  /** Whether one of the worker's own slots has become free since a fetch for a spare slot. */
  private get hasFreedSlot(): boolean {
    return this.wasSpareFetch && !this.spareSlots.areInUse(this.concurrency);
  }

  /** Whether a job is on offer, and a processor may start. */
  private get hasOffer(): boolean {
    if (this.offered.length === 0) return false;
    const { count, lingering } = this.spareSlots;
    return count === 0 || this.isManual || this.taken.size + lingering.size < this.concurrency;
  }

  /** Called whenever the worker's concurrency is set, first by its constructor. */
  follow(worker: Worker, concurrency: number, setLoopConcurrency: (slots: number) => void): void {
    if (!this.worker) worker.on('paused', () => this.interrupt());
    if (concurrency > MAX_CAPACITY) warn(`On Synod, one worker runs at most ${MAX_CAPACITY} jobs at once.`);
    this.worker = worker;
    this.concurrency = concurrency;
    this.setLoopConcurrency = setLoopConcurrency;
    // A busy BullMQ worker uses a higher concurrency only from its next fetch on.
    this.setCapacity(Math.min(concurrency, this.session.capacity));
    if (this.hasFreedSlot) this.wakeUp.notify();
  }

  /** Calls the processor, and follows it to its end. */
  runProcessor<Result>(id: string, token: string, processor: () => Result): Result {
    const job = this.scope.activeJobs.find(this.scope.queue, id, token);
    if (!job) return processor();
    const { inheritLimitKey } = this.scope;
    const state = { hasHandlerEnded: false };
    // Tracking the processor's asynchronous work is costly, so only a job with a key to pass on pays for it.
    const limitKey = inheritLimitKey ? job.context.limitKey : undefined;
    const result =
      limitKey === undefined ? processor() : runInAdaptedJob({ limitKey, inheritLimitKey, state }, processor);
    job.isProcessing = true;
    const onEnd = () => {
      job.isProcessing = false;
      state.hasHandlerEnded = true;
      if (this.spareSlots.lingering.delete(job) && this.wasSpareFetch) this.wakeUp.notify();
    };
    Promise.resolve(result).then(onEnd, onEnd);
    return result;
  }

  /** Returns what a sandboxed processor needs to pass on its job's limit key, or undefined if the job has none. */
  keyToPassOn(id: string, token: string): KeyToPassOn | undefined {
    const { activeJobs, queue, inheritLimitKey } = this.scope;
    const limitKey = activeJobs.find(queue, id, token)?.context.limitKey;
    return limitKey === undefined ? undefined : { limitKey, inheritLimitKey };
  }

  /** Whether BullMQ's `drained` event must wait, because it was only a spare slot that has found no job. */
  holdBackDrained(): boolean {
    this.owesDrained = this.wasSpareFetch;
    return this.owesDrained;
  }

  /** Resolves when the cluster has accepted the worker. If the limiter couldn't be set, the next call tries again. */
  start(): Promise<void> {
    // A worker without a limiter lifts an abandoned one only when it asks for a job.
    this.started ??= Promise.resolve(this.options.limiter && this.limiter.start()).then(
      async () => {
        // A later change costs a new session, so a worker with a processor is expected to run it.
        this.session.allowPrefetching(this.worker?.['processFn'] !== undefined);
        await this.session.start().catch(ignoring('closed'));
        void checkReadAccess(this.scope, this.onError);
        this.isAccepted = true;
        this.wakeUp.notify();
      },
      (error: unknown) => {
        this.started = undefined;
        this.onError(error);
        throw error;
      },
    );
    return this.started;
  }

  async fetch(token: string): Promise<Fetched> {
    this.wasSpareFetch = !this.isManual && this.spareSlots.areInUse(this.concurrency);
    if (this.isManual) {
      await this.start();
      await this.limiter.start();
      this.session.allowPrefetching(false);
      this.manualFetches += 1;
      try {
        await this.awaitReadyJob();
        return this.take(token);
      } finally {
        this.manualFetches -= 1;
        this.resize();
      }
    }
    if (!this.options.limiter) void this.limiter.start();
    this.session.allowPrefetching(true);
    this.resize();
    if (this.wasSpareFetch) return this.take(token);
    // BullMQ emits `drained` after an empty fetch. Only a program that listens pays for making sure of that.
    if (this.worker?.listenerCount('drained')) {
      if (!this.isAccepted && !this.isHalted) await this.wakeUp.wait(MAX_FETCH_ROUNDS * FETCH_ROUND_MS);
      await this.awaitReadyJob().catch(this.onError);
    }
    if (this.owesDrained && !this.hasOffer && !this.isHalted) this.worker?.emit('drained');
    return this.take(token);
  }

  /** Resolves when a job is on offer, or after the timeout. BullMQ fetches next. */
  async waitForJob(timeoutMs: number): Promise<void> {
    // `start` has reported its error.
    if (!this.started) this.start().catch(() => undefined);
    const fetches = this.isManual ? 1 : 0;
    this.manualFetches += fetches;
    this.resize();
    if (!this.hasOffer && !this.hasFreedSlot && !this.isHalted) await this.wakeUp.wait(timeoutMs);
    this.manualFetches -= fetches;
  }

  /** Ends the waits of a worker that has been paused or is closing, and takes no more jobs for it. */
  interrupt(): void {
    if (this.isHalted) this.resize();
    this.wakeUp.notify();
  }

  /** Waits until the cluster has taken back the jobs that it assigned while the worker was being paused. */
  async awaitReturnedJobs(): Promise<void> {
    for (let round = 0; round < MAX_FETCH_ROUNDS && this.isHalted; round += 1) {
      // The worker is paused even if the cluster can't be asked.
      if (!(await this.isJobUnderWay().catch(() => false))) return;
      await this.wakeUp.wait(FETCH_ROUND_MS);
    }
  }

  /** Keeps a slot empty until BullMQ's next fetch, for a processor that goes on after it has moved its job. */
  holdSlot(): void {
    this.setCapacity(Math.max(0, this.session.capacity - 1));
  }

  /**
   * Gives back the jobs that BullMQ has dropped without an outcome, and whose locks it no longer renews. It takes two
   * checks, because a blocked event loop also delays the renewal.
   */
  releaseExpiredLocks(): void {
    for (const job of this.taken) {
      if (job.lockedUntilMs > Date.now()) continue;
      if (job.wasLockExpired) this.drop(job);
      job.wasLockExpired = true;
    }
  }

  /** Jobs that are still active count as stalled, as they do on Redis. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.limiter.close();
    this.interrupt();
    for (const job of this.taken) this.drop(job);
    await this.session.stop({ graceMs: CLOSE_GRACE_MS });
  }

  private drop(job: ActiveJob): void {
    this.scope.activeJobs.delete(this.scope.queue, job);
    void job.giveBack(LOCK_EXPIRED);
  }

  private async handle(context: Context): Promise<unknown> {
    const job = await prepareJob(this.scope, context, this.options, this.onError);
    this.unrecorded.set(context.fencingToken, job);
    if (context.isPrefetched) this.spareSlots.enable();
    this.offered.push(job);
    context.whenAborted(() => this.abort(job));
    this.setCapacity(this.isHalted ? 0 : this.session.capacity);
    this.wakeUp.notify();
    const ending = await job.ending;
    this.taken.delete(job);
    this.spareSlots.ended(job);
    if (this.isManual || this.isHalted) this.resize();
    return ending(context);
  }

  /** The job was cancelled, or the cluster has given up on its attempt. */
  private abort(job: ActiveJob): void {
    if (job.hasEnded) return;
    if (this.taken.has(job)) {
      this.worker?.cancelJob(job.json.id, job.context.abortReason?.message);
    } else {
      this.offered.splice(this.offered.indexOf(job), 1);
      void job.giveBack(NOT_STARTED);
    }
  }

  private take(token: string): Fetched {
    const job = this.hasOffer && this.offered.shift();
    if (!job) return [];
    this.owesDrained = false;
    this.spareSlots.taken(job);
    job.token = token;
    job.lockedUntilMs = Date.now() + (this.options.lockDuration ?? Infinity);
    this.taken.add(job);
    this.scope.activeJobs.add(this.scope.queue, job);
    const previous = job.earlierAttempts.at(-1);
    if (previous && hasStalled(previous)) this.worker?.emit('stalled', job.json.id, 'active');
    return [job.json, job.json.id, 0, 0];
  }

  /** Waits until a job is on offer, or the cluster has none for this worker. */
  private async awaitReadyJob(): Promise<void> {
    this.resize();
    const isWaiting = () => this.offered.length === 0 && this.taken.size < this.session.capacity;
    for (let round = 0; round < MAX_FETCH_ROUNDS && isWaiting(); round += 1) {
      const queue = await readQueue(this.scope);
      if (isWaiting() && !hasJobToStart(queue) && !(queue?.running && (await this.isJobUnderWay()))) return;
      if (isWaiting()) await this.wakeUp.wait(FETCH_ROUND_MS);
    }
  }

  private async isJobUnderWay(): Promise<boolean> {
    const worker = await this.scope.client.worker(this.session.workerId).catch(ignoring('notFound'));
    return (worker?.activeAttempts ?? 0) > this.taken.size;
  }

  private resize(): void {
    if (this.isHalted) return this.setCapacity(0);
    if (this.isManual) return this.setCapacity(this.manualFetches && this.taken.size + this.manualFetches);
    this.setLoopConcurrency?.(this.concurrency + this.spareSlots.count);
    // A fetch for a spare slot doesn't end the hold on a lingering processor's slot.
    if (!this.wasSpareFetch || this.spareSlots.lingering.size === 0) this.setCapacity(this.concurrency);
  }

  private setCapacity(slots: number): void {
    const capacity = Math.min(Math.ceil(slots), MAX_CAPACITY);
    if (capacity !== this.session.capacity) this.session.setCapacity(capacity);
    for (const job of this.offered.splice(Math.max(0, capacity - this.taken.size))) void job.giveBack(NOT_STARTED);
  }
}
