import { neededFeatureLevel } from '../../model/commands/commands.js';
import { datesFrom } from '../../model/records/schedules/dates.js';
import { aScheduleSpec } from '../../testing/machine.spec-support.js';
import { afterWaits, aRunWait, day, Pipelines } from './run-waits.spec-support.js';

const WAITING = 'running: ready waiting';
const GONE_ON = 'running: succeeded ready';
const THREE_DAYS = { daysBefore: 1, throughDaysBefore: 3 };

function pipelines(wait = aRunWait('orders', THREE_DAYS)): Pipelines {
  const driver = new Pipelines();
  driver.define('orders');
  driver.define('report', { job: afterWaits(wait) });
  return driver;
}

describe('a step that waits for a range of days', () => {
  it('waits for the earliest open day, also across the end of a month, and names the range in its result', () => {
    const driver = pipelines();
    const report = driver.fire('report', day(2));
    const awaitedDate = () => driver.job(driver.part(report, 0)).part?.awaited?.date;
    expect(awaitedDate()).toBe('2023-10-30');
    driver.work(driver.trigger('orders', '2023-10-31'));
    driver.work(driver.trigger('orders', '2023-10-30'));
    expect([awaitedDate(), driver.turnOf(report)]).toEqual([day(1), 'givenUp']);
    driver.work(driver.trigger('orders', day(1)));
    expect(driver.states(report)).toBe(GONE_ON);
    expect(driver.resultOfWait(report)).toEqual({
      schedule: 'orders',
      firstDate: '2023-10-30',
      lastDate: day(1),
      outcome: 'succeeded',
    });
  });

  it.each(['unfinished', 'failed'])(
    'goes back to an earlier day that is %s by the time the last one arrives',
    (how) => {
      const driver = pipelines();
      for (const date of [day(1), day(2)]) driver.work(driver.trigger('orders', date));
      const report = driver.fire('report', day(4));
      const last = driver.trigger('orders', day(3));
      const rerun = driver.trigger('orders', day(2), { overlap: 'allowAll' });
      if (how === 'failed') driver.work(rerun, 'failed');
      driver.work(last);
      expect(driver.states(report)).toBe(WAITING);
      if (how === 'failed') driver.retry(rerun);
      driver.work(rerun);
      expect(driver.states(report)).toBe(GONE_ON);
    },
  );

  it('finds the one open day among many weeks', () => {
    const driver = pipelines(aRunWait('orders', { throughDaysBefore: 40 }));
    const dates = datesFrom('2023-09-25', day(4)).filter((date) => date !== day(1));
    for (const jobId of driver.backfill('orders', dates)) driver.work(jobId);
    const report = driver.fire('report', day(4));
    expect(driver.job(driver.part(report, 0)).part?.awaited?.date).toBe(day(1));
  });

  it('leaves out only those of its own days that lie before the first run', () => {
    const driver = pipelines(aRunWait('report', THREE_DAYS));
    const first = driver.fire('report', day(5));
    expect(driver.resultOfWait(first)).toMatchObject({ outcome: 'first' });
    driver.work(first, 'failed');
    const second = driver.fire('report', day(6));
    expect(driver.states(second)).toBe(WAITING);
    driver.retry(first);
    driver.work(first);
    expect(driver.job(second).parts?.notes[0]?.awaited).toMatchObject({ outcome: 'first', firstThrough: day(4) });
  });

  it('has one timeout for all of its days, and names the day that was missing', () => {
    const driver = pipelines(aRunWait('orders', { ...THREE_DAYS, timeoutMs: 60_000 }));
    const report = driver.fire('report', day(4));
    driver.pass(50_000);
    driver.work(driver.trigger('orders', day(1)));
    driver.pass(10_000);
    expect(driver.job(report).parts?.failure).toContain(`no successful run for ${day(2)}`);
  });

  it('leaves some of many ranges to later log entries', () => {
    const waits = Array.from({ length: 150 }, (_, index) => aRunWait('orders', { throughDaysBefore: 1 }, `w${index}`));
    const driver = pipelines();
    driver.define('report', { job: afterWaits(...waits) });
    driver.work(driver.trigger('orders', day(1)));
    const report = driver.fire('report', day(2));
    driver.settle();
    driver.finish('w1', driver.assign(driver.trigger('orders', day(2)), 'w1'));
    driver.pass(0);
    expect(driver.states(report)).toMatch(/succeeded ready( ready)+ waiting$/);
    driver.settle();
    expect(driver.states(report)).toMatch(/succeeded ready$/);
  });

  it('needs feature level 14', () => {
    const spec = aScheduleSpec({ job: afterWaits(aRunWait('orders', THREE_DAYS)) });
    expect(neededFeatureLevel({ type: 'setSchedule', scheduleId: 'report', spec, paused: false })).toBe(14);
  });
});
