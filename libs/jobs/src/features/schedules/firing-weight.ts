import { DEFAULT_JOBS_OPTIONS } from '../../model/records/options.js';
import { specCharge } from '../../model/storage/charges.js';
import type { JobSpec } from '../../model/records/job.js';
import { MAX_FIRINGS_PER_COMMAND } from '../../model/records/schedule.js';
import { upstreamsOf } from '../../model/records/upstreams.js';

const BYTES_PER_FIRING = DEFAULT_JOBS_OPTIONS.maxBytesPerSlice / MAX_FIRINGS_PER_COMMAND;
/** A run whose days are there ends its waits in the log entry that fires it, which costs as much as several firings. */
const WEIGHT_WITH_WAITS = 4;

/**
 * Returns how often one run of this job counts towards {@link MAX_FIRINGS_PER_COMMAND}: once, or more if the job is
 * large or waits for schedules. The state machine starts all runs that a command names, so the command's proposer must
 * bound that work.
 */
export function firingWeight(job: JobSpec): number {
  const weight = Math.ceil(specCharge(job) / BYTES_PER_FIRING);
  return upstreamsOf(job).length > 0 ? Math.max(weight, WEIGHT_WITH_WAITS) : weight;
}
