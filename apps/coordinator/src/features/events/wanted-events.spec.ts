import type { JobRecord } from '@synod/jobs';
import type { PlacedEvent } from './event-log.js';
import { wantedEvents } from './wanted-events.js';

it("a schedule's events include those of the steps and items of its workflows", async () => {
  const jobs = [
    { jobId: 'item', part: { parent: 'step' } },
    { jobId: 'step', part: { parent: 'flow' } },
    { jobId: 'flow', firing: { scheduleId: 'nightly' } },
    { jobId: 'other step', part: { parent: 'other flow' } },
    { jobId: 'other flow' },
  ] as unknown as JobRecord[];
  const findJob = (jobId: string) => Promise.resolve(jobs.find((job) => job.jobId === jobId));
  const query = { after: undefined, jobIds: new Set<string>(), types: new Set<string>(), schedule: 'nightly' };
  const isWanted = async ({ jobId }: JobRecord) =>
    (await wantedEvents([{ event: { type: 'jobReady', jobId } } as PlacedEvent], query, findJob)).length > 0;
  expect(await Promise.all(jobs.map(isWanted))).toEqual([true, true, true, false, false]);
});
