import { FINAL_JOB_STATES } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord, JobsView } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { checkQueue, maySeeSpec } from '../../api/access/caller.js';
import type { History } from '../../kernel/history/history.js';
import { SeenJobIds } from './seen-job-ids.js';

export interface MatchingModules {
  readonly view: Pick<JobsView, 'findJobs' | 'job'>;
  readonly ownHistory: Pick<History, 'scan' | 'missing' | 'timeSlices'>;
}

/** Limits a search to a range of job ids. */
export interface SearchRange {
  /** Only jobs with lower ids are found. */
  readonly beforeJobId?: JobId | undefined;
  /** Whether the caller has no use for jobs older than this one. Some of those may still be yielded. */
  readonly isFarEnough?: (jobId: JobId) => boolean;
}

/** How many jobs are scanned in one step, which takes a few milliseconds. */
const SCAN_BATCH_SIZE = 2_000;

/**
 * Yields each job that matches the filter and is visible to the caller exactly once: first from the active state, then
 * from the history. Each of the two is searched from new to old. Batches may be empty.
 *
 * Each of several unique keys gets a search of its own, because the history's index would find most jobs for 1,000 keys
 * together.
 */
export async function* matchingJobs(
  modules: MatchingModules,
  { uniqueKeys, ...filter }: JobFilter,
  call: CallContext,
  range: SearchRange = {},
): AsyncGenerator<readonly JobRecord[]> {
  const filters = uniqueKeys ? Array.from(uniqueKeys, (uniqueKey) => ({ ...filter, uniqueKey })) : [filter];
  for (const each of filters) yield* search(modules, each, call, range);
}

async function* search(
  { view, ownHistory }: MatchingModules,
  filter: JobFilter,
  call: CallContext,
  { beforeJobId, isFarEnough = () => false }: SearchRange,
): AsyncGenerator<readonly JobRecord[]> {
  if (filter.queue !== '') checkQueue(call, filter.queue);
  const needsHistory = filter.states.length === 0 || filter.states.some((state) => FINAL_JOB_STATES.has(state));
  if (needsHistory && ownHistory.missing !== undefined) throw historyIncomplete();
  const isVisible = ({ spec }: JobRecord): boolean => maySeeSpec(call, spec);
  // An active job may move to the history during the scan, so remember its id to avoid yielding it twice.
  const seen = new SeenJobIds();
  let before = beforeJobId;
  do {
    const { jobs, next } = await ownHistory.timeSlices.run(() =>
      view.findJobs(filter, before, SCAN_BATCH_SIZE, SCAN_BATCH_SIZE),
    );
    if (needsHistory) seen.add(jobs.map(({ jobId }) => jobId));
    yield jobs.filter(isVisible);
    before = next;
  } while (before !== undefined && !isFarEnough(before));
  if (!needsHistory) return;
  for await (const jobs of ownHistory.scan(filter, beforeJobId)) {
    yield jobs.filter((job) => isVisible(job) && !seen.has(job.jobId) && view.job(job.jobId) === undefined);
    const oldest = jobs.at(-1);
    if (oldest !== undefined && isFarEnough(oldest.jobId)) return;
  }
}

export function historyIncomplete(): Error {
  return apiError(
    'HISTORY_INCOMPLETE',
    'this coordinator is still fetching records of finished jobs that it missed: ask another coordinator, or try again',
  );
}
