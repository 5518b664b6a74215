import { STOPPED_HANDLER_WAIT_MAX_MS } from '@synod/wire';
import type { WireStoppedHandler } from '@synod/wire';
import { StoppedHandlers } from '../worker/core/stopped-handlers.js';
import { earlierSteps } from './child-inputs.js';
import { competesForKey } from './reserved-keys.js';
import { isWorkOf } from './journals/test-clean-up.js';
import { hasFinished, isCleaningUp, type TestJob } from './test-job.js';
import { testTime } from './test-time.js';

/** A stopped handler that is still running. */
interface RunningHandler {
  /** The handler's job, followed by its callers and parents. The outermost job is the last. */
  readonly lineage: readonly [TestJob, ...TestJob[]];
  awaitedUntilMs: number;
}

/** Makes the jobs of a test client wait for the stopped handlers that they undo or replace, as a cluster does. */
export class TestSuccessors {
  readonly stoppedHandlers = new StoppedHandlers(() => this.update());
  private running = new Map<string, RunningHandler>();
  /** The called jobs that are still stopping or cleaning up after their callers have finished. */
  private orphaned: RunningHandler[] = [];
  /** The jobs that wait, each with the time up to which its deadlines have been put off. */
  private readonly waiting = new Map<TestJob, number>();

  constructor(private readonly lookUp: (jobId: string) => TestJob | undefined) {}

  get hasWaitingJobs(): boolean {
    return this.waiting.size > 0;
  }

  /** Makes a job that is about to start wait if it has to, and returns whether it waits. Clean-ups wait elsewhere. */
  hold(found: TestJob): boolean {
    const nowMs = testTime.wallMs();
    found.postponedMs = (found.postponedMs ?? 0) + nowMs - (this.waiting.get(found) ?? nowMs);
    this.waiting.delete(found);
    this.update();
    const handlers = this.handlers.filter((handler) => isSuccessor(found, handler));
    const untilMs = Math.max(0, ...handlers.map(({ awaitedUntilMs }) => awaitedUntilMs));
    const { job } = found;
    if (untilMs > nowMs) {
      this.waiting.set(found, nowMs);
      job.state = 'JOB_STATE_WAITING';
      job.waitReason = 'WAIT_REASON_STOPPED_HANDLER';
      job.waitsUntilMs = untilMs;
      return true;
    }
    for (const { lineage } of handlers) lineage[0].job.overtakenBy ??= job.jobId;
    if (job.waitReason === 'WAIT_REASON_STOPPED_HANDLER') delete job.waitReason;
    delete job.waitsUntilMs;
    return false;
  }

  /** Returns the jobs whose waits are over. */
  takeDue(): TestJob[] {
    for (const found of this.waiting.keys()) if (hasFinished(found)) this.waiting.delete(found);
    return [...this.waiting.keys()].filter((found) => !this.hold(found));
  }

  /** Ends the waits for the handlers of a job, of its child jobs and of its called jobs. */
  endWaitsFor(found: TestJob): void {
    for (const handler of this.awaitedHandlersOf(found)) handler.awaitedUntilMs = 0;
  }

  awaitedHandlersOf(found: TestJob): RunningHandler[] {
    this.update();
    return this.handlers.filter(
      ({ lineage, awaitedUntilMs }) => lineage.includes(found) && awaitedUntilMs > testTime.wallMs(),
    );
  }

  /** Returns a stopped handler of the job or of its called jobs, or a job that one of those has left behind. */
  awaitedByCleanUp(found: TestJob): WireStoppedHandler | undefined {
    this.update();
    const stopped = this.stoppedHandlers.current().find(({ jobId }) => isWorkOf(found, this.lookUp(jobId)));
    const job = this.orphaned.find(({ lineage: [orphan] }) => isWorkOf(found, orphan.caller))?.lineage[0].job;
    return stopped ?? (job && { jobId: job.jobId, attempt: job.attempts.length, steps: [] });
  }

  /** Call this for an unfinished job that is being cancelled. Its finished caller's successors wait for it. */
  noteStopping(found: TestJob): void {
    const { caller, spec } = found;
    if (caller === undefined || !hasFinished(caller)) return;
    const orphanOf = (job: TestJob) => this.orphaned.find(({ lineage }) => lineage[0] === job);
    if (orphanOf(found) !== undefined) return;
    const hasWaitEnded = (orphanOf(caller)?.awaitedUntilMs ?? Infinity) <= testTime.wallMs();
    const waitMs = Number(spec.killGraceMs ?? 0) + Number(spec.cleanUpTimeoutMs) + STOPPED_HANDLER_WAIT_MAX_MS;
    this.orphaned.push({ lineage: lineageOf(found), awaitedUntilMs: hasWaitEnded ? 0 : testTime.wallMs() + waitMs });
  }

  private get handlers(): RunningHandler[] {
    return [...this.running.values(), ...this.orphaned];
  }

  private update(): void {
    this.orphaned = this.orphaned.filter(({ lineage: [found] }) => !hasFinished(found));
    const known = this.running;
    this.running = new Map();
    for (const stopped of this.stoppedHandlers.current()) {
      const key = `${stopped.jobId} ${stopped.attempt}`;
      const handler = known.get(key) ?? this.describe(stopped);
      if (handler !== undefined) this.running.set(key, handler);
    }
  }

  private describe({ jobId }: WireStoppedHandler): RunningHandler | undefined {
    const found = this.lookUp(jobId);
    const awaitedUntilMs = found?.isForced ? 0 : testTime.wallMs() + STOPPED_HANDLER_WAIT_MAX_MS;
    return found && { lineage: lineageOf(found), awaitedUntilMs };
  }
}

function lineageOf(found: TestJob): [TestJob, ...TestJob[]] {
  const outer = found.caller ?? found.place?.parent;
  return outer === undefined ? [found] : [found, ...lineageOf(outer)];
}

function isSuccessor(found: TestJob, { lineage }: RunningHandler): boolean {
  const { spec, place } = found;
  if (isCleaningUp(found)) return false;
  if (lineage.includes(found)) {
    const called = lineage.find(({ caller }) => caller === found);
    const hasFailed = called !== undefined && hasFinished(called) && called.job.state !== 'JOB_STATE_SUCCEEDED';
    return Number(spec.cleanUpTimeoutMs) > 0 && hasFailed;
  }
  if (place?.step?.always) return lineage.some((step) => earlierSteps(found).has(step));
  return (
    competesForKey(spec) &&
    lineage.some(
      (it) => competesForKey(it.spec) && it.spec.uniqueKey === spec.uniqueKey && it.spec.queue === spec.queue,
    )
  );
}
