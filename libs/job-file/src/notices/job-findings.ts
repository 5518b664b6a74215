import type { JobSpec, RetryPolicy } from '@synod/client';
import { formatDuration } from '@synod/config';
import { BACKOFF_INITIAL_DEFAULT_MS, BACKOFF_MAX_DEFAULT_MS, REQUEST_TIMEOUT_DEFAULT_MS } from '@synod/wire';
import type { Finding, JobOrigin } from './finding.js';
import { unexpandedInJob } from './unexpanded-text.js';
import { unsetVariables } from './unset-variables.js';

/** Finds what can't work as meant in a job's own keys, without those of its steps and its on-failure job. */
export function jobFindings(job: JobSpec, origin: JobOrigin): Finding[] {
  return [
    ...unexpandedInJob(job),
    ...unsetVariables(job, origin),
    ...(job.retry === undefined ? [] : retryFindings(job.retry, job)),
    ...settingFindings(job),
  ];
}

// A setting that has its default value gets no notice, because `schedule show` prints the defaults too.

function retryFindings(retry: RetryPolicy, { exec }: JobSpec): Finding[] {
  const { maxAttempts, initialMs = BACKOFF_INITIAL_DEFAULT_MS, notRetriedExitCodes = [] } = retry;
  const maxMs = retry.maxMs || BACKOFF_MAX_DEFAULT_MS;
  const hasOwnDelay = initialMs !== BACKOFF_INITIAL_DEFAULT_MS;
  const findings: Finding[] = [];
  if (maxAttempts === 1 && hasOwnDelay) {
    findings.push({
      key: ['retry'],
      text: 'has a delay for retries, but is tried only once: write retries: 1 or more',
    });
  } else if (hasOwnDelay && initialMs > maxMs) {
    const initial = formatDuration(initialMs);
    findings.push({
      key: ['retry', 'initial'],
      text: `has retry.initial ${initial}, but retry.max cuts every delay to ${formatDuration(maxMs)}: set retry.max to ${initial} or more`,
    });
  }
  if (exec === undefined && notRetriedExitCodes.length > 0) {
    findings.push({
      key: ['retry', 'notRetriedExitCodes'],
      text: 'has retry.notRetriedExitCodes, but only commands have an exit status: use retry.notRetriedErrors',
    });
  }
  return findings;
}

function settingFindings(job: JobSpec): Finding[] {
  const { placement, placementKey, startToCloseTimeoutMs: timeoutMs = 0 } = job;
  const requestTimeoutMs = job.http?.requestTimeoutMs ?? REQUEST_TIMEOUT_DEFAULT_MS;
  const findings: Finding[] = [];
  if (timeoutMs > 0 && requestTimeoutMs > timeoutMs && requestTimeoutMs !== REQUEST_TIMEOUT_DEFAULT_MS) {
    findings.push({
      key: ['requestTimeout'],
      text: `has requestTimeout ${formatDuration(requestTimeoutMs)}, but its timeout ends the request after ${formatDuration(timeoutMs)}: raise timeout`,
    });
  }
  if (placementKey && placement !== undefined && placement !== 'consistentHash' && placement !== 'boundedHash') {
    findings.push({
      key: ['placementKey'],
      text: `has a placementKey, which the placement ${placement} ignores: use consistentHash or boundedHash`,
    });
  }
  return findings;
}
