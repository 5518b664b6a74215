import { ShortJobs } from './short-jobs.js';

/** Returns measurements in which w1 has finished `count` attempts of the kind `k`, one every 10 ms until time 0. */
function afterShortAttempts(count: number): ShortJobs {
  const jobs = new ShortJobs();
  for (let left = count - 1; left >= 0; left -= 1) jobs.observe('k', 'w1', 5, -10 * left);
  return jobs;
}

describe('short jobs', () => {
  it('are prefetched after 16 in a row, only by that worker and only for that kind', () => {
    expect(afterShortAttempts(15).depths('k', 0).size).toBe(0);
    expect([...afterShortAttempts(16).depths('k', 0).keys()]).toEqual(['w1']);
    expect(afterShortAttempts(16).depths('other', 0).size).toBe(0);
  });

  it('are prefetched in the number that the worker has finished in the last 100 ms', () => {
    const jobs = afterShortAttempts(100);
    expect([5, 55, 105].map((nowMs) => jobs.depths('k', nowMs).get('w1'))).toEqual([10, 5, undefined]);
  });

  it.each([51, undefined])('stop being prefetched after an attempt with the duration %s', (durationMs) => {
    const jobs = afterShortAttempts(100);
    jobs.observe('k', 'w1', durationMs, 0);
    jobs.observe('k', 'w1', 5, 0);
    expect(jobs.depths('k', 0).size).toBe(0);
  });

  it('of queues that take turns are prefetched in the number that the worker has finished of all of them', () => {
    const jobs = new ShortJobs();
    for (let left = 99; left >= 0; left -= 1) jobs.observe(`k${left % 5}`, 'w1', 5, -30 * left, { isInTurn: true });
    expect(['k0', 'k4'].map((kind) => jobs.depths(kind, 0).get('w1'))).toEqual([4, 4]);

    for (let nowMs = 10; nowMs <= 500; nowMs += 10) jobs.observe('k0', 'w1', 5, nowMs, { isInTurn: true });
    expect(['k0', 'k4'].map((kind) => jobs.depths(kind, 505).get('w1'))).toEqual([10, undefined]);

    jobs.recalled('w1');
    jobs.observe('k0', 'w1', 5, 510, { isInTurn: true });
    expect(jobs.depths('k0', 510).get('w1')).toBe(1);
  });

  it('are forgotten with their worker', () => {
    const jobs = afterShortAttempts(100);
    jobs.forget('w1');
    expect(jobs.isEmpty).toBe(true);
  });
});
