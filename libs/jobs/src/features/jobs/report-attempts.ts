import { restartAttempt } from '../../life-cycle/restart.js';
import type { AttemptReport, ReportAttempts } from '../../model/commands/commands.js';
import type { ReportOutcome, StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import { emitInQueue } from '../../model/entry-context.js';
import { MASKED_RESULTS_LEVEL, RECALLS_LEVEL, SETTLED_JOBS_LEAVE_LEVEL } from '../../model/records/feature-levels.js';
import { parseJobId } from '../../model/records/jobs/job-id.js';
import type { AttemptEnd } from '../../model/records/jobs/job.js';
import { MAX_EXCUSED_LOSSES } from '../../model/records/options.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';
import type { JobsState } from '../../model/jobs-state.js';
import { notYetAnswer } from '../../life-cycle/not-yet.js';
import { deferInterruption } from '../../life-cycle/pod-interruptions.js';
import { finishCheck } from '../../life-cycle/poll.js';
import { asksToSnooze, snoozeAttempt } from '../../life-cycle/snooze.js';
import { asksToSuspend, suspendAttempt } from '../../life-cycle/suspend.js';
import { refersTo } from '../../life-cycle/attempt-ref.js';
import { awaitValueStore } from '../../life-cycle/await-value-store.js';
import { withCheckedOutputs } from './check-outputs.js';
import { withInferredMasking } from './infer-masking.js';
import { checkSuspendedCall } from '../durable-steps/calls/record-outcomes.js';
import { passMessagesOn } from '../durable-steps/messages/pass-messages-on.js';
import { isConsumerWithUnread, resumeForMissedMessage } from '../durable-steps/messages/unread-at-return.js';
import { withoutForeignValues } from '../../services/values/check-attempts.js';
import { finishAttempt } from '../../life-cycle/finish-attempt.js';
import { loseAttempt, takeBackAttempt } from '../../life-cycle/lose-attempt.js';
import { startAttempt } from '../../life-cycle/start-attempt.js';

/**
 * Applies a worker's reports on its attempts, one by one. A report is accepted if it carries the fencing token of an
 * active attempt. It doesn't matter whether the worker has restarted since it made the report.
 */
export function reportAttempts(state: JobsState, entry: EntryContext, command: ReportAttempts): StoredReply {
  const { workerId } = command;
  const outcomes = command.reports.map((report) => {
    const outcome = applyReport(state, entry, workerId, report);
    if (outcome === 'stale') {
      const { jobId, attempt } = report;
      emitInQueue(entry, state.jobs.peek(jobId)?.terms.queue, { type: 'reportRefused', jobId, attempt, workerId });
    }
    return outcome;
  });
  return { type: 'attemptsReported', outcomes };
}

function applyReport(state: JobsState, entry: EntryContext, workerId: string, report: AttemptReport): ReportOutcome {
  entry.subject = report;
  const job = state.jobs.find(report.jobId);
  const attempt = job?.attempts.find((candidate) => candidate.workerId === workerId && refersTo(report, candidate));
  if (job === undefined && hasLeft(state, report)) return 'duplicate';
  if (job === undefined) return 'stale';
  if (attempt === undefined) return mayBeForgotten(state, report) ? 'duplicate' : 'stale';
  if (!attempt.isActive) return isRepeated(report, job, attempt) ? 'duplicate' : 'stale';
  if (report.undeliveredBy !== undefined) return applyUndelivered(state, entry, job, workerId, report);
  return applyToActive(state, entry, job, attempt, withoutForeignValues(state, job, report));
}

/** Whether the report gives back an attempt, which its first copy may have removed from the job's record. */
function mayBeForgotten({ featureLevel }: JobsState, { end, startedAtMs }: AttemptReport): boolean {
  return featureLevel >= RECALLS_LEVEL && end?.errorType === 'notStarted' && startedAtMs === undefined;
}

/** If the worker has moved to another coordinator, it may have received the assignment there, so the attempt stays. */
function applyUndelivered(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  workerId: string,
  { undeliveredBy, end }: AttemptReport,
): ReportOutcome {
  const hasMoved = state.workers.get(workerId)?.coordinatorId !== undeliveredBy;
  if (hasMoved || job.state !== 'assigned' || end?.outcome !== 'lost') return 'duplicate';
  takeBackAttempt(state, entry, job, end);
  return 'applied';
}

/**
 * Whether the report is for a job that has finished and moved from the replicated state to the job history. Such a
 * report is always a duplicate. A first report can arrive after its job has finished only if the attempt was declared
 * lost, and jobs with a lost attempt stay in the replicated state.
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
  const { startedAtMs, finishedAtMs, end, imageDigest } = report;
  // A report that has no `end` announces the start of the attempt, even if it has no start time.
  const starts = job.state === 'assigned' && (end === undefined || startedAtMs !== undefined);
  if (imageDigest !== undefined && starts) attempt.imageDigest = imageDigest;
  if (starts) startAttempt(state, entry, job, attempt, startedAtMs ?? entry.timeMs);
  if (end === undefined) return starts ? 'applied' : 'duplicate';
  if (deferInterruption(state, entry, attempt.workerId, report)) return 'applied';
  if (imageDigest !== undefined) attempt.imageDigest = imageDigest;
  if (end.outcome === 'lost') {
    // A worker that is being drained stops the attempts that don't finish in time, and reports them as lost.
    const isDraining = state.workers.get(attempt.workerId)?.scheduled.scheduling === 'draining';
    const isHostToBlame = report.causedByHost === true && job.drainedAttempts < MAX_EXCUSED_LOSSES;
    loseAttempt(state, entry, job, { end, finishedAtMs, isExcused: isDraining || isHostToBlame });
  } else if (end.restarted) {
    restartAttempt(state, entry, job, end, report);
  } else if (end.waitsForValueStore) {
    awaitValueStore(state, entry, job, end, finishedAtMs);
  } else if (asksToSuspend(end)) {
    suspendAttempt(state, entry, job, end, finishedAtMs);
    checkSuspendedCall(state, entry, job);
  } else if (asksToSnooze(end)) {
    snoozeAttempt(state, entry, job, end, finishedAtMs);
  } else {
    const { spec } = job;
    const { task } = spec;
    const hasOutputs = end.outputs !== undefined || (task.kind === 'exec' && task.outputs !== undefined);
    const reported = state.featureLevel >= MASKED_RESULTS_LEVEL ? withInferredMasking(spec, end) : end;
    const checked = hasOutputs && end.outcome === 'succeeded' ? withCheckedOutputs(task, reported) : reported;
    const answer = notYetAnswer(spec, end);
    const leavesUnread = end.outcome === 'succeeded' && job.journal !== undefined && isConsumerWithUnread(job);
    if (leavesUnread && resumeForMissedMessage(state, entry, job, end, report)) return 'applied';
    if (leavesUnread && checked.outcome === 'succeeded') passMessagesOn(state, entry, job);
    if (answer === undefined) finishAttempt(state, entry, job, checked, finishedAtMs, report.retryAdvice);
    else finishCheck(state, entry, job, end, answer, finishedAtMs);
  }
  return 'applied';
}

/**
 * Whether a report on an already finished attempt is a duplicate. A duplicate either says only that the attempt
 * started, or describes exactly the outcome that is already recorded.
 */
function isRepeated({ end }: AttemptReport, job: JobEntry, attempt: AttemptEntry): boolean {
  const known = attempt.end as AttemptEnd;
  if (end === undefined) return known.outcome !== 'lost';
  // The outcome and message of a check's "not yet", and of a request to snooze or suspend, are replaced before they are
  // stored.
  if (known.outcome !== 'lost' && notYetAnswer(job.spec, end) !== undefined) {
    return end.exitCode === known.exitCode && end.result === known.result;
  }
  if (known.restarted) return end.restarted === true || end.outcome === 'succeeded';
  if (known.waitsForValueStore) return end.waitsForValueStore === true;
  if (asksToSuspend(known)) return end.suspendedOn === known.suspendedOn;
  if (asksToSnooze(known)) return end.snoozeMs === known.snoozeMs;
  // The only other snooze is a return that a late message has undone.
  if (known.outcome === 'snoozed') return end.outcome === 'succeeded';
  return (
    end.outcome === known.outcome &&
    end.exitCode === known.exitCode &&
    end.signal === known.signal &&
    // The stored message of a lost attempt is the reported message plus a note on what happens to the job next. So for
    // a lost attempt, compare only the start of the stored message.
    (known.message === end.message || (end.outcome === 'lost' && known.message.startsWith(`${end.message}; `))) &&
    end.result === known.result &&
    end.resultRef?.sha256 === known.resultRef?.sha256 &&
    (attempt.outputCleared || (end.stdoutTail === known.stdoutTail && end.stderrTail === known.stderrTail))
  );
}
