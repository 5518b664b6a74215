import type { JobEvent } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { JobModel } from '../jobs/job-model.js';
import type { LogChecker } from '../log-checker.js';
import type { Moment, ObservedCommand } from '../observed-entry.js';
import type { LimitChecker } from './limit-checker.js';
import { queueLimit } from './limit-rules.js';

/** Checks that a queue accepts the submissions that fit its `maxUnfinished`, and no others. */
export class CapChecker implements LogChecker {
  /** How many jobs were ever staged. Some of them may take room although they don't exist yet. */
  private stagedJobs = 0;

  constructor(
    private readonly jobs: JobModel,
    private readonly limits: LimitChecker,
    private readonly count: CountEvent,
  ) {}

  learnCommand({ body, reply }: ObservedCommand): void {
    if (body.type === 'stageJobs') this.stagedJobs += body.specs.length;
    if (body.type !== 'submitJobs' || reply.type !== 'refused' || reply.refusal.code !== 'queueCapReached') return;
    const { queue, retryAfterMs } = reply.refusal;
    const needed = this.unfinishedIn(queue) + this.stagedJobs + body.specs.length;
    const detail = () => `${needed} jobs for ${JSON.stringify(reply.refusal)}`;
    expectThat(needed > this.capOf(queue), 'a queue refuses only what does not fit', detail);
    expectThat(retryAfterMs > 0, 'a full queue says when to try again', detail);
    this.count('fullQueueRefused');
  }

  learnEvent(event: JobEvent, { command }: Moment): void {
    if (event.type !== 'jobSubmitted' || command?.reply.type !== 'jobsSubmitted') return;
    const { queue } = this.jobs.get(event.jobId);
    const cap = this.capOf(queue);
    // Steps, array tasks and on-failure jobs are created even in a full queue.
    if (cap === Infinity || !command.reply.jobIds.includes(event.jobId)) return;
    const unfinished = this.unfinishedIn(queue);
    expectThat(unfinished <= cap, 'no submission exceeds maxUnfinished', `${queue} has ${unfinished} of ${cap}`);
  }

  private capOf(queue: string): number {
    return this.limits.limits[queueLimit(queue)]?.settings.maxUnfinished ?? Infinity;
  }

  private unfinishedIn(queue: string): number {
    return [...this.jobs.unfinished].filter((job) => job.queue === queue).length;
  }
}
