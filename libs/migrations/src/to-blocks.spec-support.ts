import { encodeJobRecords } from '@synod/contracts';
import { parseJobId } from '@synod/jobs';
import type { ToBlocks } from './history/history-migration.js';

/** Puts all jobs into one block and one group. The coordinator's tests use its real encoding. */
export const toBlocks: ToBlocks = (slot, jobs, part) => {
  const records = encodeJobRecords(jobs);
  const places = jobs.flatMap(({ jobId }) => parseJobId(jobId) ?? []);
  const share = { group: 'all', jobs: jobs.length, bytes: records.length, oldestMs: 0, newestMs: 0 };
  return [
    {
      slot,
      part,
      records,
      jobs: places.flatMap((place) => [place.slot, place.index]),
      shares: [share],
      terms: new Map(),
    },
  ];
};
