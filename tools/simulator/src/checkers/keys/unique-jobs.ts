import type { JobEvent, JobSpec } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { CountEvent, LearnedEntry } from '../../scheduler/workload.js';

interface UniqueJob {
  /** The queue and the unique key. */
  readonly key: string;
  /** The log entry that created the job. */
  readonly created: Pick<LearnedEntry, 'earliestMs' | 'timeMs' | 'reigns'>;
  /** The submission that must run: the first, or its last replacement. */
  spec: JobSpec;
  notBeforeMs: number;
  hasStarted: boolean;
}

/** Checks unique jobs and debouncing against the submissions, replies and events in the log. */
export class UniqueChecker {
  private readonly jobs = new Map<string, UniqueJob>();
  /** For each key, its unfinished job that has never been assigned. */
  private readonly pending = new Map<string, string>();
  /** For each key, its unfinished job that has been assigned. */
  private readonly started = new Map<string, string>();

  constructor(private readonly event: CountEvent) {}

  learn(entry: LearnedEntry): void {
    for (const [index, { body }] of entry.envelopes.entries()) {
      const reply = entry.isNew[index] ? entry.replies[index] : undefined;
      if (body.type !== 'submitJobs' || reply?.type !== 'jobsSubmitted' || reply.replayed) continue;
      for (const [position, spec] of body.specs.entries()) {
        if (spec.uniqueKey === undefined) continue;
        const jobId = reply.jobIds[position] as string;
        const isDuplicate = reply.duplicates?.includes(position) ?? false;
        expectThat(isDuplicate === this.jobs.has(jobId), 'the answer says whether it was a duplicate', jobId);
        this.submitted(jobId, spec, entry);
      }
    }
    for (const event of entry.events) this.follow(event, entry.timeMs);
  }

  private submitted(jobId: string, spec: JobSpec, { earliestMs, timeMs, reigns }: LearnedEntry): void {
    const key = `${spec.queue} ${spec.uniqueKey}`;
    const notBeforeMs = earliestMs + (spec.delayMs ?? 0);
    const job = this.jobs.get(jobId);
    this.event('uniqueJobSubmitted');
    if (job === undefined) {
      this.jobs.set(jobId, { key, created: { earliestMs, timeMs, reigns }, spec, notBeforeMs, hasStarted: false });
      return;
    }
    expectThat(job.key === key, 'a duplicate has the queue and key of its job', `${key} went to ${job.key}`);
    expectThat(!job.hasStarted, 'a submission that comes while its job runs is not lost', jobId);
    if (job.created.reigns < reigns) this.event('duplicateAcrossLeaders');
    if (spec.onDuplicate !== 'replace') return this.event('duplicateDropped');
    this.event('duplicateReplaced');
    job.spec = spec;
    job.notBeforeMs = Math.min(notBeforeMs, job.created.earliestMs + (spec.maxDelayMs ?? Infinity));
    if (job.notBeforeMs < notBeforeMs) this.event('debounceReachedMaxDelay');
  }

  private follow(event: JobEvent, timeMs: number): void {
    if (!('jobId' in event)) return;
    const { jobId } = event;
    const job = this.jobs.get(jobId);
    if (job === undefined) return;
    const { key, spec } = job;
    const detail = `${jobId} of ${key}`;
    switch (event.type) {
      case 'jobSubmitted':
        expectThat(!this.pending.has(key), 'no unique key has two jobs that never started', detail);
        this.pending.set(key, jobId);
        return;
      case 'jobWaits': {
        const latestMs = job.created.timeMs + (spec.maxDelayMs ?? Infinity);
        expectThat(event.reason !== 'delay' || event.untilMs <= latestMs, 'a debounce ends by its maxDelay', detail);
        if (event.reason === 'backOff' && this.pending.has(key)) this.event('keyKeptThroughBackOff');
        if (event.reason === 'snooze' && this.pending.has(key)) this.event('keyKeptThroughSnooze');
        return;
      }
      case 'attemptAssigned':
        if (job.hasStarted) return;
        expectThat(!this.started.has(key), 'no unique key has two started jobs', detail);
        expectThat(timeMs >= job.notBeforeMs, 'a replacement restarts the delay', detail);
        job.hasStarted = true;
        this.pending.delete(key);
        this.started.set(key, jobId);
        return;
      case 'attemptFinished': {
        const { outcome, result } = event.end;
        if (outcome === 'lost' && this.pending.has(key)) this.event('keyKeptThroughLoss');
        if (outcome !== 'succeeded' || spec.task.kind !== 'exec') return;
        // A simulated command returns its last argument.
        const isRight = Buffer.from(result, 'base64').toString() === spec.task.args.at(-1);
        expectThat(isRight, 'the first submission runs, or its last replacement', detail);
        return;
      }
      case 'jobFinished':
        (job.hasStarted ? this.started : this.pending).delete(key);
        return;
      default:
        return;
    }
  }
}
