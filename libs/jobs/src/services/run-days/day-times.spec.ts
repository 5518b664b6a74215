import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { checkpointOf, recordsOf } from '../../testing/checkpoint-replicas.spec-support.js';
import { inputsOf } from '../parameters/run-inputs.js';
import { afterWaits, aRunWait, day } from '../../features/run-waits/run-waits.spec-support.js';
import { firingOfCopy } from '../../features/schedules/copy-run.js';
import { DATE, Hours, HOURS, named } from './day-times.spec-support.js';

it('a step waits until all times of the day have succeeded, also those from before the step was defined', () => {
  const driver = new Hours();
  driver.finishHours([1]);
  driver.addReport();
  const report = driver.trigger('report', DATE);
  driver.finishHours([2], 'failed');
  const [third] = driver.startHours([3]);
  expect(driver.openHours()).toEqual(['2 unsuccessful', '3 unfinished']);
  driver.work(third);
  expect([driver.status(), driver.turnOf(report)]).toEqual(['unsuccessful', 'givenUp']);
  driver.finishHours([2]);
  expect(driver.machine.scheduleDay('ingest', DATE)).toEqual({ status: 'succeeded', openTimes: [] });
  expect(driver.resultOfWait(report)).toMatchObject({ outcome: 'succeeded' });
});

it('the times of a day stay as its first run has fixed them', () => {
  const driver = new Hours();
  driver.finishHours([1]);
  driver.finishHours([5], undefined, DATE, { dayTimes: named([5]) });
  expect([driver.status(), driver.openHours()]).toEqual(['missing', ['2 missing', '3 missing']]);
});

it.each([2, 7])('a failed rerun for hour %i opens that time until its retry succeeds', (hour) => {
  const driver = new Hours();
  driver.finishHours(HOURS);
  const [jobId = ''] = driver.startHours([hour]);
  driver.work(jobId, 'failed');
  driver.finishHours([3]);
  expect(driver.machine.scheduleDay('ingest', DATE)).toMatchObject({ status: 'unsuccessful', run: { jobId } });
  driver.retry(jobId);
  driver.work(jobId);
  expect(driver.status()).toBe('succeeded');
});

it('a rerun that is cancelled before it began leaves the success of its time', () => {
  const driver = new Hours();
  driver.finishHours([1]);
  for (const runId of driver.startHours([1, 2])) driver.cancel(runId);
  expect(driver.openHours()).toEqual(['2 unsuccessful', '3 missing']);
});

it('a trigger on a day with several times is marked, as its copy is, and does not count', () => {
  const driver = new Hours();
  driver.work(driver.trigger('ingest', DATE, { dayTimes: named(HOURS) }));
  expect(driver.openHours()).toHaveLength(3);
  driver.finishHours(HOURS);
  const runId = driver.trigger('ingest', DATE);
  expect(driver.status()).toBe('succeeded');
  driver.work(runId, 'failed');
  expect(driver.status()).toBe('succeeded');
  const run = driver.job(runId);
  expect(run.firing?.noTime).toBe(true);
  expect(firingOfCopy({ ...run.spec, inputs: inputsOf(run) ?? {} })?.noTime).toBe(true);
});

it('a trigger counts on a day with one time', () => {
  const driver = new Hours();
  driver.finishHours([1], 'failed', DATE, { dayTimes: named([1]) });
  driver.work(driver.trigger('ingest', DATE));
  expect(driver.machine.scheduleDay('ingest', DATE)).toEqual({ status: 'succeeded' });
});

it('after an edit from daily to hourly, a day keeps its success until one of its hours fails', () => {
  const driver = new Hours();
  driver.finishHours([1], undefined, DATE, { dayTimes: named([1]) });
  driver.addReport();
  expect(driver.status()).toBe('succeeded');
  driver.finishHours([2], 'failed');
  driver.finishHours([3]);
  expect(driver.openHours()).toEqual(['2 unsuccessful']);
});

describe('days from before feature level 14', () => {
  function upgraded(): Hours {
    const driver = new Hours(13);
    driver.finishHours([3]);
    driver.finishHours([3], 'failed', day(2));
    driver.command({ type: 'setFeatureLevel', level: 14 });
    return driver;
  }

  it('the earlier days of a daily schedule stay as they are', () => {
    const driver = upgraded();
    driver.finishHours([1], undefined, day(3), { dayTimes: named([1], day(3)) });
    expect([driver.status(), driver.status(day(2))]).toEqual(['succeeded', 'unsuccessful']);
  });

  it('the earlier days of an hourly schedule are unknown once a step waits for it, until all times run again', () => {
    const driver = upgraded();
    driver.addReport();
    expect([driver.status(), driver.status(day(2))]).toEqual(['unknown', 'unknown']);
    driver.finishHours([1]);
    expect([driver.status(), driver.openHours()]).toEqual(['unknown', ['2 unknown', '3 unknown']]);
    driver.finishHours([2, 3]);
    expect(driver.status()).toBe('succeeded');
  });

  it('the retry of an earlier run of an hourly schedule does not make its day succeed', () => {
    const driver = new Hours(13);
    const [jobId = ''] = driver.startHours([3]);
    driver.work(jobId, 'failed');
    driver.command({ type: 'setFeatureLevel', level: 14 });
    driver.finishHours([1], undefined, day(2));
    driver.retry(jobId);
    driver.work(jobId);
    expect(driver.status()).toBe('unknown');
  });
});

it('a day with too many times is unknown, also after the schedule has become hourly', () => {
  const driver = new Hours();
  driver.finishHours([1], undefined, DATE, { dayTimes: { runsSeveralTimes: true, days: [{ date: DATE }] } });
  expect(driver.machine.scheduleDay('ingest', DATE)).toEqual({ status: 'unknown' });
  driver.finishHours(HOURS, undefined, day(2));
  expect([driver.status(), driver.status(day(2))]).toEqual(['unknown', 'succeeded']);
});

it('an hourly run goes on as the first on its first day, and then waits for all of its own yesterday', () => {
  const driver = new Hours();
  driver.define('ingest', { job: afterWaits(aRunWait('ingest', { daysBefore: 1 })) });
  const [today = ''] = driver.startHours([1, 2, 3]).slice(-1);
  const [tomorrow = ''] = driver.startHours([1], day(2));
  expect(driver.resultOfWait(today)).toMatchObject({ outcome: 'first' });
  driver.work(today);
  expect(driver.turnOf(tomorrow)).toBe('givenUp');
});

it('an hour is not skipped for an earlier hour of its day that is unfinished only for having waited', () => {
  const driver = new Hours();
  driver.define('daily');
  driver.define('ingest', { overlap: 'skip', job: afterWaits(aRunWait('daily')) });
  driver.cancel(driver.trigger('ingest', DATE, { dayTimes: named(HOURS) }));
  const first = driver.fire('ingest', DATE);
  driver.work(driver.trigger('daily', DATE));
  expect(driver.resultOfWait(first)).toMatchObject({ outcome: 'succeeded' });
  expect(driver.fire('ingest', DATE)).not.toBe('overlap');
});

it('the timeout of a backfilled run starts again while any time of the awaited day is being backfilled', () => {
  const driver = new Hours();
  driver.addReport(aRunWait('ingest', { timeoutMs: 1_000 }));
  driver.finishHours([1]);
  driver.fire('ingest', DATE);
  driver.startHours([2]);
  const [report = ''] = driver.backfill('report', [DATE]);
  driver.pass(2_000);
  driver.settle();
  expect(driver.job(report).state).toBe('running');
});

it('a checkpoint keeps the open times of a day, and the mark of a trigger', () => {
  const driver = new Hours();
  driver.finishHours([1]);
  driver.finishHours([2], 'failed');
  const runId = driver.trigger('ingest', DATE);
  const { machine } = driver;
  const records = recordsOf(checkpointOf(machine.records()));
  const restored = restoreJobsStateMachine({}, machine.appliedSlot, records, machine.stateHash());
  expect(restored.scheduleDay('ingest', DATE)).toEqual(driver.machine.scheduleDay('ingest', DATE));
  expect(restored.scheduleDay('ingest', DATE).openTimes).toHaveLength(2);
  expect(restored.job(runId)?.firing?.noTime).toBe(true);
});
