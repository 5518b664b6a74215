import type { Timers } from '@synod/base';
import type { AttemptRef, AttemptReport } from '@synod/jobs';
import { reasonOf } from '../../kernel/components/component.js';

/** The least time between two moves of one worker. Without it, workers would circle if no coordinator has the key. */
export const MOVE_PAUSE_MS = 10_000;

/**
 * Builds the report with which a coordinator takes back an attempt that it could not send. It can't send the attempt
 * later, because workers ignore an assignment once they have received a later one.
 */
export function undeliveredReport(ref: AttemptRef, coordinatorId: string, error: unknown): AttemptReport {
  const { jobId, attempt, fencingToken } = ref;
  return {
    jobId,
    attempt,
    fencingToken,
    startedAtMs: undefined,
    finishedAtMs: undefined,
    end: {
      outcome: 'lost',
      exitCode: undefined,
      signal: '',
      message: reasonOf(error, `${coordinatorId} could not send the job to its worker`),
      result: '',
      stdoutTail: '',
      stderrTail: '',
    },
    undeliveredBy: coordinatorId,
  };
}

/** Limits how often a coordinator that lacks a key for named secrets sends each worker to another coordinator. */
export class WorkerMoves {
  private readonly movedRecently = new Set<string>();

  constructor(private readonly timers: Timers) {}

  /** Records a move, unless the worker has just been moved. Returns whether it may move. */
  tryMove(workerId: string): boolean {
    if (this.movedRecently.has(workerId)) return false;
    this.movedRecently.add(workerId);
    this.timers.after(MOVE_PAUSE_MS, () => this.movedRecently.delete(workerId));
    return true;
  }
}
