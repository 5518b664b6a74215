import { supportsFeature } from '@synod/jobs';
import type { JobEvent, JobId, WorkerRecord } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { JobModel } from '../jobs/job-model.js';
import type { LogChecker } from '../log-checker.js';
import type { EventOf, Moment, ObservedCommand, ObservedEntry } from '../observed-entry.js';

const MAX_PER_SLOT = 4;
/** The limit of a library's worker that has asked to prefetch, whatever its capacity. */
const MAX_IF_ASKED = 64;

/** Checks which jobs are prefetched, and what an attempt that is given back or lost leaves in its job's record. */
export class PrefetchedJobChecker implements LogChecker {
  /** The jobs whose active attempt was prefetched by a worker that answers recalls. */
  private readonly recallable = new Set<JobId>();
  /** The labels of each worker's latest session, which may announce other features than an earlier one. */
  private readonly labels = new Map<string, WorkerRecord['labels']>();

  constructor(
    private readonly jobs: JobModel,
    private readonly count: CountEvent,
  ) {}

  learnCommand({ body, reply }: ObservedCommand): void {
    if (body.type !== 'openAgentSession' || reply.type !== 'agentSessionOpened') return;
    this.labels.set(body.worker.workerId, body.worker.labels);
  }

  learnEvent(event: JobEvent, { entry }: Moment): void {
    if (event.type === 'attemptAssigned') this.checkAssignment(event, entry);
    if (event.type === 'attemptFinished' && this.recallable.delete(event.jobId)) this.checkEnd(event, entry);
  }

  private checkAssignment(event: EventOf<'attemptAssigned'>, { view, events }: ObservedEntry): void {
    const { jobId, workerId, attempt, fencingToken } = event;
    const { endedAttempts, part } = this.jobs.get(jobId);
    // After a retry of its workflow, a step's new job counts on from the attempts of its earlier job.
    const earlierAttempts = endedAttempts + (part?.previous?.lastAttempt ?? 0);
    expectThat(attempt === earlierAttempts + 1, 'attempts are numbered on, except for those given back', jobId);
    this.recallable.delete(jobId);
    const active = view.activeAttempt(jobId);
    const worker = active?.prefetched ? view.worker(workerId) : undefined;
    if (worker === undefined || active?.fencingToken.counter !== fencingToken.counter) return;
    const { mode, maxLostAttempts } = active.spec;
    const survivesLoss = mode !== 'atMostOnce' && maxLostAttempts > 1;
    expectThat(survivesLoss, 'a job that one loss would fail is never prefetched', jobId);
    expectThat(endedAttempts === 0, 'a job that may have run is never prefetched again', jobId);
    // The record shows the worker's capacity and features after the entry.
    if (events.some(({ type }) => type === 'workerChanged')) return;
    const prefetched = view.activeAttempts(workerId).length - worker.capacity;
    const hasAsked = !worker.runsExec && supportsFeature(worker.labels, 'prefetch');
    const limit = hasAsked ? MAX_IF_ASKED : MAX_PER_SLOT * worker.capacity;
    expectThat(prefetched <= limit, 'a worker prefetches no more jobs than it may', `${workerId}: ${prefetched}`);
    if (prefetched === limit && !hasAsked) this.count('prefetchedFourForEachSlot');
    if (supportsFeature(worker.labels, 'recalls')) this.recallable.add(jobId);
  }

  private checkEnd({ jobId, workerId, end }: EventOf<'attemptFinished'>, { view }: ObservedEntry): void {
    const job = end.outcome === 'lost' ? view.job(jobId) : undefined;
    if (job === undefined || job.attempts[0]?.startedAtMs !== undefined || job.attempts[1]?.end) return;
    const labels = this.labels.get(workerId) ?? {};
    const answersRecalls = supportsFeature(labels, 'recalls');
    if (end.errorType === 'notStarted') {
      // The attempt also stays in the record if a duplicate was submitted while its worker was silent.
      const mayStay = !answersRecalls || job.spec.uniqueKey !== undefined;
      return expectThat(mayStay, 'an attempt that was given back leaves no trace', jobId);
    }
    // The guard of a dead agent announces no features at all, and the rule holds for its report.
    if (!answersRecalls && supportsFeature(labels, 'prefetch')) return;
    const detail = () => `${jobId}: ${JSON.stringify(job.attempts)}`;
    expectThat(job.lostAttempts === 0, 'a loss without a recorded start counts for nothing', detail);
    this.count('lostWithoutStart');
  }
}
