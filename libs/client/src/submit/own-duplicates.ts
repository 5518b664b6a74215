import { currentAttempt } from '../worker/core/attempt-scope.js';
import { UnrecoverableError } from '../worker/handlers/retries.js';
import type { JobSpec } from '../types.js';
import type { SubmitResult } from './submit-results.js';

/**
 * Passes on the answer to the submission of `specs`, unless a handler has submitted only a duplicate of its own job,
 * without asking for it to be dropped. An error must mean that nothing was submitted, so a batch with other jobs gets a
 * warning. So does `drop`, because the handler may have meant the job as its successor.
 * @throws UnrecoverableError because another try would repeat the handler's work, and be refused again
 */
export function refuseOwnDuplicate<Answer extends SubmitResult | readonly (SubmitResult | string)[]>(
  specs: readonly JobSpec[],
  submitted: Promise<Answer>,
): Promise<Answer> {
  const attempt = currentAttempt();
  if (attempt === undefined) return submitted;
  return submitted.then((answer) => {
    const results = [answer].flat() as (SubmitResult | string)[];
    const isOwn = results.map((result) => isDuplicateOf(attempt.jobId, result));
    if (!isOwn.includes(true)) return answer;
    const message = `no job was added, because the submitted job is a duplicate of job ${attempt.jobId}, which has submitted it: to run this job again, call restart(payload), or submit with onDuplicate: 'keep' and without uniqueForMs`;
    if (isOwn.every(Boolean) && specs.some(({ onDuplicate }) => onDuplicate !== 'drop')) {
      throw new UnrecoverableError(`${message}. If it should be dropped, submit with onDuplicate: 'drop'`);
    }
    attempt.warn(message);
    return answer;
  });
}

/** A `Submitter` answers with ids alone. */
function isDuplicateOf(jobId: string, result: SubmitResult | string): boolean {
  return typeof result === 'string' ? result === jobId : result.duplicate === true && result.jobId === jobId;
}
