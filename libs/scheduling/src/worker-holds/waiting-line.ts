import type { Contender, JobId, ReadyClass, WorkerHoldsView } from '@synod/jobs';

/** A job that its queue would have let start, but for which the planner found no worker. */
export interface UnplacedJob {
  readonly readyClass: ReadyClass;
  readonly jobId: JobId;
  readonly isSuspect: boolean;
}

export interface WaitingJob {
  readonly job: Contender;
  /** When the planner first found no worker for the job. */
  readonly sinceMs: number;
}

interface Place {
  readonly jobId: JobId;
  readonly sinceMs: number;
  /** The class's position in the last round that found no worker for it. */
  rank: number;
}

/**
 * Remembers the first job of each class that found no worker, in the planner's own order. A class keeps its place
 * through rounds that don't reach it, such as those in which its queue is at a limit. The suspects of a class have a
 * place of their own.
 */
export class WaitingLine {
  private readonly byClass = new Map<string, Place>();

  constructor(private readonly view: WorkerHoldsView) {}

  /** Records the jobs of one round, in order. Rounds in which no job waits for resources or isolation are ignored. */
  record(unplaced: readonly UnplacedJob[], nowMs: () => number): void {
    if (unplaced.every(({ readyClass, isSuspect }) => readyClass.resources === undefined && !isSuspect)) return;
    const seen = new Set<string>();
    for (const { readyClass, jobId, isSuspect } of unplaced) {
      const classKey = keyOf(readyClass.classKey, isSuspect);
      if (seen.has(classKey)) continue;
      seen.add(classKey);
      const known = this.byClass.get(classKey);
      if (known !== undefined && this.staysFirst(known.jobId, jobId)) known.rank = seen.size;
      else this.byClass.set(classKey, { jobId, sinceMs: nowMs(), rank: seen.size });
    }
  }

  /** Forgets the jobs that no longer wait, and returns the others in order. */
  refresh(): WaitingJob[] {
    const waiting: (WaitingJob & Pick<Place, 'rank'>)[] = [];
    for (const [classKey, { jobId, sinceMs, rank }] of this.byClass) {
      const job = this.view.contender(jobId);
      const isInClass = job !== undefined && keyOf(job.classKey, job.maxNeighbours !== undefined) === classKey;
      if (isInClass) waiting.push({ job, sinceMs, rank });
      else this.byClass.delete(classKey);
    }
    return waiting.sort((left, right) => left.rank - right.rank);
  }

  clear(): void {
    this.byClass.clear();
  }

  /** Turns between keys keep changing the first job of a class. That must not restart the wait each time. */
  private staysFirst(knownId: JobId, rivalId: JobId): boolean {
    if (knownId === rivalId) return true;
    const known = this.view.contender(knownId);
    return known !== undefined && known.priority === this.view.contender(rivalId)?.priority;
  }
}

function keyOf(classKey: string, isSuspect: boolean): string {
  return isSuspect ? `suspects of ${classKey}` : classKey;
}
