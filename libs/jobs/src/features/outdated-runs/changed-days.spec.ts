import { datesFrom } from '../../model/records/schedules/dates.js';
import { RunUses } from '../../model/tables/schedules/run-uses.js';
import { afterWaits, aRunWait, day } from '../run-waits/run-waits.spec-support.js';
import { Reports } from '../../services/used-days/used-days.spec-support.js';

const AWAITED = datesFrom('2023-10-30', day(2));

/** The report of 3 November waits for the last two days of October and the first two of November. */
function reportOverTwoMonths(missingDate?: string) {
  const driver = new Reports();
  driver.define('report', { job: afterWaits(aRunWait('orders', { daysBefore: 1, throughDaysBefore: 4 })) });
  for (const date of AWAITED) if (date !== missingDate) driver.runDay('orders', date);
  const report = driver.trigger('report', day(3));
  if (missingDate !== undefined) driver.signal(report);
  driver.work(report);
  return { driver, report };
}

afterEach(() => jest.restoreAllMocks());

it.each(AWAITED)('a run whose range spans two months is outdated once %s has run again', (date) => {
  const { driver, report } = reportOverTwoMonths();
  expect(driver.outdated(report)).toBeUndefined();
  driver.runDay('orders', date);
  expect(driver.outdated(report)).toBe(`orders ${date} ranAgain`);
});

it.each(AWAITED)('a run whose range spans two months knows that it went on without %s', (date) => {
  const { driver, report } = reportOverTwoMonths(date);
  expect(driver.outdated(report)).toBeUndefined();
  driver.runDay('orders', date);
  expect(driver.outdated(report)).toBe(`orders ${date} arrived`);
});

it('judging a current run compares its use with each month of its range, not with each day', () => {
  const { driver } = reportOverTwoMonths();
  const order = jest.fn(() => Number.MAX_SAFE_INTEGER);
  const use = {
    scheduleId: 'orders',
    firstDate: '2023-10-30',
    lastDate: day(2),
    get order() {
      return order();
    },
  };
  jest.spyOn(RunUses.prototype, 'runsOn').mockReturnValueOnce([{ jobId: 'run', nominalMs: 1, uses: [use] }]);
  expect(driver.machine.outdatedRuns('report')).toEqual([]);
  expect(order).toHaveBeenCalledTimes(2);
});
