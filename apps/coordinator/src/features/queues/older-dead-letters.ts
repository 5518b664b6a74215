import { isDeadLetter } from '@synod/jobs';
import type { JobFilter, JobId, JobsView } from '@synod/jobs';
import type { History } from '../../kernel/history/history.js';

export interface OlderDeadLettersModules {
  readonly view: Pick<JobsView, 'job'>;
  readonly history: Pick<History, 'list' | 'missing'>;
}

const PAGE_SIZE = 500;

/**
 * Whether the history has dead letters of the queue, which a redrive doesn't reach. Never rejects, because the
 * redrive has already taken effect. If the history can't be searched to its end, the answer is true: needless advice
 * costs less than a failure that is overlooked.
 */
export async function hasOlderDeadLetters(
  { view, history }: OlderDeadLettersModules,
  queue: string,
  isOutOfTime: () => boolean,
): Promise<boolean> {
  const filter: JobFilter = { states: ['failed', 'expired'], queue };
  let before: JobId | undefined;
  do {
    const page = await history.list(filter, before, PAGE_SIZE).catch(() => undefined);
    // A job that was retried from the history is in the state again, and its record there is out of date.
    if (page === undefined || page.records.some((job) => isDeadLetter(job) && view.job(job.jobId) === undefined))
      return true;
    before = page.nextBeforeJobId;
  } while (before !== undefined && !isOutOfTime());
  return before !== undefined || history.missing !== undefined;
}
