import type { AttemptReport, ReportAttempts } from '../../../state-machine/commands.js';
import type { ReportOutcome, StoredReply } from '../../../state-machine/replies.js';
import type { EntryContext } from '../../../state-machine/entry-context.js';
import { SETTLED_JOBS_LEAVE_LEVEL } from '../../../state-machine/feature-levels.js';
import { parseJobId } from '../job-id.js';
import type { AttemptEnd } from '../job.js';
import type { JobEntry } from '../state/job-entry.js';
import type { AttemptEntry } from '../state/attempt-entry.js';
import type { JobsState } from '../../../state-machine/jobs-state.js';
import { finishAttempt, loseAttempt, startAttempt } from '../transitions.js';
import { refersTo } from './attempt-ref.js';

/**
 * Applies a worker's reports one by one. Only the fencing token decides whether a report counts. A report from before
 * the worker restarted is therefore valid, unless its attempt was already declared lost.
 */
export function reportAttempts(state: JobsState, entry: EntryContext, command: ReportAttempts): StoredReply {
  const { workerId } = command;
  const outcomes = command.reports.map((report) => {
    const outcome = applyReport(state, entry, workerId, report);
    if (outcome === 'stale') {
      entry.events.push({ type: 'reportRefused', jobId: report.jobId, attempt: report.attempt, workerId });
    }
    return outcome;
  });
  return { type: 'attemptsReported', outcomes };
}

function applyReport(state: JobsState, entry: EntryContext, workerId: string, report: AttemptReport): ReportOutcome {
  const job = state.jobs.find(report.jobId);
  const attempt = job?.attempts.find((candidate) => candidate.workerId === workerId && refersTo(report, candidate));
  if (job === undefined && hasLeft(state, report)) return 'duplicate';
  if (job === undefined || attempt === undefined) return 'stale';
  if (!attempt.isActive) return isRepeated(report, attempt) ? 'duplicate' : 'stale';
  return applyToActive(state, entry, job, attempt, report);
}

/**
 * Whether the report is for a job that has finished and moved to history. Such a report must be a duplicate: a job with
 * a lost attempt, which could still report for the first time, is kept in the state.
 */
function hasLeft({ featureLevel, options, appliedSlot, lastTokenCounter }: JobsState, report: AttemptReport): boolean {
  const id = parseJobId(report.jobId);
  const { generation, counter } = report.fencingToken;
  return (
    featureLevel >= SETTLED_JOBS_LEAVE_LEVEL &&
    id?.groupId === options.groupId &&
    id.slot <= appliedSlot &&
    generation === options.generation &&
    counter <= lastTokenCounter
  );
}

function applyToActive(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  attempt: AttemptEntry,
  report: AttemptReport,
): ReportOutcome {
  const { startedAtMs, finishedAtMs, end } = report;
  // A report without an end means that the attempt started, even if it carries no start time.
  const starts = job.state === 'assigned' && (end === undefined || startedAtMs !== undefined);
  if (starts) startAttempt(state, entry, job, attempt, startedAtMs ?? entry.timeMs);
  if (end === undefined) return starts ? 'applied' : 'duplicate';
  if (end.outcome === 'lost') {
    // A draining worker stops attempts that it can't wait for, and reports them as lost.
    const drained = state.workers.get(attempt.workerId)?.scheduled.scheduling === 'draining';
    loseAttempt(state, entry, job, end, finishedAtMs, drained);
  } else {
    finishAttempt(state, entry, job, end, finishedAtMs);
  }
  return 'applied';
}

/** Whether a report on a finished attempt is a duplicate: it repeats the start, or exactly the end already recorded. */
function isRepeated({ end }: AttemptReport, attempt: AttemptEntry): boolean {
  const known = attempt.end as AttemptEnd;
  if (end === undefined) return known.outcome !== 'lost';
  return (
    end.outcome === known.outcome &&
    end.exitCode === known.exitCode &&
    end.signal === known.signal &&
    // For a lost attempt, the stored message is the reported one plus a note on what happens to the job. So compare
    // only the prefix.
    (known.message === end.message || (end.outcome === 'lost' && known.message.startsWith(`${end.message}; `))) &&
    end.result === known.result &&
    end.stdoutTail === known.stdoutTail &&
    end.stderrTail === known.stderrTail
  );
}
