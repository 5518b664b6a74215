import { addDays } from '../../model/records/schedules/dates.js';
import { MAX_OPEN_DAYS } from '../../model/records/schedules/open-times.js';
import { Hours } from './day-times.spec-support.js';

it('the earliest incomplete days become unknown beyond a limit, unless they have an unfinished run', () => {
  const driver = new Hours();
  const dates = Array.from({ length: MAX_OPEN_DAYS + 3 }, (_, index) => addDays('2023-01-01', index));
  const [busy = '', dropped = '', kept = ''] = dates;
  const [runId] = driver.startHours([1], busy);
  for (const date of dates.slice(1)) driver.finishHours([1], undefined, date);
  driver.work(runId);
  expect([busy, dropped, kept].map((date) => driver.status(date))).toEqual(['missing', 'unknown', 'missing']);
  driver.finishHours([2, 3], undefined, dropped);
  expect(driver.openHours(dropped)).toEqual(['1 unknown']);
});
