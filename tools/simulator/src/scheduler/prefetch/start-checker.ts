import { fencingTokenToString } from '@synod/contracts';
import { Violation } from '../../common/violation.js';
import type { JobProcess } from '../workers/process-table.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import { lessUrgentThan, recallableBefore } from './recallable.js';
import type { Recallable } from './recallable.js';

/** Knows which prefetched attempts may no longer start, and checks each process that really starts on a worker. */
export class StartChecker {
  private readonly started = new Set<string>();
  /** A worker that is cut off may go on with attempts that the cluster has given up. */
  private readonly lost = new Set<string>();
  /** Why an attempt may not start, by its fencing token. */
  private readonly forbidden = new Map<string, string>();
  /** The delayed jobs whose delay has ended. */
  private readonly delayed = new Set<string>();
  /** The attempts that a delayed job must come before, until their workers have answered. */
  private overtaken: Recallable[] = [];

  constructor(private readonly event: CountEvent) {}

  /** From now on the attempt may not start, unless it already has. */
  forbid({ token, job }: Recallable, reason: string): void {
    if (this.started.has(token) || this.lost.has(token)) return;
    this.forbidden.set(token, reason);
    this.event(reason);
    if (job.part?.step !== undefined) this.event(`step ${reason}`);
  }

  learn(entry: ObservedEntry): void {
    const { view, events, specOf } = entry;
    for (const event of events) {
      if (event.type === 'attemptFinished' && event.end.outcome === 'lost') {
        this.lost.add(fencingTokenToString(event.fencingToken));
      }
      if (event.type === 'jobReady' && specOf(event.jobId).delayMs !== undefined && !this.delayed.has(event.jobId)) {
        this.delayed.add(event.jobId);
        this.overtaken.push(...lessUrgentThan(view.job(event.jobId), recallableBefore(entry, view)));
      }
    }
    const isOpen = ({ workerId }: Recallable) => view.prefetching.isBeingRecalled(workerId);
    for (const attempt of this.overtaken) if (!isOpen(attempt)) this.forbid(attempt, 'stoppedByDelayedJob');
    this.overtaken = this.overtaken.filter(isOpen);
  }

  processStarted({ jobId, workerId, fencingToken }: JobProcess): void {
    this.started.add(fencingToken);
    const reason = this.forbidden.get(fencingToken);
    if (reason === undefined || this.lost.has(fencingToken)) return;
    throw new Violation(
      'no prefetched job starts after an answer that affects it',
      `${jobId} on ${workerId}: ${reason}`,
    );
  }
}
