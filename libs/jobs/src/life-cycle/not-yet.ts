// Recognizes the answer "not yet" in what every released agent reports (ADR 0076). These rules decide what a log command
// does, so changing one needs a new feature level.
import type { AttemptEnd, Base64, JobSpec } from '../model/records/jobs/job.js';
import { notYetStatuses } from '../model/records/jobs/poll.js';
import { utf8FromBase64 } from '../model/records/encodings.js';

/** An agent may start a command through these programs, which exit with status 1 if they can't do their part. */
const LAUNCHER_ERROR = /^(prlimit|setpriv): /;
const LAUNCHER_ERROR_BYTES = 9;
/** An agent adds this to its message if the kernel killed a process of the command's container. */
const OUT_OF_MEMORY = 'out of memory';
/** The result of a request begins with the response's status. */
const RESPONSE_STATUS = /^\{"status":(\d{3}),/;
const RESPONSE_STATUS_BYTES = 14;

/**
 * If the job polls and this end of an attempt means "not yet", returns the answer in words, such as `exit status 1`.
 * Otherwise returns undefined.
 */
export function notYetAnswer({ poll, task }: JobSpec, end: AttemptEnd): string | undefined {
  if (poll === undefined || (task.kind !== 'exec' && task.kind !== 'http')) return undefined;
  const status = task.kind === 'exec' ? ownExitStatus(end) : responseStatus(end);
  if (status === undefined || !notYetStatuses(poll, task.kind).includes(status)) return undefined;
  return `${task.kind === 'exec' ? 'exit' : 'HTTP'} status ${status}`;
}

/** Returns the status with which the command itself chose to fail. A command that was stopped has chosen nothing. */
function ownExitStatus({ outcome, exitCode, message, stderrTail }: AttemptEnd): number | undefined {
  if (outcome !== 'failed' || message.includes(OUT_OF_MEMORY)) return undefined;
  return LAUNCHER_ERROR.test(beginningOf(stderrTail, LAUNCHER_ERROR_BYTES)) ? undefined : exitCode;
}

/** The agent reports an expected status as a success, but a status such as 202 may still mean "not yet". */
function responseStatus({ outcome, result }: AttemptEnd): number | undefined {
  if (outcome !== 'failed' && outcome !== 'succeeded') return undefined;
  const status = RESPONSE_STATUS.exec(beginningOf(result, RESPONSE_STATUS_BYTES))?.[1];
  return status === undefined ? undefined : Number(status);
}

/** Decodes at least the first `bytes` bytes. Returns an empty text if they are not UTF-8. */
function beginningOf(data: Base64, bytes: number): string {
  return utf8FromBase64(data.slice(0, 4 * Math.ceil(bytes / 3))) ?? '';
}
