import type { JobEvent } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import type { Trial } from './trial.js';

const RULES = {
  order: 'whatever undoes or replaces a stopped handler waits until that handler has returned',
  attention: 'a wait that ends while its handler is listed leaves a job that needs attention',
  falseAlarm: 'a job whose handler was waited for needs no attention',
} as const;

/** The checker's observations of one trial's handler. */
interface Work {
  readonly trial: Trial;
  readonly jobId: string;
  /** How many runs of the handler have not returned. */
  running: number;
  /** The worker process whose latest session lists the handler. */
  listedBy: { readonly workerId: string; readonly incarnation: number } | undefined;
  wasListed: boolean;
  /** Why the successor may go on beside the handler. After a lost attempt, the cluster may not know of the handler. */
  readonly excuses: Set<'force' | 'workerLeft' | 'workerLost' | 'workerRestarted' | 'attemptLost'>;
  hasAttemptEnded: boolean;
  needsAttention: boolean;
}

/**
 * Checks the order of stopped handlers and their successors, by when their functions really run. No handler here
 * outlasts the longest wait, so time is no excuse.
 */
export class OrderChecker {
  private readonly byTrial = new Map<number, Work>();
  private readonly byJobId = new Map<string, Work>();
  /** The trials whose successors have been submitted as jobs of their own. */
  private readonly withNextJob = new Set<number>();

  constructor(private readonly count: CountEvent) {}

  /** Returns the id of the job that does the trial's work, once that has begun. */
  workOf({ number }: Trial): string | undefined {
    return this.byTrial.get(number)?.jobId;
  }

  workBegins(trial: Trial, jobId: string): void {
    const work = this.byJobId.get(jobId) ?? {
      trial,
      jobId,
      running: 0,
      listedBy: undefined,
      wasListed: false,
      excuses: new Set(),
      hasAttemptEnded: false,
      needsAttention: false,
    };
    work.running += 1;
    this.byTrial.set(trial.number, work);
    this.byJobId.set(jobId, work);
  }

  workReturns(jobId: string): void {
    (this.byJobId.get(jobId) as Work).running -= 1;
  }

  nextJobAccepted({ number }: Trial): void {
    this.withNextJob.add(number);
  }

  successorBegins({ number, successor }: Trial): void {
    const work = this.byTrial.get(number);
    if (work === undefined) return;
    const { running, wasListed, excuses, needsAttention } = work;
    if (running === 0) return this.count(wasListed ? `waited ${successor}` : 'handlerObeyed');
    expectThat(excuses.size > 0, RULES.order, describe(work));
    if (excuses.size > 1 || !excuses.has('force')) return;
    expectThat(needsAttention, RULES.attention, describe(work));
    this.count('endedBy force');
  }

  learn(entry: ObservedEntry): void {
    const { accepted, events, view, retired } = entry;
    const abandoned: Work[] = [];
    for (const { body } of accepted) {
      if (body.type === 'cancelJob' && body.force) this.byJobId.get(body.jobId)?.excuses.add('force');
      if (body.type === 'openAgentSession') {
        const { workerId, incarnation } = body.worker;
        for (const work of this.listedBy(workerId)) {
          if (work.listedBy?.incarnation !== incarnation) abandoned.push(...this.abandon(work, 'workerRestarted'));
          work.listedBy = undefined;
        }
        for (const { jobId } of body.stoppedHandlers ?? []) {
          const work = this.byJobId.get(jobId);
          if (work !== undefined) Object.assign(work, { listedBy: { workerId, incarnation }, wasListed: true });
        }
      }
    }
    for (const event of events) abandoned.push(...this.follow(event));
    for (const work of this.byJobId.values()) {
      const job = view.job(work.jobId) ?? retired.find(({ jobId }) => jobId === work.jobId);
      work.needsAttention ||= (job?.overtakenBy ?? job?.journal?.cleanUp?.overtook) !== undefined;
      expectThat(!work.needsAttention || work.excuses.size > 0, RULES.falseAlarm, describe(work));
    }
    for (const work of abandoned) expectThat(work.needsAttention, RULES.attention, describe(work));
  }

  /** Returns the handlers that the event has abandoned while their successors were waiting. */
  private follow(event: JobEvent): Work[] {
    if (event.type === 'attemptFinished') {
      const work = this.byJobId.get(event.jobId);
      if (work !== undefined) work.hasAttemptEnded = true;
      if (event.end.outcome === 'lost') work?.excuses.add('attemptLost');
    }
    if (event.type !== 'workerChanged' || event.state === 'online') return [];
    const cause = event.state === 'left' ? 'workerLeft' : 'workerLost';
    return this.listedBy(event.workerId).flatMap((work) => this.abandon(work, cause));
  }

  /** Returns the handler if a successor was certainly waiting for it. */
  private abandon(work: Work, cause: 'workerLeft' | 'workerLost' | 'workerRestarted'): Work[] {
    const { number, successor } = work.trial;
    const hasSuccessor = (successor !== 'nextOfKey' && successor !== 'nextRun') || this.withNextJob.has(number);
    const wasAwaited = hasSuccessor && work.hasAttemptEnded && work.excuses.size === 0;
    work.excuses.add(cause);
    work.listedBy = undefined;
    if (!wasAwaited) return [];
    this.count(`endedBy ${cause}`);
    this.count(`abandoned ${successor}`);
    return [work];
  }

  private listedBy(workerId: string): Work[] {
    return [...this.byJobId.values()].filter(({ listedBy }) => listedBy?.workerId === workerId);
  }
}

function describe({ trial, jobId }: Work): string {
  return `${jobId}, which is followed by its ${trial.successor}`;
}
