import { DEFAULT_JOBS_OPTIONS } from '../../state-machine/options.js';
import { specCharge } from '../backlog/charges.js';
import type { JobSpec } from '../jobs/job.js';
import { MAX_FIRINGS_PER_COMMAND } from './schedule.js';

const BYTES_PER_FIRING = DEFAULT_JOBS_OPTIONS.maxBytesPerSlice / MAX_FIRINGS_PER_COMMAND;

/**
 * Returns how often one run of this job counts towards {@link MAX_FIRINGS_PER_COMMAND}: once, or more if the job is
 * large. The state machine starts all runs that a command names, so the command's proposer must bound their size.
 */
export function firingWeight(job: JobSpec): number {
  return Math.ceil(specCharge(job) / BYTES_PER_FIRING);
}
