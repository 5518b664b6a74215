import { MAX_RANGES_PER_ENTRY } from '../../model/records/schedules/awaited-run.js';
import { DEFAULT_JOBS_OPTIONS } from '../../model/records/options.js';
import { specCharge } from '../../model/storage/charges.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { MAX_FIRINGS_PER_COMMAND } from '../../model/records/schedules/schedule.js';
import { stepsOf } from '../../model/records/workflows/step-graph.js';
import { upstreamsOf } from '../../model/records/schedules/upstreams.js';

const BYTES_PER_FIRING = DEFAULT_JOBS_OPTIONS.maxBytesPerSlice / MAX_FIRINGS_PER_COMMAND;
/** A run whose days are there ends its waits in the log entry that fires it, which costs as much as several firings. */
const WEIGHT_WITH_WAITS = 4;
/** A command fires no more ranges than its log entry searches. Each later entry would visit the surplus runs again. */
const WEIGHT_PER_RANGE = MAX_FIRINGS_PER_COMMAND / MAX_RANGES_PER_ENTRY;

/**
 * Returns how often one run of this job counts towards {@link MAX_FIRINGS_PER_COMMAND}: once, or more if the job is
 * large or waits for schedules. The state machine starts all runs that a command names, so the command's proposer must
 * bound that work.
 */
export function firingWeight(job: JobSpec): number {
  const weight = Math.ceil(specCharge(job) / BYTES_PER_FIRING);
  if (upstreamsOf(job).length === 0) return weight;
  const ranges = stepsOf(job).filter((step) => waitsForRange(step.job)).length;
  return Math.max(weight, WEIGHT_WITH_WAITS, WEIGHT_PER_RANGE * Math.min(ranges, MAX_RANGES_PER_ENTRY));
}

function waitsForRange({ task }: JobSpec): boolean {
  return task.kind === 'wait' && (task.throughDaysBefore ?? 0) > (task.daysBefore ?? 0);
}
