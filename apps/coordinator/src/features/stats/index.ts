import type { JobRecord } from '@synod/jobs';
import type { Kernel } from '../../kernel/kernel.js';
import { resetsTime } from '../../kernel/time/resets-time.js';
import type { Feature } from '../feature.js';
import { JobStats } from './job-stats.js';
import { endedJobs } from './job-times.js';
import { statsRpcs } from './stats-rpcs.js';

export { kindOf } from './job-kind.js';
export { headWaitsMs, readyForMs, waitMs } from './job-times.js';
export { OUTCOMES } from './tally.js';

type JobsEndedListener = (jobs: readonly JobRecord[]) => void;

export interface Stats {
  /** Adds a listener for the jobs that end with each applied entry. */
  readonly onJobsEnded: (listener: JobsEndedListener) => void;
}

/** Collects the outcomes, wait times and durations of jobs over the last 24 hours. */
export function statsFeature(kernel: Kernel) {
  const { view, reads, history, clock, component } = kernel;
  const stats = new JobStats({ view, history, clock, component });
  const listeners: JobsEndedListener[] = [];
  kernel.onReplaced(() => stats.replaced());
  kernel.onApplied((applied) => {
    if (resetsTime(applied)) stats.replaced();
    const ended = endedJobs(applied, view);
    if (ended.length === 0) return;
    stats.ended(ended);
    for (const listener of listeners) listener(ended);
  });
  const exports: Stats = { onJobsEnded: (listener) => listeners.push(listener) };
  return {
    rpcs: statsRpcs({ stats, history, reads, wallMs: () => clock.wallMs() }),
    exports,
  } satisfies Feature;
}
