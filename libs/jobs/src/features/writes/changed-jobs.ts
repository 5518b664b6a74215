// Remembers the jobs that a bulk action has changed, so that a later try can leave them alone and report them. The ids
// are kept in pages, because a row is hashed as a whole whenever it changes. A page is a row of the table of writes. It
// is newer than the row of its write, and so is never forgotten first.
import type { RememberedWrite, WriteTable } from '../../model/tables/write-table.js';

const JOBS_PER_PAGE = 100;

/** Returns the page that adds a job to those that the write has changed so far. */
export function pageWithJob(writes: WriteTable, write: RememberedWrite, jobId: string): RememberedWrite {
  const key = keyOfPage(write, Math.floor((write.changedJobs ?? 0) / JOBS_PER_PAGE));
  const page = writes.get(key) ?? {
    order: writes.lastOrder + 1,
    key,
    slot: write.slot,
    lowestTry: 0,
    tookEffect: true,
  };
  return { ...page, jobIds: [...(page.jobIds ?? []), jobId] };
}

export function changedJobIdsOf(writes: WriteTable, write: RememberedWrite): readonly string[] {
  const pageCount = Math.ceil((write.changedJobs ?? 0) / JOBS_PER_PAGE);
  return Array.from({ length: pageCount }, (_, page) => writes.get(keyOfPage(write, page))?.jobIds ?? []).flat();
}

function keyOfPage({ key }: RememberedWrite, page: number): string {
  return `#${page} ${key}`;
}
