import type { Step } from '../../model/records/jobs/job.js';
import type { JobsOptions } from '../../model/records/options.js';
import { JobTable } from '../../model/tables/jobs/job-table.js';
import { aSpec } from '../../testing/machine.spec-support.js';
import { afterWaits, aRunWait, day } from '../../features/run-waits/run-waits.spec-support.js';
import { aStep, aWorkflow } from '../../features/workflows/workflows.spec-support.js';
import { chain, needing, Reports } from './used-days.spec-support.js';

const HELD = 'running: succeeded succeeded waiting';
const GONE_ON = 'running: succeeded succeeded ready';

/** Starts a report, and lets a rerun of its day fail while the step `prepare` is working. */
function reportOnFailedDay(steps: readonly Step[] = chain(), options?: Partial<JobsOptions>, level?: number) {
  const driver = new Reports(steps, options, level);
  driver.runDay('orders', day(1));
  const report = driver.fire('report', day(1));
  const rerun = driver.runDay('orders', day(1), 'failed');
  return { driver, report, rerun };
}

function heldReport(steps?: readonly Step[]) {
  const situation = reportOnFailedDay(steps);
  situation.driver.run(situation.report, 1);
  return situation;
}

describe('a step behind a finished wait', () => {
  it('gets no job while the day has failed or runs again, and its run gives up its turn', () => {
    const { driver, report, rerun } = heldReport();
    expect([driver.states(report), driver.turnOf(report)]).toEqual([HELD, 'givenUp']);
    const held = { step: 'load', wait: 'orders', scheduleId: 'orders', date: day(1) };
    expect(driver.machine.heldBackBy(driver.job(report))).toEqual(held);
    driver.retry(rerun);
    driver.settle();
    expect(driver.states(report)).toBe(HELD);
    driver.work(rerun);
    expect([driver.states(report), driver.turnOf(report)]).toEqual([GONE_ON, 'regained']);
    expect(driver.machine.heldBackBy(driver.job(report))).toBeUndefined();
  });

  it('goes on when the rerun is cancelled before any work', () => {
    const driver = new Reports();
    driver.runDay('orders', day(1));
    const report = driver.fire('report', day(1));
    const rerun = driver.trigger('orders', day(1));
    driver.run(report, 1);
    expect(driver.states(report)).toBe(HELD);
    driver.cancel(rerun);
    expect([driver.states(report), driver.outdated(report)]).toEqual([GONE_ON, undefined]);
  });

  it('holds up no step that depends on other days or on none', () => {
    const { driver, report, rerun } = reportOnFailedDay([
      aRunWait('orders'),
      aStep('start'),
      aStep('load', { orders: 'succeeded', start: 'succeeded' }),
      needing('other', 'start'),
    ]);
    driver.run(report, 1);
    expect([driver.states(report), driver.turnOf(report)]).toEqual([`${HELD} ready`, undefined]);
    driver.retry(rerun);
    driver.work(rerun);
    expect(driver.states(report)).toBe(`${GONE_ON} ready`);
  });

  it('is woken by its own day, while another step is still held back by another day', () => {
    const driver = new Reports([
      aRunWait('orders', { daysBefore: 1 }, 'before'),
      aRunWait('orders'),
      aStep('start'),
      aStep('first', { before: 'succeeded', start: 'succeeded' }),
      aStep('second', { orders: 'succeeded', start: 'succeeded' }),
    ]);
    for (const date of [day(1), day(2)]) driver.runDay('orders', date);
    const report = driver.fire('report', day(2));
    for (const date of [day(1), day(2)]) driver.runDay('orders', date, 'failed');
    driver.run(report, 2);
    expect(driver.machine.heldBackBy(driver.job(report), 4)).toMatchObject({ step: 'second', date: day(2) });
    driver.runDay('orders', day(2));
    expect(driver.states(report)).toBe('running: succeeded succeeded succeeded waiting ready');
  });

  it('waits for every day of a range again', () => {
    const driver = new Reports(chain({ throughDaysBefore: 2 }));
    for (const date of [day(1), day(2), day(3)]) driver.runDay('orders', date);
    const report = driver.fire('report', day(3));
    for (const date of [day(1), day(3)]) driver.runDay('orders', date, 'failed');
    driver.run(report, 1);
    driver.runDay('orders', day(1));
    expect(driver.machine.heldBackBy(driver.job(report))?.date).toBe(day(3));
    driver.runDay('orders', day(3));
    expect(driver.states(report)).toBe(GONE_ON);
  });

  it('lets the rerun of its own schedule’s yesterday go first', () => {
    const driver = new Reports([aRunWait('report', { daysBefore: 1 }, 'orders'), ...chain().slice(1)]);
    const yesterday = driver.fire('report', day(1));
    for (const index of [1, 2]) driver.run(yesterday, index);
    const today = driver.fire('report', day(2));
    driver.retry(yesterday);
    driver.run(today, 1);
    expect(driver.states(today)).toBe(HELD);
    driver.run(yesterday, 1);
    driver.work(yesterday);
    expect(driver.states(today)).toBe(GONE_ON);
  });

  it.each([{}, { part: 2 }])('is held back after the retry %j too', (selection) => {
    const { driver, report, rerun } = reportOnFailedDay();
    driver.retry(rerun);
    driver.work(rerun);
    driver.run(report, 1);
    driver.run(report, 2, 'failed');
    const rewrite = driver.trigger('orders', day(1));
    driver.command({ type: 'retryJob', jobId: report, ifRevision: undefined, ...selection });
    expect(driver.states(report)).toBe(HELD);
    driver.work(rewrite);
    expect(driver.states(report)).toBe(GONE_ON);
  });

  it('gets none of its items while it is held back', () => {
    const { driver, report } = heldReport([...chain().slice(0, 2), needing('load', 'prepare', { items: ['a', 'b'] })]);
    expect(driver.states(report)).toBe(HELD);
  });

  it('is cancelled at once if a step that it needs fails, and that step’s handlers run', () => {
    const alert = aStep('alert', { prepare: 'failed' });
    const { driver, report } = reportOnFailedDay([
      ...chain(),
      alert,
      aStep('tidy', { load: 'finished' }, { always: true }),
    ]);
    driver.run(report, 1, 'failed');
    expect(driver.states(report)).toBe('running: succeeded failed cancelled ready ready');
  });

  it('is cancelled with its run, whose clean-up is not held back', () => {
    const { driver, report } = heldReport([...chain(), aStep('tidy', { load: 'finished' }, { always: true })]);
    driver.cancel(report);
    driver.run(report, 3);
    expect(driver.states(report)).toBe('cancelled: succeeded succeeded cancelled succeeded');
  });

  it('fails when the timeout of the wait has passed once more', () => {
    const { driver, report, rerun } = reportOnFailedDay(chain({ timeoutMs: 60_000 }));
    driver.pass(100_000);
    driver.run(report, 1);
    driver.pass(59_999);
    expect(driver.states(report)).toBe(HELD);
    driver.pass(1);
    expect(driver.states(report)).toBe('failed: succeeded succeeded failed');
    expect(driver.job(report).parts?.failure).toContain(rerun);
  });

  it('fails together with the steps of all other waits that time out, without indexing its run for each', () => {
    const pairs = Array.from({ length: 50 }, (_, index) => [
      { ...aRunWait('orders', { timeoutMs: 60_000 }), name: `wait${index}` },
      aStep(`load${index}`, { prepare: 'succeeded', [`wait${index}`]: 'succeeded' }),
    ]);
    const { driver, report } = reportOnFailedDay([aStep('prepare'), ...pairs.flat()]);
    driver.run(report, 0);
    const setHeldBack = jest.spyOn(JobTable.prototype, 'setHeldBack');
    driver.pass(60_000);
    const indexings = setHeldBack.mock.calls.length;
    setHeldBack.mockRestore();
    expect(driver.states(report)).toBe(`failed: succeeded${' succeeded failed'.repeat(50)}`);
    expect(indexings).toBeLessThan(10);
  });

  it('has no timeout in a backfill while the day is backfilled too', () => {
    const driver = new Reports();
    driver.define('report', {
      job: aSpec({ ...aWorkflow(...chain({ timeoutMs: 60_000 })), startToCloseTimeoutMs: 90_000 }),
    });
    driver.runDay('orders', day(1));
    const [report = ''] = driver.backfill('report', [day(1)]);
    const [rerun] = driver.backfill('orders', [day(1)]);
    driver.run(report, 1);
    driver.pass(100_000);
    driver.work(rerun);
    expect(driver.states(report)).toBe(GONE_ON);
  });

  it('goes on after a signal for the wait, and gets the signal in the wait’s result', () => {
    const { driver, report } = heldReport();
    const signal = { key: 'once', data: '7', stepJobId: driver.job(report).parts?.notes[0]?.jobId ?? '' };
    expect(driver.signal(report, signal)).toMatchObject({ outcome: 'delivered' });
    expect(driver.signal(report, signal)).toMatchObject({ outcome: 'repeated' });
    expect(driver.states(report)).toBe(GONE_ON);
    expect(driver.resultOfWait(report)).toEqual({ schedule: 'orders', date: day(1), outcome: 'overridden', data: 7 });
    expect(driver.outdated(report)).toBe(`orders ${day(1)} failed`);
  });

  it('fails after a rejection of the wait', () => {
    const { driver, report } = heldReport();
    driver.signal(report, { rejected: true });
    expect(driver.job(report).parts?.failure).toBe('step load failed: rejected by alice');
  });

  it('is not held back by a wait that a signal has ended', () => {
    const driver = new Reports();
    driver.runDay('orders', day(1), 'failed');
    const report = driver.fire('report', day(1));
    driver.signal(report);
    driver.run(report, 1);
    expect(driver.states(report)).toBe(GONE_ON);
  });

  it('fails if the schedule is deleted meanwhile, and goes on without it after a retry', () => {
    const { driver, report } = heldReport();
    driver.define('report', { job: afterWaits() });
    driver.command({ type: 'deleteSchedule', scheduleId: 'orders' });
    driver.settle();
    expect(driver.job(report).parts?.failure).toContain('orders, which was deleted');
    driver.retry(report);
    expect(driver.states(report)).toBe(GONE_ON);
  });

  it('is not held back by a day that the schedule has forgotten', () => {
    const driver = new Reports();
    driver.runDay('orders', '2019-12-01');
    const report = driver.trigger('report', '2019-12-01');
    for (const year of [2020, 2021, 2022]) {
      for (let month = 1; month <= 12; month += 1)
        driver.runDay('orders', `${year}-${String(month).padStart(2, '0')}-01`);
    }
    driver.run(report, 1);
    expect([driver.states(report), driver.outdated(report)]).toEqual([GONE_ON, undefined]);
  });

  it('is woken in slices, with all other runs that the day holds back', () => {
    const { driver, report, rerun } = reportOnFailedDay(chain(), { maxJobsPerSlice: 1 });
    driver.retry(rerun);
    driver.work(rerun);
    const others = [1, 2, 3].map(() => driver.trigger('report', day(1), { overlap: 'allowAll' }));
    driver.define('report', { job: aSpec(aWorkflow(...chain())), overlap: 'allowAll' });
    driver.settle();
    const rewrite = driver.trigger('orders', day(1));
    for (const run of [report, ...others]) driver.run(run, 1);
    driver.settle();
    driver.work(rewrite);
    expect([report, ...others].map((run) => driver.states(run))).toEqual(Array(4).fill(GONE_ON));
  });

  it('is not held back below feature level 14', () => {
    const { driver, report } = reportOnFailedDay(chain(), {}, 13);
    driver.run(report, 1);
    expect(driver.states(report)).toBe(GONE_ON);
  });
});
