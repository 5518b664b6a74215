import { isHeldByPatch, timeoutText } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';

/** Explains the wait of a job that has snoozed, which includes the wait between the checks of a poll. */
export function snoozeReason(job: JobRecord): PendingReason {
  return { code: 'snooze', message: messageOf(job), remedy: `synod job retry ${job.jobId}`, untilMs: job.waitsUntilMs };
}

/** The text stays the same from check to check, because commands that wait print every new text. */
function messageOf(job: JobRecord): string {
  const { poll, task } = job.spec;
  const answer = job.attempts.at(-1)?.end?.message ?? '';
  if (isHeldByPatch(job)) return `a patch holds it back: ${answer}`;
  // A request that polls may also have been snoozed by its server.
  if (poll !== undefined && answer.startsWith('not yet')) {
    const rule = `it polls every ${timeoutText(poll.everyMs)}, for up to ${timeoutText(poll.timeoutMs)}`;
    return `${rule}, and its last check said ${answer}`;
  }
  const why = task.kind === 'http' ? 'the server answered 429 with Retry-After' : 'its handler asked to run later';
  return `it is snoozed: ${why}`;
}
