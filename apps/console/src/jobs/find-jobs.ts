import type { Job, JobList } from '../api/types.js';

/** A page ends after the coordinator has examined a fixed number of jobs, so it may have few matches or none. */
const MAX_READ_PAGES = 5;

/**
 * Reads a few pages of a list, until it has `count` wanted jobs. The first page's token is empty. The result's
 * `nextPageToken` is that of the last page that was read.
 */
export async function findJobs(
  readPage: (pageToken: string) => Promise<JobList>,
  count: number,
  isWanted: (job: Job) => boolean = () => true,
): Promise<JobList> {
  let page = await readPage('');
  const jobs = page.jobs.filter(isWanted);
  for (let pages = 1; pages < MAX_READ_PAGES && jobs.length < count && page.nextPageToken !== ''; pages += 1) {
    page = await readPage(page.nextPageToken);
    jobs.push(...page.jobs.filter(isWanted));
  }
  return { ...page, jobs: jobs.slice(0, count) };
}
