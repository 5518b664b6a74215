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
 * What a worker says of its attempts, one by one. The fencing token decides, not the worker's incarnation: a report that an
 * older incarnation sent is true as long as its attempt was not lost.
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

/** The job has ended and left; it would still be here if any attempt of it had been lost: so this one's end is known. */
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
  // Without an end the report says that the attempt started, with or without the time.
  const starts = job.state === 'assigned' && (end === undefined || startedAtMs !== undefined);
  if (starts) startAttempt(state, entry, job, attempt, startedAtMs ?? entry.timeMs);
  if (end === undefined) return starts ? 'applied' : 'duplicate';
  if (end.outcome === 'lost') {
    // A worker that drains ends what it can't wait for.
    const drained = state.workers.get(attempt.workerId)?.scheduled.scheduling === 'draining';
    loseAttempt(state, entry, job, end, finishedAtMs, drained);
  } else {
    finishAttempt(state, entry, job, end, finishedAtMs);
  }
  return 'applied';
}

/** Whether an ended attempt's report says nothing new: its start, or the very end that was reported before. */
function isRepeated({ end }: AttemptReport, attempt: AttemptEntry): boolean {
  const known = attempt.end as AttemptEnd;
  if (end === undefined) return known.outcome !== 'lost';
  return (
    end.outcome === known.outcome &&
    end.exitCode === known.exitCode &&
    end.signal === known.signal &&
    // The state machine adds to the message of a lost attempt what follows from the loss.
    (known.message === end.message || (end.outcome === 'lost' && known.message.startsWith(`${end.message}; `))) &&
    end.result === known.result &&
    end.stdoutTail === known.stdoutTail &&
    end.stderrTail === known.stderrTail
  );
}
