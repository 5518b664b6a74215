import type { CancelTimer, Logger, Timers } from '@synod/base';
import type { AppliedEntry, JobEvent, JobRecord, JobsView } from '@synod/jobs';
import { apiError, RpcError } from '@synod/rpc';
import { LONG_ATTEMPT_MS, OUTPUT_COPY_WAIT_MAX_MS, OUTPUT_COPY_WAIT_MS } from '@synod/wire';
import type { Component } from '../../../kernel/components/component.js';
import type { AgentSession, OutputCopier } from '../../workers/index.js';
import type { Chunks } from '../archive/chunks.js';
import type { LogSource } from '../archive/copy-log.js';
import type { LogArchive } from '../archive/log-archive.js';
import { keyOf } from '../archive/manifest.js';
import type { LogId, LogPositions } from '../archive/manifest.js';
import type { LogTails } from '../log-tails.js';
import { exceedsRecord, hasOutput, isCopiedByDefault } from './copy-rules.js';
import { CopyScheduler } from './copy-scheduler.js';
import type { CopyTask, TaskOutcome } from './copy-scheduler.js';

type Session = Pick<AgentSession, 'tail' | 'assistsCopies'>;
type AttemptFinished = Extract<JobEvent, { type: 'attemptFinished' }>;

export interface LogCollectorModules {
  readonly archive: Pick<LogArchive, 'settings' | 'index' | 'isDiskShort' | 'copy' | 'onWritten'>;
  readonly tails: Pick<LogTails, 'read'>;
  readonly view: Pick<JobsView, 'job' | 'worker' | 'activeAttempts'>;
  /** The sessions of the workers that are connected to this coordinator, by worker id. */
  readonly sessions: ReadonlyMap<string, Session>;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly component: Component;
}

/** Together with those of finished attempts, these copies take fewer than the 256 streams that a worker serves at once. */
const RUNNING_LIMITS = { maxTasks: 50_000, maxActive: 128, maxActivePerQueue: 96 };
/** If a queue produces output faster than it is copied, its workers have already dropped the oldest that waits. */
const FINISHED_LIMITS = { maxTasks: 10_000, maxActive: 16, maxActivePerQueue: 4, newestFirst: true };
/** While running attempts wait to be copied, the others make way after this long, and later resume. */
const TURN_MS = 10_000;
const TICK_MS = 1_000;

/**
 * Copies output into the archive, from the workers that are connected to this coordinator. It reads a log as a user's
 * request does, and only as fast as the archive can write.
 *
 * Every coordinator notes which finished attempts need a copy, until its archive has one. So if a worker moves to
 * another coordinator before the copy is complete, that coordinator finishes it.
 */
export class LogCollector implements OutputCopier {
  /** How many logs of this coordinator's workers were not copied, because too many waited, the copy kept failing, or the disk was short. */
  missedLogs = 0;
  private readonly running: CopyScheduler<CopyTask>;
  private readonly finished: CopyScheduler<CopyTask>;
  /** For a worker that doesn't announce its output: how many scans in a row have found each of its attempts. */
  private readonly sightings = new WeakMap<Session, ReadonlyMap<string, number>>();
  private cancelTimers: readonly CancelTimer[] = [];
  private isStopped = false;

  constructor(private readonly modules: LogCollectorModules) {
    const isReachable = (workerId: string): boolean => !this.isStopped && modules.sessions.has(workerId);
    const onGivenUp = (task: CopyTask): void => {
      if (isReachable(task.source)) this.noteMissed(task);
    };
    this.running = new CopyScheduler(RUNNING_LIMITS, {
      isReachable,
      onGivenUp,
      run: (task, signal) => this.follow(task, signal),
    });
    this.finished = new CopyScheduler(FINISHED_LIMITS, {
      isReachable,
      onGivenUp,
      run: (task, signal) => this.copy(task, false, signal),
    });
    modules.archive.onWritten((log) => {
      if (log.complete) this.finished.forget(log);
    });
  }

  start(): void {
    const { timers } = this.modules;
    this.cancelTimers = [timers.every(TICK_MS, () => this.tick()), timers.every(LONG_ATTEMPT_MS, () => this.scan())];
  }

  /** Aborts the copies in progress without waiting for them, and drops the others. */
  stop(): void {
    this.isStopped = true;
    for (const cancel of this.cancelTimers) cancel();
    this.running.clear();
    this.finished.clear();
  }

  /** This runs for every attempt, so it looks a job up only if the attempt's output may need a copy. */
  applied({ events, retired }: AppliedEntry): void {
    const { archive, view } = this.modules;
    let retiredById: ReadonlyMap<string, JobRecord> | undefined;
    const findJob = (jobId: string): JobRecord | undefined => {
      retiredById ??= new Map(retired.map((job) => [job.jobId, job]));
      return retiredById.get(jobId) ?? view.job(jobId);
    };
    // Short output is whole in the job's record. That of a run or a step is copied anyway, for the times of its lines.
    let short: AttemptFinished | undefined;
    for (const event of events) {
      if (event.type === 'jobFinished') {
        if (event.scheduleId !== undefined && event.jobId === short?.jobId) this.consider(short, findJob(event.jobId));
      } else if (event.type === 'workerChanged' && event.isPod) {
        // An interrupted pod exits before its attempt ends.
        const { workerId } = event;
        const interruption = view.worker(workerId)?.pod?.interruption;
        if (interruption === undefined || !hasOutput(interruption)) continue;
        for (const { jobId, attempt } of view.activeAttempts(workerId)) {
          this.consider({ jobId, attempt, workerId }, findJob(jobId));
        }
      } else if (event.type === 'attemptFinished') {
        const isInPod = view.worker(event.workerId)?.pod !== undefined;
        // A pod that was killed reports no output, but may have sent some.
        if (event.end.outcome === 'lost' || (isInPod && !hasOutput(event.end))) this.attemptLost(event);
        if (!hasOutput(event.end)) continue;
        const isScheduledStep = event.part?.scheduleId !== undefined && event.part.step !== undefined;
        const isWanted = archive.settings.copiesAll || isScheduledStep || isInPod;
        if (isWanted || exceedsRecord(event.end) || this.hasBegun(event)) {
          this.consider(event, findJob(event.jobId));
        } else {
          short = event;
        }
      }
    }
  }

  outputWritten(workerId: string, attempts: readonly LogId[]): void {
    for (const { jobId, attempt } of attempts) {
      // The worker keeps this log until it is copied, so the queue's newer logs must not pass it for ever.
      if (this.finished.get({ jobId, attempt })?.source === workerId) this.finished.prefer({ jobId, attempt });
      const job = this.modules.view.job(jobId);
      const last = job?.attempts.at(-1);
      if (job === undefined || last?.attempt !== attempt || last.workerId !== workerId || last.end) continue;
      this.running.add({ jobId, attempt, queue: job.spec.queue, source: workerId });
    }
  }

  async untilCopied(workerId: string, waitMs = OUTPUT_COPY_WAIT_MS): Promise<void> {
    const timeout = new AbortController();
    let copiesLeft = this.finished.countOf(workerId);
    let waitedMs = 0;
    const cancel = this.modules.timers.every(waitMs, () => {
      const copiesBefore = copiesLeft;
      copiesLeft = this.finished.countOf(workerId);
      waitedMs += waitMs;
      if (copiesLeft >= copiesBefore || waitedMs >= OUTPUT_COPY_WAIT_MAX_MS) timeout.abort();
    });
    await this.finished.untilDone(workerId, timeout.signal);
    cancel();
  }

  private consider(
    { jobId, attempt, workerId }: LogId & { readonly workerId: string },
    job: JobRecord | undefined,
  ): void {
    const { archive } = this.modules;
    const record = job?.attempts.find((it) => it.attempt === attempt);
    const log = archive.index.get({ jobId, attempt });
    if (job === undefined || record === undefined || log?.complete) return;
    if (!this.hasBegun({ jobId, attempt }) && !archive.settings.copiesAll && !isCopiedByDefault(job, record)) return;
    this.running.forget({ jobId, attempt });
    this.finished.add({ jobId, attempt, queue: job.spec.queue, source: workerId });
  }

  private hasBegun(id: LogId): boolean {
    return this.modules.archive.index.get(id) !== undefined || this.running.get(id) !== undefined;
  }

  /** The worker may be dead, so what has arrived is stored now. The rest is copied if the worker returns. */
  private attemptLost({ jobId, attempt, workerId }: AttemptFinished): void {
    const id = { jobId, attempt };
    const log = this.modules.archive.index.get(id);
    const queue = (log ?? this.running.get(id))?.queue;
    if (queue === undefined || log?.complete) return;
    this.running.remove(id);
    this.finished.add({ jobId, attempt, queue, source: workerId });
  }

  private noteMissed({ queue }: CopyTask): void {
    this.missedLogs += 1;
    if (this.missedLogs === 1) this.modules.logger.warn({ queue }, 'some output could not be copied from its worker');
  }

  private tick(): void {
    // A worker that returns announces its running attempts again.
    this.running.removeUnreachable();
    this.running.tick();
    this.finished.tick();
  }

  /** Finds the long attempts of workers that don't announce them: those that two scans in a row have found. */
  private scan(): void {
    for (const [workerId, session] of this.modules.sessions) {
      if (session.assistsCopies) continue;
      const earlier = this.sightings.get(session);
      const sightings = new Map<string, number>();
      for (const active of this.modules.view.activeAttempts(workerId)) {
        if (!active.started) continue;
        const count = (earlier?.get(keyOf(active)) ?? 0) + 1;
        sightings.set(keyOf(active), count);
        if (count === 2) this.outputWritten(workerId, [active]);
      }
      this.sightings.set(session, sightings);
    }
  }

  private async follow(task: CopyTask, signal: AbortSignal): Promise<TaskOutcome> {
    const turn = new AbortController();
    const cancel = this.modules.timers.every(TURN_MS, () => {
      if (this.running.hasLine && this.running.get(task) !== undefined) turn.abort();
    });
    const outcome = await this.copy(task, true, AbortSignal.any([signal, turn.signal]));
    cancel();
    return turn.signal.aborted ? 'again' : outcome;
  }

  private async copy(task: CopyTask, follow: boolean, signal: AbortSignal): Promise<TaskOutcome> {
    const { archive, logger, component } = this.modules;
    const { jobId, attempt } = task;
    const source: LogSource = {
      hasEnded: !follow,
      read: (from, endsOnly, until) => this.read(task, { follow, endsOnly }, from, until),
    };
    try {
      const outcome = await archive.copy(task, source, signal);
      if (outcome === 'complete') logger.debug({ jobId, attempt }, 'a log is kept');
      // A running attempt gets another try when it ends.
      if (outcome === 'refused' && archive.isDiskShort && !follow) {
        this.noteMissed(task);
        component.fail(new Error('the disk has no room for the log archive, so output is not kept: free some space'));
      }
      return outcome === 'busy' ? 'again' : 'done';
    } catch (error) {
      // A worker that goes away is no fault of the archive.
      if (error instanceof RpcError) logger.debug({ error, jobId, attempt }, 'the copy of a log was interrupted');
      else component.fail(error, `could not archive the output of ${jobId}`);
      return 'failed';
    }
  }

  private async *read(
    { jobId, attempt, source }: CopyTask,
    { follow, endsOnly }: { readonly follow: boolean; readonly endsOnly: boolean },
    from: LogPositions,
    signal: AbortSignal,
  ): Chunks {
    const session = this.modules.sessions.get(source);
    if (session === undefined) throw apiError('WORKER_UNREACHABLE', `worker ${source} is not connected`);
    // A worker that no longer has a log sends nothing, and so does one that has nothing new. Asking for one byte again
    // tells the two apart.
    const stdoutPosition = Math.max(0, from.stdout - 1);
    const stderrPosition = Math.max(0, from.stderr - 1);
    const tail = {
      jobId,
      attempt,
      follow,
      endsOnly,
      stdoutPosition,
      stderrPosition,
      lossless: false,
      forArchive: true,
    };
    let hasLog = false;
    for await (const chunk of this.modules.tails.read(session, tail, signal)) {
      hasLog = true;
      yield chunk;
    }
    // A stream that the worker has cancelled can seem to end normally, so a running attempt's log is never complete.
    const isRunning = this.modules.view.job(jobId)?.attempts.some((it) => it.attempt === attempt && !it.end);
    const isInterrupted = !follow && this.modules.view.worker(source)?.pod?.interruption !== undefined;
    return hasLog && !signal.aborted && (isRunning !== true || isInterrupted);
  }
}
