import { neededFeatureLevel } from '../../model/commands/commands.js';
import type { SetSchedule } from '../../model/commands/commands.js';
import type { JobsOptions } from '../../model/records/options.js';
import type { ScheduleSpec } from '../../model/records/schedules/schedule.js';
import type { WaitTask } from '../../model/records/workflows/signal.js';
import { aScheduleSpec, aSpec } from '../../testing/machine.spec-support.js';
import { aStep, aWorkflow } from '../workflows/workflows.spec-support.js';
import { afterWaits, aRunWait, day, Pipelines } from './run-waits.spec-support.js';

const WAITING = 'running: ready waiting';
const GONE_ON = 'running: succeeded ready';
const REGION = [{ name: 'region', type: 'string', default: 'eu' }] as const;
const YESTERDAY = afterWaits(aRunWait('report', { daysBefore: 1 }));

/** Creates the schedules `orders` and `report`, which waits for `orders`. */
function pipelines(report: Partial<ScheduleSpec> = {}, wait: Partial<WaitTask> = {}, options?: Partial<JobsOptions>) {
  const driver = new Pipelines(options);
  driver.define('orders', { params: REGION });
  driver.define('report', { job: afterWaits(aRunWait('orders', wait)), ...report });
  return driver;
}

describe('a step that waits for a run', () => {
  it('goes on when the run of its own day succeeds, and says which day it used', () => {
    const driver = pipelines({}, { daysBefore: 2 });
    const report = driver.fire('report', day(1));
    driver.work(driver.fire('orders', day(1)));
    expect(driver.states(report)).toBe(WAITING);
    driver.work(driver.trigger('orders', '2023-10-30'));
    expect(driver.states(report)).toBe(GONE_ON);
    expect(driver.resultOfWait(report)).toEqual({ schedule: 'orders', date: '2023-10-30', outcome: 'succeeded' });
  });

  it('goes on at once if the day succeeded earlier, although that run has left the state', () => {
    const driver = pipelines();
    const orders = driver.fire('orders', day(1));
    driver.work(orders);
    expect(driver.machine.job(orders)).toBeUndefined();
    expect(driver.states(driver.fire('report', day(1)))).toBe(GONE_ON);
  });

  it('keeps waiting after a failure, knows the failed run, and goes on after its retry', () => {
    const driver = pipelines();
    const report = driver.fire('report', day(1));
    const status = () => driver.machine.scheduleDay('orders', day(1));
    expect(status()).toEqual({ status: 'missing' });
    const jobId = driver.fire('orders', day(1));
    expect(status()).toEqual({ status: 'unfinished', run: { jobId, state: 'ready' } });
    driver.work(jobId, 'failed');
    expect(status()).toEqual({ status: 'unsuccessful', run: { jobId, state: 'failed' } });
    expect(driver.states(report)).toBe(WAITING);
    driver.retry(jobId);
    driver.work(jobId);
    expect(driver.states(report)).toBe(GONE_ON);
  });

  it('no longer names a failed run that was retried with other parameters', () => {
    const driver = pipelines();
    driver.define('orders', { params: REGION, job: afterWaits() });
    const jobId = driver.fire('orders', day(1));
    driver.work(jobId, 'failed');
    const ended = driver.job(jobId);
    const inputs = { params: [{ name: 'region', type: 'string', value: 'us' }] } as const;
    driver.command({ type: 'retryJob', jobId, ifRevision: undefined, ended, corrected: { ...ended.spec, inputs } });
    driver.work(jobId);
    expect(driver.machine.scheduleDay('orders', day(1))).toEqual({ status: 'missing' });
  });

  it('is not an approval, but a signal overrides it', () => {
    const driver = pipelines();
    const report = driver.fire('report', day(1));
    expect(driver.machine.listJobs({ states: [], queue: '', awaitingSignal: true }, undefined, 10)).toEqual([]);
    expect(driver.retry(driver.part(report, 0))).toMatchObject({ refusal: { scheduleId: 'orders' } });
    driver.signal(report, { data: '{"rows":0}' });
    expect(driver.states(report)).toBe(GONE_ON);
    expect(driver.resultOfWait(report)).toMatchObject({ date: day(1), outcome: 'overridden', data: { rows: 0 } });
  });

  it('times out with a reason that names the day and its run, and waits again when it is retried', () => {
    const driver = pipelines({}, { timeoutMs: 1_000 });
    const orders = driver.fire('orders', day(1));
    const report = driver.fire('report', day(1));
    driver.pass(1_000);
    expect(driver.job(report).parts?.failure).toMatch(new RegExp(`orders .* ${day(1)} within 1s.* ${orders}`));
    driver.retry(report);
    driver.work(orders);
    expect(driver.states(report)).toBe(GONE_ON);
  });

  it('fails if its run has no date, or if its schedule is deleted', () => {
    const driver = pipelines();
    expect(driver.states(driver.submitOne(afterWaits(aRunWait('orders'))))).toBe('failed: failed cancelled');
    const report = driver.fire('report', day(1));
    driver.command({ type: 'deleteSchedule', scheduleId: 'report' });
    driver.command({ type: 'deleteSchedule', scheduleId: 'orders' });
    driver.settle();
    expect(driver.job(report).parts?.failure).toContain('orders, which was deleted');
  });

  it('is woken in slices when many steps wait for one run', () => {
    const driver = pipelines({ overlap: 'allowAll' }, {}, { maxJobsPerSlice: 2 });
    const reports = Array.from({ length: 5 }, () => driver.trigger('report', day(1)));
    const woken = () => reports.filter((report) => driver.states(report).startsWith('running: succeeded')).length;
    driver.finish('w1', driver.assign(driver.fire('orders', day(1)), 'w1'));
    const counts = Array.from({ length: 3 }, () => {
      driver.pass(1);
      return woken();
    });
    expect(counts).toEqual([2, 4, 5]);
    driver.settle();
    expect(reports.map((report) => driver.states(report))).toEqual(reports.map(() => GONE_ON));
  });

  it('needs feature level 13', () => {
    const spec = aScheduleSpec({ job: YESTERDAY });
    expect(neededFeatureLevel({ type: 'setSchedule', scheduleId: 'report', spec, paused: false })).toBe(13);
  });
});

describe('a day that has succeeded', () => {
  function afterSuccess() {
    const driver = pipelines();
    const first = driver.fire('orders', day(1));
    driver.work(first);
    driver.nowMs += 1;
    return { driver, first, status: () => driver.machine.scheduleDay('orders', day(1)).status };
  }

  it.each(['trigger', 'backfill', 'retry'])('counts again only when its rerun by %s has succeeded', (by) => {
    const { driver, first } = afterSuccess();
    if (by === 'retry') driver.retry(first);
    else if (by === 'trigger') driver.trigger('orders', day(1));
    else driver.backfill('orders', [day(1)]);
    const [rerun = ''] = driver.machine.scheduleJobs('orders').active;
    const report = driver.fire('report', day(1));
    driver.work(rerun, 'failed');
    expect(driver.states(report)).toBe(WAITING);
    driver.retry(rerun);
    driver.work(rerun);
    expect(driver.states(report)).toBe(GONE_ON);
  });

  it('does not count while a second rerun is still to come', () => {
    const { driver, status } = afterSuccess();
    const [one, two] = driver.backfill('orders', [day(1), day(1)]);
    driver.work(one);
    expect(status()).toBe('unfinished');
    driver.work(two);
    expect(status()).toBe('succeeded');
  });

  it('stands if its rerun is cancelled before any work began, but not afterwards', () => {
    const { driver, status } = afterSuccess();
    const untouched = driver.trigger('orders', day(1));
    const report = driver.fire('report', day(1));
    driver.cancel(untouched);
    expect(driver.states(report)).toBe(GONE_ON);
    const begun = driver.trigger('orders', day(1));
    const attempt = driver.assign(begun, 'w1');
    driver.cancel(begun);
    driver.command({ type: 'loseAttempts', attempts: [attempt], reason: 'gone' });
    expect(status()).toBe('unsuccessful');
  });

  it('is neither made nor taken back by a run with other parameters, whatever the defaults become', () => {
    const { driver, status } = afterSuccess();
    const params = { region: 'us' };
    const other = driver.trigger('orders', day(1), { params });
    expect(status()).toBe('succeeded');
    driver.work(other, 'failed');
    expect(status()).toBe('succeeded');
    const own = driver.trigger('orders', day(2), { params });
    const usual = driver.trigger('orders', day(3));
    driver.define('orders', { params: [{ ...REGION[0], default: 'us' }] });
    driver.work(own);
    driver.work(usual);
    expect([2, 3].map((at) => driver.machine.scheduleDay('orders', day(at)).status)).toEqual(['missing', 'succeeded']);
  });
});

it('the last day before feature level 13 is unknown even if it had not yet begun in UTC', () => {
  const driver = new Pipelines({}, 12);
  driver.define('orders');
  // The clock shows the evening of the 14th in UTC, which is the morning of the 15th in Tokyo.
  driver.work(driver.fire('orders', day(15)));
  driver.raiseLevel();
  expect([15, 16].map((at) => driver.machine.scheduleDay('orders', day(at)).status)).toEqual(['unknown', 'missing']);
});

describe('a run that needs its own yesterday', () => {
  it('goes on if it is the first, but not after a gap', () => {
    const driver = pipelines({ job: YESTERDAY });
    const first = driver.fire('report', day(2));
    expect(driver.resultOfWait(first)).toEqual({ schedule: 'report', date: day(1), outcome: 'first' });
    driver.work(first);
    expect(driver.states(driver.fire('report', day(4)))).toBe(WAITING);
  });

  it('is not the first if its schedule ran before feature level 13, and that day is unknown', () => {
    const driver = new Pipelines({}, 12);
    driver.define('report');
    driver.work(driver.fire('report', day(14)));
    driver.raiseLevel();
    driver.define('report', { job: YESTERDAY });
    expect(driver.states(driver.fire('report', day(15)))).toBe(WAITING);
    expect(driver.machine.scheduleDay('report', day(14))).toEqual({ status: 'unknown' });
  });

  it.each(['skip', 'bufferOne', 'bufferAll', 'cancelOther', 'terminateOther', 'allowAll'] as const)(
    'lets the retry of yesterday go first under %s',
    (overlap) => {
      const driver = pipelines({ job: YESTERDAY, overlap });
      const yesterday = driver.fire('report', day(1));
      driver.work(yesterday, 'failed');
      const today = driver.fire('report', day(2));
      driver.retry(yesterday);
      driver.work(yesterday);
      expect(driver.states(today)).toBe(GONE_ON);
    },
  );

  it('is backfilled in the order of its days, although its upstream comes later and in another order', () => {
    const driver = pipelines({ job: afterWaits(aRunWait('orders'), aRunWait('report', { daysBefore: 1 })) });
    const reports = driver.backfill('report', [1, 2, 3].map(day));
    for (const orders of driver.backfill('orders', [3, 2, 1].map(day))) driver.work(orders);
    for (const report of reports) {
      expect(driver.machine.scheduleJobs('report').active).toEqual([report]);
      driver.work(report);
    }
    expect(reports.map((report) => driver.job(report).state)).toEqual(['succeeded', 'succeeded', 'succeeded']);
  });
});

describe('a run that only waits for other runs', () => {
  /** Monday's report could go on, and Tuesday's has the turn. */
  function mondayBehindTuesday(report: Partial<ScheduleSpec> = {}, wait: Partial<WaitTask> = {}) {
    const driver = pipelines(report, wait);
    const monday = driver.fire('report', day(1));
    driver.work(driver.fire('orders', day(2)));
    const tuesday = driver.fire('report', day(2));
    const orders = driver.trigger('orders', day(1));
    driver.work(orders);
    return { driver, monday, tuesday, orders };
  }

  it.each(['skip', 'bufferOne', 'bufferAll'] as const)('lets tomorrow’s run go first under %s', (overlap) => {
    const { driver, monday, tuesday } = mondayBehindTuesday({ overlap });
    expect([driver.states(monday), driver.turnOf(monday), driver.states(tuesday)]).toEqual([
      WAITING,
      'wanted',
      GONE_ON,
    ]);
    driver.work(tuesday);
    expect(driver.states(monday)).toBe(GONE_ON);
  });

  it('goes on beside the others under allowAll, and so do the runs of a backfill with that policy', () => {
    const { driver, monday } = mondayBehindTuesday({ overlap: 'allowAll' });
    const backfilled = driver.backfill('report', [day(3), day(3)], { overlap: 'allowAll' });
    driver.work(driver.trigger('orders', day(3)));
    expect([monday, ...backfilled].map((report) => driver.states(report))).toEqual([GONE_ON, GONE_ON, GONE_ON]);
  });

  it.each(['cancelOther', 'terminateOther'] as const)('is replaced by tomorrow’s run under %s', (overlap) => {
    const { driver, monday, tuesday } = mondayBehindTuesday({ overlap });
    expect([driver.job(monday).state, driver.states(tuesday)]).toEqual(['cancelled', GONE_ON]);
  });

  it('makes skip pass over another run for its own day once it has gone on, but not the next day’s', () => {
    const driver = pipelines();
    const monday = driver.fire('report', day(1));
    driver.work(driver.fire('orders', day(1)));
    expect(driver.fire('report', day(1))).toBe('overlap');
    const tuesday = driver.fire('report', day(2));
    expect(driver.job(tuesday).waitReason).toBe('overlap');
    driver.work(monday);
    expect(driver.states(tuesday)).toBe(WAITING);
  });

  it('keeps its turn while another of its steps is unfinished', () => {
    const driver = pipelines({ job: aSpec(aWorkflow(aRunWait('orders'), aStep('prepare'))) });
    const report = driver.fire('report', day(1));
    expect(driver.turnOf(report)).toBeUndefined();
    driver.work(report);
    expect(driver.turnOf(report)).toBe('givenUp');
  });

  it('does not use a day that is run again while it waits for its turn', () => {
    const { driver, monday, tuesday, orders } = mondayBehindTuesday();
    driver.retry(orders);
    driver.work(tuesday);
    expect([driver.states(monday), driver.turnOf(monday)]).toEqual([WAITING, 'givenUp']);
  });

  it('does not time out when only its turn is missing', () => {
    const { driver, monday, tuesday } = mondayBehindTuesday({}, { timeoutMs: 1_000 });
    driver.pass(5_000);
    driver.work(tuesday);
    expect(driver.states(monday)).toBe(GONE_ON);
  });

  it.each(['signal', 'cancel'])('takes its turn before the step that follows a %s', (cause) => {
    const cleanUp = aStep('clean-up', { orders: 'finished' }, { always: true });
    const driver = pipelines({ job: aSpec(aWorkflow(aRunWait('orders'), cleanUp)) });
    const monday = driver.fire('report', day(1));
    const tuesday = driver.fire('report', day(2));
    driver.signal(tuesday);
    if (cause === 'signal') driver.signal(monday);
    else driver.cancel(monday);
    expect(driver.states(monday)).toMatch(/^running: \w+ waiting$/);
    driver.work(tuesday);
    expect(driver.states(monday)).toMatch(/^running: \w+ ready$/);
  });

  it('does not time out in a backfill while the backfill of its upstream is on its way', () => {
    const job = { ...afterWaits(aRunWait('orders', { timeoutMs: 1_000 })), startToCloseTimeoutMs: 2_000 };
    const driver = pipelines({ job });
    const [covered = '', uncovered = ''] = driver.backfill('report', [day(1), day(2)]);
    const [orders] = driver.backfill('orders', [day(1)]);
    driver.pass(5_000);
    driver.pass(1_990);
    expect(driver.job(uncovered).state).toBe('failed');
    driver.work(orders);
    driver.pass(1_000);
    expect(driver.states(covered)).toBe(GONE_ON);
  });
});

describe('the upstreams of a schedule', () => {
  it('must exist, and must not form a cycle', () => {
    const driver = pipelines();
    driver.define('mail', { job: afterWaits(aRunWait('report')) });
    const waitFor = (id: string, daysBefore = 0) =>
      driver.define('orders', { job: afterWaits(aRunWait(id, { daysBefore })) });
    expect(waitFor('nobody')).toMatchObject({ refusal: { code: 'upstreamUnknown', upstreamId: 'nobody' } });
    expect(waitFor('orders')).toMatchObject({ refusal: { code: 'upstreamCycle', scheduleIds: ['orders'] } });
    expect(waitFor('mail', 1)).toMatchObject({ refusal: { scheduleIds: ['orders', 'mail', 'report'] } });
    expect(waitFor('orders', 1)).toMatchObject({ change: 'updated' });
  });

  it('must be as the coordinator has judged them', () => {
    const driver = pipelines();
    const set = (scheduleId: string, job: ScheduleSpec['job'], judged: NonNullable<SetSchedule['judged']>) =>
      driver.command({ type: 'setSchedule', scheduleId, spec: aScheduleSpec({ job }), paused: false, judged });
    const judge = () => ({
      upstreams: [{ scheduleId: 'orders', revision: driver.record('orders').revision }],
      isUnfit: false,
    });
    const outdated = judge();
    driver.define('orders');
    const waiting = afterWaits(aRunWait('orders'));
    expect(set('mail', waiting, outdated)).toMatchObject({ refusal: { code: 'waitsChanged' } });
    expect(set('mail', waiting, judge())).toMatchObject({ change: 'created' });
    const unfit = { upstreams: [], isUnfit: true };
    expect(set('orders', afterWaits(), unfit)).toMatchObject({ refusal: { code: 'waitsChanged' } });
    expect(set('mail', afterWaits(), unfit)).toMatchObject({ change: 'updated' });
  });

  it('cannot be deleted until the schedule no longer waits for them', () => {
    const driver = pipelines();
    const remove = () => driver.command({ type: 'deleteSchedule', scheduleId: 'orders' });
    expect(remove()).toMatchObject({ refusal: { code: 'upstreamInUse', dependentIds: ['report'] } });
    driver.define('report');
    expect(remove()).toMatchObject({ change: 'deleted' });
  });
});
