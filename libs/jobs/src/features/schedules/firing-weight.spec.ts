import { MAX_FIRINGS_PER_COMMAND } from '../../model/records/schedules/schedule.js';
import { aSpec } from '../../testing/machine.spec-support.js';
import { afterWaits, aRunWait } from '../run-waits/run-waits.spec-support.js';
import { firingWeight } from './firing-weight.js';

it('a command fires 1,000 plain runs, but only 250 that wait for a schedule', () => {
  const jobs = [aSpec(), afterWaits(aRunWait('orders'))];
  expect(jobs.map((job) => MAX_FIRINGS_PER_COMMAND / firingWeight(job))).toEqual([1_000, 250]);
});

it('a command fires only as many runs as one log entry can search the ranges of', () => {
  const week = { daysBefore: 1, throughDaysBefore: 7 };
  const jobs = [afterWaits(aRunWait('orders', week)), afterWaits(aRunWait('orders', week), aRunWait('stock', week))];
  expect(jobs.map((job) => MAX_FIRINGS_PER_COMMAND / firingWeight(job))).toEqual([100, 50]);
});
