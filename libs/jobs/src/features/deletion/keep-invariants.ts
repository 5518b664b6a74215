import { assert } from '@synod/base';
import type { JobsState } from '../../model/jobs-state.js';

/** Checks K1: a job in the state is among the kept jobs exactly if it has `keptForMs`. So no removed job is in the state. */
export function checkKeptJobs({ jobs, keptJobs }: JobsState): void {
  for (const job of jobs.values()) {
    const isKept = keptJobs.find(job) !== undefined;
    assert(isKept === (job.keptForMs !== undefined), 'K1 the kept jobs agree with their records', () => job.jobId);
  }
}
