import type { Job } from '../api/types.js';
import { exactly } from '../text/durations.js';
import { counted } from '../text/format.js';
import { timeOf } from '../text/times.js';

/** The facts about how a job polls or has snoozed. Those that don't apply are empty. */
export function pollFacts(job: Job): Readonly<Record<string, string | undefined>> {
  const { spec, snoozedAttempts = 0, pollDeadlineMs, finishedAtMs } = job;
  const poll = spec?.poll;
  const checks = Number(job.pollChecks ?? 0);
  const snoozes = snoozedAttempts - checks;
  return {
    Polls: poll && `every ${exactly(poll.everyMs ?? 0)}, for up to ${exactly(poll.timeoutMs ?? 0)}`,
    'Polls on status': poll?.notYet.join(', '),
    'Not yet': checks > 0 ? counted(checks, 'check') : undefined,
    'Gives up': pollDeadlineMs && !finishedAtMs ? timeOf(pollDeadlineMs) : undefined,
    // The count includes the attempts that ended in a durable wait, which the journal shows.
    Snoozed: snoozes > 0 && !job.journal ? counted(snoozes, 'time') : undefined,
  };
}
