import { STOPPED_HANDLER_WAIT_MAX_MS } from '@synod/wire';
import type { WireAttemptRefInput } from '@synod/wire';
import { StoppedHandlers } from '../worker/core/stopped-handlers.js';
import { earlierSteps } from './child-inputs.js';
import { competesForKey } from './reserved-keys.js';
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
  /** The jobs that wait, each with the time up to which its deadlines have been put off. */
  private readonly waiting = new Map<TestJob, number>();

  constructor(
    private readonly lookUp: (jobId: string) => TestJob | undefined,
    private readonly activeAttempts: () => readonly WireAttemptRefInput[],
  ) {}

  get hasWaitingJobs(): boolean {
    return this.waiting.size > 0;
  }

  /** Makes a job that is about to start wait if it has to, and returns whether it waits. Clean-ups wait elsewhere. */
  hold(found: TestJob): boolean {
    const nowMs = testTime.wallMs();
    found.postponedMs = (found.postponedMs ?? 0) + nowMs - (this.waiting.get(found) ?? nowMs);
    this.waiting.delete(found);
    this.update();
    const handlers = [...this.running.values()].filter((handler) => isSuccessor(found, handler));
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
    for (const handler of this.running.values()) if (handler.lineage.includes(found)) handler.awaitedUntilMs = 0;
  }

  private update(): void {
    const known = this.running;
    this.running = new Map();
    const orphaned = this.activeAttempts().filter(({ jobId = '' }) => isOrphaned(this.lookUp(jobId)));
    for (const stopped of [...this.stoppedHandlers.current(), ...orphaned]) {
      const key = `${stopped.jobId} ${stopped.attempt}`;
      const handler = known.get(key) ?? this.describe(stopped);
      if (handler !== undefined) this.running.set(key, handler);
    }
  }

  private describe({ jobId = '' }: WireAttemptRefInput): RunningHandler | undefined {
    const found = this.lookUp(jobId);
    const awaitedUntilMs = found?.isForced ? 0 : testTime.wallMs() + STOPPED_HANDLER_WAIT_MAX_MS;
    return found && { lineage: lineageOf(found), awaitedUntilMs };
  }
}

/** Whether a job is being cancelled because its caller has ended, so that its handler may be in its grace period. */
function isOrphaned(found: TestJob | undefined): boolean {
  return found?.caller !== undefined && hasFinished(found.caller) && !found.isForced && !found.attemptCleansUp;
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
    return Number(spec.cleanUpTimeoutMs) > 0 && called !== undefined && called.job.state !== 'JOB_STATE_SUCCEEDED';
  }
  if (place?.step?.always) return lineage.some((step) => earlierSteps(found).has(step));
  return (
    competesForKey(spec) &&
    lineage.some(
      (it) => competesForKey(it.spec) && it.spec.uniqueKey === spec.uniqueKey && it.spec.queue === spec.queue,
    )
  );
}
