import { assert } from '@synod/base';
import { compareRanked, keptOutcomeOf, rankOf, shownView, SORTED_STATES } from '@synod/jobs';
import type { JobId, JobRecord, JobsView, RankedJob, SortedIndex } from '@synod/jobs';

/** So few that later entries change a queue's jobs while its index is being built. */
const INDEXED_PER_ENTRY = 3;

/** Compares the sorted indexes with the jobs' records. Only the twin gets these indexes, and it loses them at each restart. */
export function checkSortedJobs(twin: JobsView, findJob: (jobId: JobId) => JobRecord | undefined): void {
  const view = shownView(twin);
  const jobs = view.listJobs({ queue: '', states: ['waiting', 'ready'], includesChildren: true }, undefined, Infinity);
  for (const { queue } of view.queues()) {
    for (const sort of ['due', 'priority'] as const) {
      if (!view.sortedJobs.build({ queue, sort }, INDEXED_PER_ENTRY)) continue;
      const expected = jobs
        .filter(({ spec, state }) => spec.queue === queue && SORTED_STATES[sort].includes(state))
        .map((job) => ({ rank: rankOf(job, sort), jobId: job.jobId }))
        .sort(compareRanked);
      const [sorted, indexed] = [expected, readAll(view, { queue, sort })].map((list) => JSON.stringify(list));
      assert(sorted === indexed, `the index by ${sort} equals a fresh sort`, () => `\n  ${sorted}\nbut\n  ${indexed}`);
    }
    for (const outcome of ['succeeded', 'failed', 'cancelled'] as const) {
      const indexed = readAll(view, { queue, sort: 'finished', outcome });
      assert(indexed.length === view.keptJobs.count(queue, outcome), 'the index of kept jobs agrees with their count');
      for (const { jobId, rank } of indexed) {
        const job = findJob(jobId);
        const isSame = job?.spec.queue === queue && keptOutcomeOf(job.state) === outcome && job.finishedAtMs === rank;
        assert(isSame, 'a kept job is indexed as its record says', () => `${jobId} at ${rank}: ${JSON.stringify(job)}`);
      }
    }
  }
}

function readAll({ sortedJobs }: JobsView, index: SortedIndex): RankedJob[] {
  return sortedJobs.read(index, { descending: false, after: undefined, skip: 0, limit: Infinity });
}
