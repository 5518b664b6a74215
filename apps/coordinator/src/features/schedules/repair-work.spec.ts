import type { ScheduleRecord } from '@synod/jobs';
import { awaitedRangesOf } from './awaited-ranges.js';
import { afterWaits, march, Repairs, runsOf } from './repair.spec-support.js';

describe('the search for the runs behind a day', () => {
  let repairs: Repairs;

  beforeEach(async () => {
    repairs = new Repairs();
    await repairs.define('orders');
    await repairs.define('stock');
  });

  it('takes each awaited day once, however many steps wait for it', async () => {
    const job = afterWaits(
      { schedule: 'orders', daysBefore: 30 },
      { schedule: 'orders', daysBefore: 5, throughDaysBefore: 9 },
      { schedule: 'stock', daysBefore: 2 },
      { schedule: 'orders', daysBefore: 1, throughDaysBefore: 7 },
      { schedule: 'orders', daysBefore: 6 },
      { schedule: 'orders', daysBefore: 30 },
    );
    await repairs.define('report', { job });
    expect(awaitedRangesOf((repairs.view.schedule('report') as ScheduleRecord).spec.job)).toEqual([
      { scheduleId: 'orders', nearest: 1, farthest: 9 },
      { scheduleId: 'orders', nearest: 30, farthest: 30 },
      { scheduleId: 'stock', nearest: 2, farthest: 2 },
    ]);
  });

  it('lets other work run before it reads the users of each day', async () => {
    await repairs.define('report', { job: afterWaits({ schedule: 'orders', daysBefore: 1, throughDaysBefore: 3 }) });
    await repairs.complete('orders', 1, 5);
    await repairs.complete('report', 4, 6);
    const usersOn = jest.spyOn(repairs.view, 'usersOn');
    const pace = jest.fn(() => Promise.resolve());
    await repairs.backfill('orders', march(3), march(3), { downstream: true, dryRun: true }, { pace });
    expect(usersOn).toHaveBeenCalledTimes(3);
    for (const order of usersOn.mock.invocationCallOrder) expect(pace.mock.invocationCallOrder).toContain(order - 1);
  });

  it('lets other work run between the days that a backfill of missing times looks at', async () => {
    await repairs.define('orders', { cron: '0 8,20 * * *' });
    await repairs.define('report', { job: afterWaits({ schedule: 'orders' }) });
    await repairs.backfill('orders', march(1), march(10));
    const scheduleDay = jest.spyOn(repairs.view, 'scheduleDay');
    const daysPerStep: number[] = [];
    const pace = () => {
      daysPerStep.push(scheduleDay.mock.calls.length);
      scheduleDay.mockClear();
      return Promise.resolve();
    };
    await repairs.backfill('orders', march(1), march(10), { missing: true, dryRun: true }, { pace });
    expect(Math.max(...daysPerStep)).toBe(1);
  });

  it('asks once for the outdated runs of a day, however many runs it has and however many days they used', async () => {
    const job = afterWaits({ schedule: 'orders', daysBefore: 1, throughDaysBefore: 3 });
    await repairs.define('report', { cron: '0 8,14,20 * * *', job });
    await repairs.complete('orders', 1, 3);
    await repairs.complete('report', 4);
    await repairs.complete('orders', 2);
    const outdatedRuns = jest.spyOn(repairs.view, 'outdatedRuns');
    const rest = { downstream: true, missing: true, dryRun: true };
    const result = await repairs.backfill('orders', march(1), march(3), rest);
    expect(runsOf(result, true)).toEqual(['report 4 8h', 'report 4 14h', 'report 4 20h']);
    expect(outdatedRuns.mock.calls.filter(([scheduleId]) => scheduleId === 'report')).toHaveLength(1);
  });
});
