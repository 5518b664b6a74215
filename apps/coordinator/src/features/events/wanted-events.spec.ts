import type { JobRecord } from '@synod/jobs';
import type { PlacedEvent } from './event-block.js';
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

describe('the events of child jobs', () => {
  const jobs = [
    { jobId: 'flow' },
    { jobId: 'step', part: { parent: 'flow', index: 0, step: 'load' } },
    { jobId: 'loop', part: { parent: 'flow', index: 1, step: 'load-all' } },
    { jobId: 'item', part: { parent: 'loop', index: 0 } },
    { jobId: 'array' },
    { jobId: 'task', part: { parent: 'array', index: 3 } },
  ] as unknown as JobRecord[];
  const findJob = (jobId: string) => Promise.resolve(jobs.find((job) => job.jobId === jobId));
  const events = jobs.map(({ jobId, part }) => ({ event: { type: 'jobReady', jobId, part } }) as PlacedEvent);

  async function selected(jobIds: readonly string[], filter: { readonly parent?: string } = {}) {
    const query = { after: undefined, jobIds: new Set(jobIds), types: new Set<string>(), ...filter };
    const wanted = await wantedEvents(events, query, findJob);
    return jobs.filter((_, index) => wanted.includes(events[index] as PlacedEvent)).map(({ jobId }) => jobId);
  }

  it.each([
    ['flow', 'flow'],
    ['flow.load', 'step'],
    ['flow.load-all', 'loop'],
    ['flow.load-all.0', 'item'],
    ['loop.0', 'item'],
    ['array.3', 'task'],
  ])('are selected by the name %s', async (name, jobId) => {
    expect(await selected([name])).toEqual([jobId]);
  });

  it.each([
    ['flow', ['flow', 'step', 'loop', 'item']],
    ['flow.load', ['step']],
    ['flow.load-all', ['loop', 'item']],
    ['loop', ['loop', 'item']],
    ['array', ['array', 'task']],
  ])('are selected by the parent %s', async (parent, jobIds) => {
    expect(await selected([], { parent })).toEqual(jobIds);
  });
});
