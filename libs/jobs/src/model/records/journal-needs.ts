import type { JobSpec } from './job.js';
import { hasEntries } from './journal.js';
import type { Journal } from './journal.js';

/** The prefix of the internal labels that stand for a worker's features. */
export const FEATURE_LABEL_PREFIX = '!supports.';

const JOURNALS_LABEL = `${FEATURE_LABEL_PREFIX}journals`;

/**
 * Returns the spec against which workers are matched. A job with journal entries needs the feature `journals`, because
 * an older worker would run its finished steps again. The stored spec doesn't change, so copies don't inherit the need.
 */
export function specToPlace(job: { readonly spec: JobSpec; readonly journal?: Journal | undefined }): JobSpec {
  const { spec } = job;
  return hasEntries(job.journal) ? { ...spec, workerLabels: { ...spec.workerLabels, [JOURNALS_LABEL]: '' } } : spec;
}
