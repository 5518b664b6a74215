import type { Timers } from '@synod/base';
import { estimateShownJob, jobToWire, journalRefs, payloadAndResultRefs } from '@synod/contracts';
import type { JobId, JobRecord, JobsView } from '@synod/jobs';
import type { WireJobEndInput } from '@synod/wire';
import type { JobChanges } from '../../kernel/state/job-changes.js';
import { isFinal } from '../../kernel/state/job-lookup.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';

export interface StreamedEndsModules {
  readonly view: Pick<JobsView, 'job'>;
  readonly jobChanges: Pick<JobChanges, 'watch'>;
  readonly timers: Pick<Timers, 'after'>;
  /** Looks a job up with the permissions of the stream's caller. */
  readonly findJob: FindJob;
  /** Whether the client has fallen behind with reading the stream. */
  readonly isStreamFull: () => boolean;
  readonly write: (ends: WireJobEndInput[]) => void;
}

/** The most jobs that one stream waits for, and the longest wait. Beyond either, the client fetches the job itself. */
export const MAX_WAITS = 4_096;
const MAX_WAIT_MS = 10_000;
/** A larger job is left to GetJob, which waits for working memory. */
const MAX_JOB_BYTES = 64 * 1024;
const MAX_MESSAGE_JOB_BYTES = 1024 * 1024;

/**
 * Sends the ends of the jobs that one SubmitStream call waits for. This needs no round to the leader: the submission
 * went through the log, so this replica's state is at least as new as the request.
 */
export class StreamedEnds {
  /** The functions that end the waits in progress. */
  private readonly waits = new Set<() => void>();
  private unsentCount = 0;
  private ready: WireJobEndInput[] = [];
  private readyBytes = 0;
  private isStopped = false;
  private onAllSent: (() => void) | undefined;

  constructor(private readonly modules: StreamedEndsModules) {}

  /**
   * Sends one JobEnd for this submission, when the job finishes or after `waitMs`. It is written after the
   * submission's answer.
   */
  add(requestId: string, jobId: JobId, waitMs: number): void {
    this.unsentCount += 1;
    void this.finishedJob(jobId, waitMs)
      .then((job) => this.endOf(requestId, job))
      // The client learns of the error when it fetches the job.
      .catch(() => ({ requestId }))
      .then((end) => this.send(end));
  }

  /** Ends all waits at once. Call it when the stream is over. */
  stop(): void {
    this.isStopped = true;
    for (const endWait of this.waits) endWait();
  }

  async allSent(): Promise<void> {
    if (this.unsentCount > 0) await new Promise<void>((resolve) => (this.onAllSent = resolve));
  }

  private async finishedJob(jobId: JobId, waitMs: number): Promise<JobRecord | undefined> {
    if (this.isStopped || this.waits.size >= MAX_WAITS) return undefined;
    if (!this.hasFinished(jobId)) await this.untilFinished(jobId, Math.min(waitMs, MAX_WAIT_MS));
    return this.isStopped ? undefined : this.modules.findJob(jobId);
  }

  /** A job leaves the state only when it has finished. */
  private hasFinished(jobId: JobId): boolean {
    const job = this.modules.view.job(jobId);
    return job === undefined || isFinal(job);
  }

  private untilFinished(jobId: JobId, waitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const endWait = (): void => {
        cancelTimeout();
        stopWatching();
        this.waits.delete(endWait);
        resolve();
      };
      const cancelTimeout = this.modules.timers.after(waitMs, endWait);
      const stopWatching = this.modules.jobChanges.watch(jobId, () => {
        if (this.hasFinished(jobId)) endWait();
      });
      this.waits.add(endWait);
    });
  }

  private endOf(requestId: string, job: JobRecord | undefined): WireJobEndInput {
    // GetJob adds the inputs of its run to a child job.
    if (job === undefined || !isFinal(job) || job.part !== undefined) return { requestId };
    const bytes = estimateShownJob(job);
    const fits = bytes <= MAX_JOB_BYTES && this.readyBytes + bytes <= MAX_MESSAGE_JOB_BYTES;
    if (!fits || this.modules.isStreamFull()) return { requestId };
    const converted = jobToWire(job);
    // GetJob checks whether the caller knows references.
    if (payloadAndResultRefs(converted).length > 0 || journalRefs(converted).length > 0) return { requestId };
    this.readyBytes += bytes;
    return { requestId, job: converted };
  }

  private send(end: WireJobEndInput): void {
    if (this.ready.push(end) > 1) return;
    // `answerEach` writes answers in the next tick, so the tick after that comes behind the submission's answer.
    process.nextTick(() => process.nextTick(() => this.writeReady()));
  }

  private writeReady(): void {
    const ends = this.ready;
    this.ready = [];
    this.readyBytes = 0;
    this.modules.write(ends);
    this.unsentCount -= ends.length;
    if (this.unsentCount === 0) this.onAllSent?.();
  }
}
