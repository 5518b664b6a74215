import { currentAttempt } from '../worker/core/attempt-scope.js';
import type { SubmitResult } from './submit-results.js';

/** Passes on the answer to a submission. If a handler has submitted a duplicate of its own job, it warns first. */
export function warnOfOwnDuplicate<Answer extends SubmitResult | readonly (SubmitResult | string)[]>(
  submitted: Promise<Answer>,
): Promise<Answer> {
  const attempt = currentAttempt();
  if (attempt === undefined) return submitted;
  return submitted.then((answer) => {
    const results = [answer].flat() as (SubmitResult | string)[];
    if (results.some((result) => isDuplicateOf(attempt.jobId, result))) {
      attempt.warn(
        `no job was added, because the submitted job is a duplicate of job ${attempt.jobId}, which has submitted it: to run this job again, call restart(payload), or submit with onDuplicate: 'keep' and without uniqueForMs`,
      );
    }
    return answer;
  });
}

/** A `Submitter` answers with ids alone. */
function isDuplicateOf(jobId: string, result: SubmitResult | string): boolean {
  return typeof result === 'string' ? result === jobId : result.duplicate === true && result.jobId === jobId;
}
