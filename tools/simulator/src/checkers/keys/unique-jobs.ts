import { isDeepStrictEqual } from 'node:util';
import { hasUniqueKey, isParent, replacesPending } from '@synod/jobs';
import type { JobEvent, JobId, JobSpec, Task } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { JobModel, KnownJob } from '../jobs/job-model.js';
import type { LogChecker } from '../log-checker.js';
import type { Moment, ObservedCommand, ObservedEntry } from '../observed-entry.js';

interface UniqueJob {
  /** The number of leaders that had served when the job was submitted. */
  readonly reigns: number;
  /** Whether a request with `uniqueForMs` or an alias has named the job. Other names may then lead to it at any time. */
  mayBeReserved: boolean;
}

/** Checks "Unique jobs" in docs/reference/queues.md, except for the policy `cancel` and for reserved keys. */
export class UniqueJobChecker implements LogChecker {
  private readonly known = new Map<JobId, UniqueJob>();
  /** The unfinished jobs that have had a unique key. */
  private readonly unfinished = new Set<KnownJob>();
  /** The jobs that had one key when a consumer among them was retried. They count as started, and take turns. */
  private readonly sharers = new Set<KnownJob>();
  /** What each job that has got a duplicate in this entry must run. */
  private readonly tasks = new Map<JobId, Task>();

  constructor(
    private readonly jobs: JobModel,
    private readonly count: CountEvent,
  ) {}

  learnCommand({ body, reply }: ObservedCommand, { reigns }: ObservedEntry): void {
    if ('jobId' in body && body.jobId !== undefined) this.tasks.delete(body.jobId);
    if (body.type === 'sendMessage' && reply.type === 'messageSent' && body.job !== undefined) {
      this.note(reply.jobId, body.job, reigns);
    }
    if (body.type === 'retryJob' && body.corrected !== undefined) this.note(body.jobId, body.corrected, reigns);
    if (body.type !== 'submitJobs' || reply.type !== 'jobsSubmitted' || reply.replayed) return;
    for (const [position, spec] of body.specs.entries()) {
      if ((spec.uniqueKey ?? spec.alias) === undefined) continue;
      const jobId = reply.jobIds[position] as JobId;
      const isKnown = this.jobs.all.has(jobId) || reply.jobIds.indexOf(jobId) < position;
      const isDuplicate = reply.duplicates?.includes(position) ?? false;
      expectThat(isDuplicate === isKnown, 'the answer says whether it was a duplicate', jobId);
      const unique = this.note(jobId, spec, reigns);
      const job = this.jobs.all.get(jobId);
      if (job === undefined) continue;
      if (unique.reigns < reigns) this.count('duplicateAcrossLeaders');
      this.count(replacesPending(spec) ? 'duplicateReplaced' : 'duplicateDropped');
      if (unique.mayBeReserved) this.tasks.delete(jobId);
      else this.checkDuplicate(spec, job);
    }
  }

  learnEvent(event: JobEvent, { command }: Moment): void {
    if (!('jobId' in event) || event.type === 'reportRefused') return;
    const job = this.jobs.get(event.jobId);
    if (event.type === 'jobFinished') {
      this.unfinished.delete(job);
      this.sharers.delete(job);
    }
    // A retried job whose spec is unknown may have any key.
    if (event.type === 'jobReopened' && job.spec === undefined)
      for (const other of this.unfinished) this.sharers.add(other);
    if (job.spec === undefined || !hasUniqueKey(job.spec)) return;
    switch (event.type) {
      case 'jobSubmitted': {
        this.unfinished.add(job);
        const rival = this.rivalsOf(job).find((other) => isPending(other) && !this.sharers.has(other));
        const isSubmission = command?.body.type === 'submitJobs';
        return expectThat(
          !isSubmission || !rival,
          'no unique key has two jobs that never started',
          () => `${job.jobId} and ${rival?.jobId}`,
        );
      }
      case 'jobReopened': {
        this.unfinished.add(job);
        const rivals = this.rivalsOf(job);
        if (rivals.length === 0) return;
        expectThat(job.spec.task.kind === 'handler', 'only a consumer is retried while its key is taken', job.jobId);
        for (const sharer of [job, ...rivals]) this.sharers.add(sharer);
        return;
      }
      case 'attemptAssigned': {
        const rivals = this.rivalsOf(job);
        const takesTurns = [job, ...rivals].some((other) => this.sharers.has(other));
        const rival = rivals.find((other) => (takesTurns ? isRunning(other) : hasStarted(other)));
        return expectThat(!rival, 'no unique key has two started jobs', () => `${job.jobId} and ${rival?.jobId}`);
      }
      case 'jobWaits':
        if (event.reason === 'backOff') this.countKeptKey(job, 'keyKeptThroughBackOff');
        if (event.reason === 'snooze') this.countKeptKey(job, 'keyKeptThroughSnooze');
        return;
      case 'attemptFinished':
        if (event.end.outcome === 'lost') this.countKeptKey(job, 'keyKeptThroughLoss');
        return;
      default:
        return;
    }
  }

  learn({ view }: ObservedEntry): void {
    for (const [jobId, task] of this.tasks) {
      const job = view.job(jobId);
      const isRight = job === undefined || hasStarted(this.jobs.get(jobId)) || isDeepStrictEqual(job.spec.task, task);
      expectThat(isRight, 'the first submission runs, or its last replacement', jobId);
    }
    this.tasks.clear();
  }

  private note(jobId: JobId, spec: JobSpec, reigns: number): UniqueJob {
    const unique = this.known.get(jobId) ?? {
      reigns,
      mayBeReserved: this.jobs.all.get(jobId)?.spec?.alias !== undefined,
    };
    unique.mayBeReserved ||= (spec.uniqueForMs ?? spec.alias) !== undefined;
    this.known.set(jobId, unique);
    return unique;
  }

  private checkDuplicate(given: JobSpec, job: KnownJob): void {
    const { jobId, spec } = job;
    const task = replacesPending(given) ? given.task : (this.tasks.get(jobId) ?? spec?.task);
    if (task !== undefined) this.tasks.set(jobId, task);
    if (spec === undefined) return;
    const hasSameKey = job.queue === given.queue && spec.uniqueKey === given.uniqueKey;
    expectThat(hasSameKey, 'a duplicate has the queue and key of its job', jobId);
    const isLost = given.onDuplicate !== 'drop' && hasStarted(job);
    expectThat(!isLost, 'a submission that comes while its job runs is not lost', jobId);
  }

  /** Returns the other unfinished jobs with the job's queue and key. */
  private rivalsOf(job: KnownJob): KnownJob[] {
    return [...this.unfinished].filter(
      (other) =>
        other !== job &&
        other.queue === job.queue &&
        other.spec !== undefined &&
        hasUniqueKey(other.spec) &&
        other.spec.uniqueKey === job.spec?.uniqueKey,
    );
  }

  private countKeptKey(job: KnownJob, situation: string): void {
    if (this.rivalsOf(job).some(isPending)) this.count(situation);
  }
}

function isRunning({ attempt }: KnownJob): boolean {
  return attempt !== undefined;
}

function hasStarted(job: KnownJob): boolean {
  return isRunning(job) || job.endedAttempts > 0;
}

/** A workflow or an array starts without an attempt, and a retried job counts as started. */
function isPending(job: KnownJob): boolean {
  return !hasStarted(job) && job.retries === 0 && job.spec !== undefined && !isParent(job.spec);
}
