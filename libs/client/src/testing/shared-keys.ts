// The retry of a consumer makes the jobs of its unique key take turns, as in a cluster.
import { clientError } from '../errors.js';
import { hasStarted, type TestJob } from './test-job.js';

/**
 * Refuses a retry while `others` have the job's unique key, unless the job is an unsuccessful consumer.
 * @throws SynodClientError `failedPrecondition`
 */
export function checkKeyForRetry({ job, journal }: TestJob, others: readonly TestJob[], isOrder: boolean): void {
  const [holder] = others;
  const holdsMessages = journal.mailbox.length > 0 || journal.hasReceived;
  if (holder === undefined || (holdsMessages && job.state !== 'JOB_STATE_SUCCEEDED' && !isOrder)) return;
  const message = `job ${holder.job.jobId} has the same unique key and has not finished: wait for it, or cancel it`;
  throw clientError('failedPrecondition', message, { reason: 'UNIQUE_KEY_TAKEN' });
}

export function shareKey(retried: TestJob, others: readonly TestJob[]): void {
  retried.sharesKey = others.length > 0;
  for (const other of others) {
    if (!hasStarted(other)) waitForKey(other);
    other.sharesKey = hasStarted(other) || other.journal.mailbox.length > 0;
  }
}

export function waitForKey({ job }: TestJob): void {
  job.state = 'JOB_STATE_WAITING';
  job.waitReason = 'WAIT_REASON_UNIQUE_KEY';
}

/** Whether another of the key's unfinished jobs is in the middle of its work. */
export function isKeyBusy(found: TestJob, withKey: readonly TestJob[]): boolean {
  return withKey.some(
    (other) =>
      other !== found && other.sharesKey && !awaitsTurn(other) && other.job.waitReason !== 'WAIT_REASON_MESSAGE',
  );
}

export function awaitsTurn({ sharesKey, job }: TestJob): boolean {
  return sharesKey === true && job.waitReason === 'WAIT_REASON_UNIQUE_KEY';
}

/** Returns the job that runs after `found` has restarted. `withKey` is sorted oldest first. */
export function nextAfterRound(found: TestJob, withKey: readonly TestJob[], hasReceived: boolean): TestJob {
  return withKey.find((other) => awaitsTurn(other) || (other === found && hasReceived)) ?? found;
}
