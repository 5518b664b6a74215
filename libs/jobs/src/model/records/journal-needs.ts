import type { JobSpec } from './job.js';
import type { Journal } from './journal.js';

/** The prefix of the internal labels that stand for a worker's features. */
export const FEATURE_LABEL_PREFIX = '!supports.';

/** Returns the feature that a worker needs in order to follow this journal, if any. */
export function featureOfJournal(journal: Journal | undefined): 'journals' | 'journalsV2' | undefined {
  if (journal === undefined) return undefined;
  const { entries, mailbox, restarts, cleanUp } = journal;
  if ((mailbox ?? restarts ?? cleanUp) !== undefined) return 'journalsV2';
  if (entries.some(({ kind, tries }) => kind === 'receive' || tries !== undefined)) return 'journalsV2';
  return entries.length > 0 ? 'journals' : undefined;
}

/**
 * Returns the spec against which workers are matched. A job with journal entries needs the feature `journals`, because
 * an older worker would run its finished steps again. The stored spec doesn't change, so copies don't inherit the need.
 */
export function specToPlace(job: { readonly spec: JobSpec; readonly journal?: Journal | undefined }): JobSpec {
  const { spec } = job;
  const feature = spec.cleanUpTimeoutMs === undefined ? featureOfJournal(job.journal) : 'journalsV2';
  return feature ? { ...spec, workerLabels: { ...spec.workerLabels, [FEATURE_LABEL_PREFIX + feature]: '' } } : spec;
}
