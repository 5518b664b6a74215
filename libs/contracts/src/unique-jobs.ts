import type { JobSpec } from '@synod/jobs';
import type { Violations } from './violations.js';

/** Checks that a job's unique key, duplicate policy and longest delay fit together. */
export function checkUniqueness(spec: JobSpec, prefix: string, violations: Violations): void {
  const { uniqueKey, onDuplicate, maxDelayMs, delayMs = 0 } = spec;
  if (onDuplicate !== undefined && uniqueKey === undefined) {
    violations.add(prefix, 'on_duplicate', 'needs a unique key, which says what counts as a duplicate');
  }
  if (maxDelayMs === undefined) return;
  if (onDuplicate !== 'replace') {
    violations.add(prefix, 'max_delay_ms', 'limits a debounce: give a unique key, and the duplicate policy replace');
  } else if (maxDelayMs < delayMs) {
    violations.add(prefix, 'max_delay_ms', 'is shorter than the delay: raise it, or shorten the delay');
  }
}

const REFUSALS = {
  step: 'is not for a step: give it to the workflow as a whole',
  onFailure: 'is not for a job that follows a failure, because each failure gets its own job: remove it',
  schedule: 'is not for the job of a schedule: set the overlap policy to bufferOne instead',
};

/** Rejects a unique key on a job that the cluster creates by itself. */
export function refuseUniqueKey(
  { uniqueKey }: JobSpec,
  place: keyof typeof REFUSALS,
  prefix: string,
  violations: Violations,
): void {
  if (uniqueKey !== undefined) violations.add(prefix, 'unique_key', REFUSALS[place]);
}
