import { constants } from 'node:os';
import type { Job } from '@synod/client';
import { EXIT } from '../errors/failure.js';
import { unsentFileHint } from '../files/unsent-file-hint.js';
import { retryOfFailures, stepWarnings } from '../output/child-jobs-text.js';
import { failureTail, outputTail } from '../output/failure-tail.js';
import type { CliSession } from '../session/session.js';
import { failedChildOf } from './failed-child.js';

/**
 * How a finished job is reported: an exit status, and a line for stderr if the status alone doesn't explain the result.
 */
interface JobOutcome {
  readonly status: number;
  readonly line: string | undefined;
}

/**
 * Determines the CLI's exit status for a finished job. If the job's command exited, its exit status is used. If signal
 * N killed the command, the status is 128 + N. In all other cases, a succeeded or skipped job gives 0, and any other
 * job gives 1.
 */
function outcomeOf(job: Job): JobOutcome {
  const last = job.attempts.at(-1);
  if (job.state === 'succeeded') {
    const retry = retryOfFailures(job);
    return { status: EXIT.ok, line: retry && `job ${job.jobId} has succeeded with failures; to retry them: ${retry}` };
  }
  if (job.skipped) return { status: EXIT.ok, line: `job ${job.jobId} was skipped: ${job.cancelReason}` };
  if (job.state === 'failed' && job.parts !== undefined) {
    const filter = job.parts.failed > 0 ? ' --state failed' : '';
    return {
      status: EXIT.failure,
      line: `job ${job.jobId} has failed: ${job.parts.failure}; see: synod jobs --parent ${job.jobId}${filter}`,
    };
  }
  const cleanUp = job.cleanUp && job.cleanUp.state !== 'finished' ? '; it has not finished cleaning up' : '';
  if (job.cleanUp?.failure) {
    return { status: EXIT.failure, line: `job ${job.jobId} has failed: ${job.cleanUp.failure.message}${cleanUp}` };
  }
  if (job.state === 'failed' && job.parent !== undefined && !job.cancelRequested && job.cancelReason !== '') {
    return { status: EXIT.failure, line: `job ${job.jobId} has failed: ${job.cancelReason}` };
  }
  const why = last !== undefined && last.message !== '' ? `: ${last.message}` : '';
  if (last?.state === 'failed') {
    // A command that never started (for example, it wasn't found) printed no error, so show the worker's message.
    const neverRan = last.startedAtMs === undefined && last.message !== '';
    const line = neverRan ? `job ${job.jobId}${why}` : undefined;
    if (last.exitCode !== undefined) return { status: last.exitCode || EXIT.failure, line };
    const signal = signalNumber(last.signal);
    if (signal !== undefined) {
      // The worker's message only repeats the signal, unless the worker knows the cause, such as a lack of memory.
      const cause = last.message.includes(last.signal) ? '' : why;
      return { status: 128 + signal, line: `job ${job.jobId} was ended by ${last.signal}${cause}` };
    }
  }
  if (job.state === 'cancelled') {
    const reason = job.cancelReason === '' ? '' : `: ${job.cancelReason}`;
    return { status: EXIT.failure, line: `job ${job.jobId} was cancelled${reason}${cleanUp}` };
  }
  const how = last?.state === 'timedOut' ? 'timed out' : last?.state === 'lost' ? 'was lost' : `has ${job.state}`;
  return { status: EXIT.failure, line: `job ${job.jobId} ${how}${why}` };
}

/**
 * Returns the CLI's exit status for a finished job. If that status alone doesn't explain the result, prints an
 * explanation on stderr. Pass `missesOutput` when some of the job's output could not be shown: the worker's message is
 * then printed too, because it may give the cause.
 */
export function reportOutcome(session: Pick<CliSession, 'note'>, job: Job, missesOutput = false): number {
  const { status, line } = outcomeOf(job);
  const message = job.attempts.at(-1)?.message ?? '';
  for (const warning of stepWarnings(job.parts)) session.note(`warning: job ${job.jobId}, ${warning}`);
  if (line !== undefined) session.note(line);
  else if (missesOutput && message !== '') session.note(`job ${job.jobId}: ${message}`);
  return status;
}

/**
 * Like {@link reportOutcome}, for a user who hasn't seen the job's output: also prints the tail of a failed job's
 * output. For a workflow or an array, that is the output of the child job that explains the failure.
 */
export async function reportOutcomeAndTail(
  session: Pick<CliSession, 'client' | 'note' | 'quote' | 'structured'>,
  job: Job,
): Promise<number> {
  const child = session.structured ? undefined : await failedChildOf(session.client, job);
  // A successful command has a message only as a warning, for example that some of its output is lost.
  const status = reportOutcome(session, job, job.state === 'succeeded' && job.spec.exec !== undefined);
  const words = session.structured || job.state !== 'failed' ? undefined : failureTail(job.attempts.at(-1));
  if (words !== undefined) {
    session.note(`job ${job.jobId} has failed; the end of its ${words.stream}:`);
    session.quote(words.lines);
  }
  const attempt = child?.job.attempts.at(-1);
  const tail = attempt && outputTail(attempt);
  if (child !== undefined && tail !== undefined) {
    const how = child.job.state === 'failed' ? 'has failed' : 'was stopped';
    session.note(`job ${child.name} ${how}; the end of its ${tail.stream}:`);
    session.quote(tail.lines);
  } else if (child?.job.state === 'failed' && child.job.parent !== job.jobId) {
    // The parent's own failure names only its step.
    session.note(`job ${child.name} has failed: ${attempt?.message || child.job.cancelReason}`);
  }
  const hint = unsentFileHint(job, child?.job);
  if (hint !== undefined) session.note(hint);
  return status;
}

function signalNumber(name: string): number | undefined {
  return (constants.signals as Readonly<Record<string, number>>)[name];
}
