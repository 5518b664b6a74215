import { assert } from '@synod/base';
import type { JobsState } from '../../model/jobs-state.js';
import { DEAD_LETTER_FILES_LEVEL } from '../../model/records/feature-levels.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { bundlesOf } from '../../model/records/values/bundles-of-spec.js';
import { chargedBytes } from '../../model/records/values/bundle.js';

/** Checks invariant J14: the bundles of unfinished jobs and of schedules are stored whole, and counted as in use. */
export function checkBundles({ bundles, jobs, schedules, staged, featureLevel }: JobsState): void {
  const expected = new Map<string, number>();
  const count = (spec: JobSpec): void => {
    for (const { sha256 } of bundlesOf(spec)) expected.set(sha256, (expected.get(sha256) ?? 0) + 1);
  };
  for (const job of jobs.values()) if (job.part === undefined && !FINAL_JOB_STATES.has(job.state)) count(job.spec);
  for (const { job } of schedules.entries()) count(job);
  for (const { specs } of staged.all()) specs.forEach(count);

  const uses = bundles.useCounts();
  assert(uses.size === expected.size, 'J14 only bundles in use are counted');
  for (const [sha256, times] of expected) assert(uses.get(sha256) === times, 'J14 uses are counted', () => sha256);
  assert(bundles.isConsistent(), 'J14 a bundle in use is stored, with all of its chunks');
  const usedBytes = bundles.archives().reduce((sum, { sizeBytes }) => sum + chargedBytes(sizeBytes), 0);
  assert(usedBytes === bundles.usedBytes, 'J14 the budget counts every archive');

  const spare = bundles.archives().filter((archive) => archive.spare);
  const spareBytes = spare.reduce((sum, { sizeBytes }) => sum + chargedBytes(sizeBytes), 0);
  assert(spareBytes === bundles.spareBytes, 'J14 spare bundles are counted');
  for (const { sha256 } of spare) assert(!uses.has(sha256), 'J14 a bundle in use is not spare', () => sha256);

  for (const { part, spec, jobId } of jobs.finishedJobs.deadLetters.values()) {
    if (part !== undefined || featureLevel < DEAD_LETTER_FILES_LEVEL) continue;
    const stored = bundlesOf(spec).flatMap(({ sha256 }) => bundles.bundle(sha256) ?? []);
    const isCounted = stored.every((bundle) => bundles.deadLetterQueuesOf(bundle).includes(spec.queue));
    assert(isCounted, 'J14 the bundles of a dead letter are kept for it', () => jobId);
  }
}
