import { assignmentsOf, supportsFeature } from '@synod/jobs';
import type { JobEvent, JobsView } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { JobProcess } from '../workers/process-table.js';
import type { CountEvent, LearnedEntry } from '../workload.js';

const MAX_PREFETCHED_PER_SLOT = 4;
/** A proposal can be outdated when it is applied, but a planner that is refused this often in a row is in a loop. */
const MAX_REFUSALS = 20;

type EventOf<Type> = Extract<JobEvent, { type: Type }>;

/** What the log has shown of a job. */
interface JobHistory {
  /** How many attempts have ended. One that was given back is not among them. */
  ended: number;
  /** Whether the active attempt was prefetched by a worker that answers recalls. */
  isRecallable: boolean;
  /** How many proposals to prefetch the job have been refused since it was last assigned. */
  refusals: number;
}

/** Checks which jobs are prefetched, and what an attempt that is given back or lost leaves in its job's record. */
export class AttemptChecker {
  private readonly jobs = new Map<string, JobHistory>();
  /** The jobs with a priority that were ready after the previous entry. The other jobs have none. */
  private urgentJobIds: readonly string[] = [];

  constructor(private readonly event: CountEvent) {}

  learn({ view, events, envelopes }: LearnedEntry): void {
    if (view === undefined) return;
    for (const { jobId, prefetch } of envelopes.flatMap(({ body }) => assignmentsOf(body))) {
      if (prefetch) this.job(jobId).refusals += 1;
      expect(this.job(jobId).refusals <= MAX_REFUSALS, 'the planner doesn’t keep proposing what is refused', jobId);
    }
    const isReady = (jobId: string) => view.job(jobId)?.state === 'ready';
    const touched = new Set(events.flatMap((event) => ('jobId' in event ? event.jobId : [])));
    const waitingUrgentId = this.urgentJobIds.find((jobId) => !touched.has(jobId) && isReady(jobId));
    for (const event of events) {
      if (event.type === 'attemptAssigned') this.assigned(event, view, waitingUrgentId);
      if (event.type === 'attemptFinished') this.finished(event, view);
    }
    this.urgentJobIds = [...new Set([...this.urgentJobIds, ...touched])].filter(
      (jobId) => isReady(jobId) && view.job(jobId)?.spec.priority,
    );
  }

  processStarted({ jobId, attempt }: JobProcess): void {
    const detail = `${jobId} runs as attempt ${attempt}`;
    expect(attempt <= this.job(jobId).ended + 1, 'an attempt that was given back takes no number', detail);
  }

  private assigned(event: EventOf<'attemptAssigned'>, view: JobsView, waitingUrgentId: string | undefined): void {
    const { jobId, workerId } = event;
    const job = this.job(jobId);
    const active = view.activeAttempt(jobId);
    const worker = view.worker(workerId);
    // After a retry of its workflow, a step's new job counts on from the attempts of its earlier job.
    job.ended ||= view.job(jobId)?.part?.previous?.lastAttempt ?? 0;
    expect(event.attempt > job.ended, 'a job gets a new attempt after one that may have run', jobId);
    job.refusals = 0;
    job.isRecallable = false;
    if (!active?.prefetched || worker === undefined) return;
    const { mode, maxLostAttempts, priority } = active.spec;
    expect(mode !== 'atMostOnce' && maxLostAttempts > 1, 'a job that one loss would fail is never prefetched', jobId);
    expect(job.ended === 0, 'a job that may have run is never prefetched again', jobId);
    const perSlot = view.activeAttempts(workerId).length / worker.capacity - 1;
    expect(perSlot <= MAX_PREFETCHED_PER_SLOT, 'a worker prefetches at most four jobs for each slot', workerId);
    if (perSlot === MAX_PREFETCHED_PER_SLOT) this.event('prefetchedFourForEachSlot');
    job.isRecallable = supportsFeature(worker.labels, 'recalls');
    const passesUrgentJob = job.isRecallable && !priority && waitingUrgentId !== undefined;
    expect(!passesUrgentJob, 'no job is prefetched while a more urgent one is ready', `${jobId}, ${waitingUrgentId}`);
  }

  private finished({ jobId, end }: EventOf<'attemptFinished'>, view: JobsView): void {
    const job = this.job(jobId);
    job.ended += 1;
    const record = view.job(jobId);
    if (!job.isRecallable || end.outcome !== 'lost' || record === undefined) return;
    if (record.attempts[0]?.startedAtMs !== undefined) return;
    if (end.errorType === 'notStarted') {
      // The attempt stays in the record if a duplicate was submitted while its worker was silent.
      return expect(record.spec.uniqueKey !== undefined, 'an attempt that was given back leaves no trace', jobId);
    }
    const detail = `${jobId}: ${JSON.stringify(record.attempts)}`;
    expect(record.lostAttempts === 0, 'a loss without a recorded start counts for nothing', detail);
    this.event('lostWithoutStart');
  }

  private job(jobId: string): JobHistory {
    const job = this.jobs.get(jobId) ?? { ended: 0, isRecallable: false, refusals: 0 };
    this.jobs.set(jobId, job);
    return job;
  }
}

function expect(condition: boolean, invariant: string, detail: string): void {
  if (!condition) throw new Violation(invariant, detail);
}
