import { expectThat } from '../../common/violation.js';
import type { CountEvent, LearnedEntry } from '../../scheduler/workload.js';

/** Checks the `maxUnfinished` of one queue, by counting its jobs from the events in the log. */
export class CapChecker {
  private unfinished = 0;

  constructor(
    private readonly queue: string,
    private readonly cap: number,
    private readonly event: CountEvent,
  ) {}

  learn({ events, envelopes, replies, isNew, specOf }: LearnedEntry): void {
    let peak = this.unfinished;
    for (const event of events) {
      if (event.type !== 'jobSubmitted' && event.type !== 'jobFinished') continue;
      if (specOf(event.jobId).queue !== this.queue) continue;
      this.unfinished += event.type === 'jobSubmitted' ? 1 : -1;
      peak = Math.max(peak, this.unfinished);
    }
    const detail = `${peak} of ${this.cap}`;
    expectThat(peak <= this.cap, 'no queue exceeds its maxUnfinished', detail);

    for (const [index, { body }] of envelopes.entries()) {
      const reply = isNew[index] ? replies[index] : undefined;
      if (body.type !== 'submitJobs' || reply?.type !== 'refused' || reply.refusal.code !== 'queueCapReached') continue;
      expectThat(peak + body.specs.length > this.cap, 'a queue refuses only what does not fit', detail);
      expectThat(reply.refusal.retryAfterMs > 0, 'a full queue says when to try again', detail);
      this.event('fullQueueRefused');
    }
  }
}
