import type { ScheduleDay } from '../api/types.js';
import { isRepaired } from './is-repaired.js';

const FAILED = { nominalMs: '100', submittedAtMs: '105', finishedAtMs: '200' };
const findJob = (jobId: string) =>
  Promise.resolve(jobId === 'removed' ? undefined : { finishedAtMs: jobId === 'earlier' ? '150' : '300' });
const time = (nominalMs: string, state: string, jobId = 'later') => ({ nominalMs, state, jobId, outdated: undefined });

function dayOf(...times: ScheduleDay['times']): ScheduleDay {
  const states = times.map(({ state }) => state).join('');
  return { date: '2025-03-03', states, counts: {}, times, otherValueCounts: {}, uncountedRuns: [] };
}

function busyDayOf(failures: number, ...times: ScheduleDay['times']): ScheduleDay {
  return { ...dayOf(...times), states: '', counts: { f: failures, s: 1_000 } };
}

describe('a failed run', () => {
  it.each([
    ['the only time of its day has succeeded since', dayOf(time('0', 's'))],
    ['its time has succeeded since, although another has failed', dayOf(time('0', 'f'), time('100', 's'))],
    ['the success that replaced it is outdated', dayOf(time('100', 'o'))],
    ['the success that replaced it is no longer kept', dayOf(time('100', 's', ''))],
    ['the success that replaced it has just been removed', dayOf(time('100', 'o', 'removed'))],
    ['a day with very many times no longer lists it', busyDayOf(1, time('0', 'f'))],
  ])('is repaired if %s', async (_, day) => {
    expect(await isRepaired(FAILED, day, findJob)).toBe(true);
  });

  it.each([
    ['only another time of its day has succeeded', dayOf(time('0', 's'), time('100', 'f'))],
    ['its day had succeeded before it failed', dayOf(time('100', 's', 'earlier'))],
    ['its replacement still runs', dayOf(time('100', 'r'))],
    ['it stands for none of the times of its day', dayOf(time('0', 's'), time('50', 's'))],
    ['its day has more failures than it lists', busyDayOf(2, time('0', 'f'))],
  ])('is not repaired if %s', async (_, day) => {
    expect(await isRepaired(FAILED, day, findJob)).toBe(false);
  });

  it('that the calendar leaves out is not repaired by the runs that it shows', async () => {
    expect(await isRepaired({ ...FAILED, notCounted: 'its parameters differ' }, dayOf(time('100', 's')), findJob)).toBe(
      false,
    );
    expect(await isRepaired({ ...FAILED, submittedAtMs: FAILED.nominalMs }, busyDayOf(0), findJob)).toBe(false);
  });
});
