import type { ObservedEntry } from '../../../checkers/observed-entry.js';
import type { CountEvent } from '../../../common/counts.js';
import { encodePayload } from '../program.js';
import type { DurableContext, Program, ProgramHost, ProgramUsers } from '../program.js';
import { DURABLE_QUEUE, jobSettings } from '../scripts.js';
import { BookingAttempt, randomBooking } from './booking-handler.js';
import { BranchChecker, RESERVE_TRIES } from './branch-checker.js';
import type { JobEvent } from '@synod/jobs';
import { expectThat } from '../../../common/violation.js';
import { featuresOf } from '../handler-workers.js';

const CLEAN_UP_TIMEOUT_MS = 2_000;
const MEAN_PAUSE_MS = 1_200;
const POLL_MS = 200;

/** Jobs that retry a step by its own policy and clean up, with users who cancel them, also by force, and retry them. */
export class Bookings implements Program {
  readonly handlerName = 'booking';
  readonly isOfferedByAllWorkers = true;
  private readonly branches: BranchChecker;
  private readonly jobIds = new Set<string>();
  private readonly unfinishedIds = new Set<string>();

  constructor(private readonly count: CountEvent) {
    this.branches = new BranchChecker(count);
  }

  handle(context: DurableContext, host: ProgramHost): Promise<void> {
    return new BookingAttempt(context, host, this.branches).run();
  }

  learn(entry: ObservedEntry): void {
    this.branches.learn(entry);
    for (const event of entry.events) {
      if ('jobId' in event && entry.specOf(event.jobId).cleanUpTimeoutMs !== undefined) this.follow(event);
    }
  }

  async use(users: ProgramUsers): Promise<void> {
    const { random, wait, isStopped } = users;
    const guests: Promise<void>[] = [];
    while (!isStopped()) {
      guests.push(this.book(users, guests.length));
      await wait(random.between(0, 2 * MEAN_PAUSE_MS));
    }
    await Promise.all(guests);
  }

  async finish(users: ProgramUsers): Promise<void> {
    const jobIds = [...this.jobIds];
    await users.untilFinished(jobIds);
    for (const jobId of jobIds) await this.checkEnd(users, jobId);
  }

  private follow(event: Extract<JobEvent, { jobId: string }>): void {
    const { type, jobId } = event;
    this.jobIds.add(jobId);
    if (type === 'jobSubmitted' || type === 'jobReopened') this.unfinishedIds.add(jobId);
    if (type === 'jobFinished') this.unfinishedIds.delete(jobId);
    if (type === 'jobWaits' && event.reason === 'stepBackOff') this.count('suspended stepBackOff');
    if (type === 'attemptAssigned') {
      const isCapable = featuresOf(event.workerId).includes('journalsV2');
      expectThat(isCapable, 'a worker without journalsV2 never gets a job that may clean up', jobId);
    }
    if (type === 'attemptFinished' && event.end.outcome === 'failed') {
      const { errorType, message } = event.end;
      expectThat(errorType === 'StepFailed', 'an attempt of a booking fails only with StepFailed', message);
    }
  }

  private async checkEnd({ api }: ProgramUsers, jobId: string): Promise<void> {
    const state = (await api.call('GetJob', { jobId }))?.job?.cleanUp?.state;
    if (state !== undefined) this.count(`ended ${state}`);
    if (state === 'CLEAN_UP_STATE_FINISHED') this.branches.cleanedUp(jobId);
  }

  private async book(users: ProgramUsers, number: number): Promise<void> {
    const { api, random, wait, isStopped } = users;
    const booking = randomBooking(random);
    const spec = {
      handler: { handler: this.handlerName, payload: encodePayload(booking) },
      queue: DURABLE_QUEUE,
      waitForWorker: true,
      cleanUpTimeoutMs: CLEAN_UP_TIMEOUT_MS,
      ...jobSettings({ maxAttempts: random.integer(1, 2) }),
    };
    const response = await api.call('SubmitJobs', { specs: [spec], idempotencyKey: `booking-${number}` });
    const jobId = response?.jobIds[0];
    if (jobId === undefined) return;
    if (random.chance(booking.failures < RESERVE_TRIES ? 0.9 : 0.3)) await this.cancel(users, jobId);
    while (!isStopped() && this.unfinishedIds.has(jobId)) await wait(POLL_MS);
    if (isStopped() || random.chance(0.4)) return;
    await this.checkEnd(users, jobId);
    await api.call('RetryJob', { jobId });
  }

  private async cancel({ api, random, wait }: ProgramUsers, jobId: string): Promise<void> {
    await wait(random.between(0, 2_000));
    await api.call('CancelJob', { jobId, reason: 'simulated' });
    await wait(random.between(0, 600));
    await api.call('CancelJob', { jobId, reason: 'simulated', force: random.chance(0.4) });
  }
}
