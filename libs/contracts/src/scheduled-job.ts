import type { JobSpec } from '@synod/jobs';
import { refuseUniqueKey } from './unique-jobs.js';
import type { Violations } from './violations.js';

/**
 * Checks the rules that apply only to what a schedule runs. Such a definition enters in two ways: as the job of a
 * schedule, and as the corrected spec of one of its runs.
 */
export function checkScheduledJob(job: JobSpec, prefix: string, violations: Violations): void {
  refuseUniqueKey(job, 'schedule', prefix, violations);
  if (job.runAtMs !== undefined) {
    violations.add(prefix, 'run_at_ms', 'would be in the past at each firing but one: leave it out');
  }
}
