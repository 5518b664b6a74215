import { fencingTokenToString } from '@synod/contracts';
import { isParent } from '@synod/jobs';
import type { AttemptReport, JobEvent } from '@synod/jobs';
import type { JobModel, KnownJob } from '../../checkers/jobs/job-model.js';
import type { LogChecker } from '../../checkers/log-checker.js';
import type { ObservedCommand } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { JobProcess } from './process-table.js';

export interface WorkerFacts {
  readonly nowMs: () => number;
  /**
   * When this worker's guard (the process that runs and kills its jobs) last resumed from a pause. Infinity while it is
   * paused.
   */
  readonly guardResumedAtMs: (workerId: string) => number;
  readonly capacity: (workerId: string) => number;
  readonly isFrozen: (workerId: string) => boolean;
}

/** How long a worker may take, after it resumes from a pause, to kill the jobs whose leases expired during the pause. */
const RESUME_GRACE_MS = 150;
const GIVEN_BACK_RULE = 'an attempt that is given back never runs';

/** Compares the processes that really run on the workers with the log. */
export class ProcessChecker implements LogChecker {
  readonly live = new Set<JobProcess>();
  private readonly byToken = new Map<string, JobProcess>();
  private readonly byJob = new Map<string, JobProcess[]>();
  private readonly liveAt = new Map<string, number>();
  private readonly givenBackTokens = new Set<string>();

  constructor(
    private readonly jobs: JobModel,
    private readonly workers: WorkerFacts,
    private readonly count: CountEvent,
  ) {}

  /** Returns all processes that a job has had, oldest first. */
  of(jobId: string): readonly JobProcess[] {
    return this.byJob.get(jobId) ?? [];
  }

  started(process: JobProcess): void {
    const { jobId, attempt, fencingToken, workerId } = process;
    const at = (): string => `${jobId}, attempt ${attempt}, token ${fencingToken}, at ${workerId}`;
    const job = this.jobs.all.get(jobId);
    expectThat(job !== undefined, 'nothing runs that was not submitted', at);
    expectThat(!this.byToken.has(fencingToken), 'an attempt is started once', at);
    expectThat(!this.givenBackTokens.has(fencingToken), GIVEN_BACK_RULE, at);
    const earlier = this.of(jobId);
    const mode = job.spec?.mode;
    const newest = earlier.at(-1);
    if (mode !== 'atLeastOnce' && newest !== undefined) {
      // Each process of a job must start with a higher fencing token than the job's previous process. The exception is
      // a worker whose guard has just resumed from a pause. The guard may then complete a launch whose token became
      // outdated during the pause. It kills that process at once.
      const rises = BigInt(newest.fencingToken) < BigInt(fencingToken) || this.guardJustResumed(workerId);
      expectThat(rises, 'fencing tokens rise', () => `${at()} after ${newest.fencingToken}`);
    }
    expectThat(mode !== 'atMostOnce' || earlier.length <= job.retries, 'atMostOnce never starts twice', at);
    this.byToken.set(fencingToken, process);
    this.byJob.set(jobId, [...earlier, process]);
    this.live.add(process);
    if (mode === 'oneLiveHolder')
      this.checkHolders(jobId, [...earlier.filter((other) => this.live.has(other)), process]);
    // A worker's assigned attempts may exceed its capacity, because it prefetches. Its processes may not.
    const running = this.countAt(workerId, 1);
    expectThat(
      running <= this.workers.capacity(workerId),
      'J3 capacity is never exceeded',
      `${workerId} runs ${running}`,
    );
  }

  ended(process: JobProcess): void {
    if (this.live.delete(process)) this.countAt(process.workerId, -1);
  }

  learnCommand({ body, reply }: ObservedCommand): void {
    if (body.type !== 'reportAttempts' || reply.type !== 'attemptsReported') return;
    for (const [index, report] of body.reports.entries())
      if (reply.outcomes[index] === 'applied') this.checkReport(report);
  }

  learnEvent(event: JobEvent): void {
    if (event.type === 'jobFinished' && event.state === 'failed') this.checkFailure(this.jobs.get(event.jobId));
  }

  learn(): void {
    for (const token of this.jobs.givenBack.slice(this.givenBackTokens.size)) {
      expectThat(!this.byToken.has(token), GIVEN_BACK_RULE, token);
      this.givenBackTokens.add(token);
    }
  }

  private countAt(workerId: string, change: 1 | -1): number {
    const running = (this.liveAt.get(workerId) ?? 0) + change;
    this.liveAt.set(workerId, running);
    return running;
  }

  /**
   * Checks that a job has at most one live process. A process on a paused worker is not counted, because that worker
   * can't kill it. (Its outdated fencing token keeps it from doing harm.) Such an overlap is only recorded in the
   * simulation's statistics.
   */
  private checkHolders(jobId: string, holders: readonly JobProcess[]): void {
    const now = this.workers.nowMs();
    // Don't count a process whose worker is paused. Also give a worker that has just resumed a short time to kill the
    // processes that it started before. `startedAtMs <= resumedAtMs` includes equality because a launch that the pause
    // delayed happens at the very moment of the resume.
    const excused = ({ workerId, startedAtMs }: JobProcess): boolean => {
      const resumedAtMs = this.workers.guardResumedAtMs(workerId);
      return this.workers.isFrozen(workerId) || (startedAtMs <= resumedAtMs && now <= resumedAtMs + RESUME_GRACE_MS);
    };
    const counted = holders.filter((holder) => !excused(holder));
    if (counted.length < holders.length && holders.length > 1) this.count('overlapOfStoppedGuardFenced');
    const who = (): string => counted.map(({ workerId, fencingToken }) => `${workerId} ${fencingToken}`).join(', ');
    expectThat(counted.length <= 1, 'oneLiveHolder: no two live holders', () => `${jobId}: ${who()}`);
  }

  private guardJustResumed(workerId: string): boolean {
    return this.workers.nowMs() <= this.workers.guardResumedAtMs(workerId) + RESUME_GRACE_MS;
  }

  private checkReport({ jobId, fencingToken, end }: AttemptReport): void {
    const { spec } = this.jobs.get(jobId);
    if (spec?.task.kind !== 'exec') return;
    const token = fencingTokenToString(fencingToken);
    const realEnd = this.byToken.get(token)?.end;
    const detail = (): string => `${jobId} with ${token}: ${JSON.stringify(realEnd)}`;
    expectThat(end?.outcome !== 'succeeded' || realEnd?.code === 0, 'a job succeeds because its process did', detail);
    const isCheck = spec.poll !== undefined && end?.outcome === 'failed' && end.exitCode !== undefined;
    expectThat(!isCheck || realEnd !== undefined, 'a poll holds no worker between its checks', detail);
  }

  private checkFailure({ jobId, spec, part, lostAttempts }: KnownJob): void {
    // The checks of durable steps know why a handler may fail.
    if (spec === undefined || spec.task.kind === 'handler' || spec.task.kind === 'wait') return;
    // A workflow or array fails when its children fail, and the child of a broadcast fails when its worker leaves.
    if (isParent(spec) || (part !== undefined && this.jobs.get(part.parent).spec?.broadcast)) return;
    const mayLose = spec.mode === 'atMostOnce' ? 1 : spec.maxLostAttempts;
    const exitedBadly = this.of(jobId).some(({ end }) => end !== undefined && end.code !== 0);
    const hasReason = lostAttempts >= mayLose || exitedBadly || spec.startToCloseTimeoutMs > 0;
    expectThat(hasReason, 'a job fails for a reason', `${jobId} (${spec.mode}) after ${lostAttempts} losses`);
  }
}
