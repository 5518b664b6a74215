import { DEFAULT_JOBS_OPTIONS } from '../../model/records/options.js';
import { specCharge } from '../../model/storage/charges.js';
import type { JobSpec } from '../../model/records/job.js';
import { MAX_FIRINGS_PER_COMMAND } from '../../model/records/schedule.js';

const BYTES_PER_FIRING = DEFAULT_JOBS_OPTIONS.maxBytesPerSlice / MAX_FIRINGS_PER_COMMAND;

/**
 * Returns how often one run of this job counts towards {@link MAX_FIRINGS_PER_COMMAND}: once, or more if the job is
 * large. The state machine starts all runs that a command names, so the command's proposer must bound their size.
 */
export function firingWeight(job: JobSpec): number {
  return Math.ceil(specCharge(job) / BYTES_PER_FIRING);
}
