import { fencingTokenToString } from '@synod/contracts';
import type { FencingToken, JobEvent, JobId, JobsOptions } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { LogChecker } from '../log-checker.js';
import type { EventOf, ObservedCommand } from '../observed-entry.js';
import type { JobModel } from './job-model.js';

/** Checks that fencing tokens rise, and that the cluster listens only to the newest attempt and the newest worker. */
export class FencingChecker implements LogChecker {
  private lastCounter = 0;
  private readonly workers = new Map<string, { incarnation: number; readonly isOnline: boolean }>();

  constructor(
    private readonly jobs: JobModel,
    private readonly options: JobsOptions,
    private readonly count: CountEvent,
  ) {}

  learnCommand({ body, reply }: ObservedCommand): void {
    if (body.type === 'reportAttempts' && reply.type === 'attemptsReported') {
      for (const report of body.reports.filter((_, index) => reply.outcomes[index] === 'applied')) {
        this.expectCurrent(report, 'a report with an old token is refused');
      }
    }
    if (body.type === 'writeJournal' && reply.type === 'journalWritten') {
      for (const write of body.writes.filter((_, index) => reply.results[index]?.outcome === 'accepted')) {
        this.expectCurrent(write, 'a journal write is accepted only under the current fencing token');
      }
    }
  }

  learnEvent(event: JobEvent): void {
    if (event.type === 'reportRefused') this.count('staleReportRefused');
    if (event.type === 'workerChanged') this.followWorker(event);
    if (event.type !== 'attemptAssigned') return;
    const { counter } = event.fencingToken;
    expectThat(counter > this.lastCounter, 'fencing tokens rise', () => `${counter} after ${this.lastCounter}`);
    this.lastCounter = counter;
  }

  /** A restore lowers each worker's incarnation, so that the worker's next session counts as a restart. */
  beginNewGroup(): void {
    for (const worker of this.workers.values()) worker.incarnation = 0;
  }

  private expectCurrent({ jobId, fencingToken }: { jobId: JobId; fencingToken: FencingToken }, rule: string): void {
    const token = fencingTokenToString(fencingToken);
    expectThat(this.jobs.all.get(jobId)?.attempt?.token === token, rule, () => `${jobId} with ${token}`);
  }

  private followWorker({ workerId, incarnation, state }: EventOf<'workerChanged'>): void {
    const known = this.workers.get(workerId);
    this.workers.set(workerId, { incarnation, isOnline: state === 'online' });
    if (state === 'lost') this.count('workerClosed');
    if (known === undefined) return;
    const mayBeForgotten = !known.isOnline && this.workers.size > this.options.maxOfflineWorkers;
    expectThat(incarnation >= known.incarnation || mayBeForgotten, 'an older incarnation never comes back', workerId);
    if (incarnation > known.incarnation) this.count('incarnationReplaced');
  }
}
