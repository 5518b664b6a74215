import type { TriggerSchedule } from '../../model/commands/commands.js';
import type { JobId } from '../../model/records/jobs/job.js';
import type { Alert } from '../../model/records/cluster/notification.js';
import { ON_REQUEST_TIMING, successOwedAfterMs } from '../../model/records/schedules/schedule.js';
import type { ScheduleRecord, ScheduleSpec } from '../../model/records/schedules/schedule.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { checkpointOf, recordsOf } from '../../testing/checkpoint-replicas.spec-support.js';
import { anEnd, aScheduleSpec, aWorker, Driver } from '../../testing/machine.spec-support.js';
import { inputsOf, withInputs } from '../parameters/run-inputs.js';
import { featureLabels } from '../placement/worker-features.js';
import { GIVEN_UP_AFTER_MS, MAX_LISTED_RUNS } from './failed-runs.js';

const HOUR_MS = 3_600_000;
const TODAY = '2026-12-20';
const REGION = { name: 'region', type: 'string', default: 'eu' } as const;
let driver: Driver;

const schedule = () => driver.machine.schedule('s') as ScheduleRecord;
const messages = () => driver.machine.notifications.outbox();
const phases = () => messages().map(({ phase }) => phase);
const failedRuns = () => driver.machine.notifications.incidents()[0]?.facts.failedRuns;
const newestJobId = () => schedule().ledger.at(-1)?.jobId as JobId;
const fail = (jobId: JobId) => end(jobId, 'failed');
const succeed = (jobId: JobId) => end(jobId, 'succeeded');

function begin(alert: Alert, { level, ...changes }: Partial<ScheduleSpec> & { level?: number } = {}): void {
  driver = new Driver();
  driver.raiseLevel(level);
  driver.open(aWorker('w1', { labels: featureLabels(['params']) }));
  const spec = aScheduleSpec({ lateMs: HOUR_MS, params: [REGION], ...changes });
  driver.command({ type: 'setSchedule', scheduleId: 's', spec, paused: false });
  const notification = { to: ['mailto:a'], on: [alert], queue: '', schedule: '', labels: {} };
  driver.command({ type: 'setNotification', name: 'ops', notification, keepsKey: true });
}

function end(jobId: JobId, outcome: 'succeeded' | 'failed'): JobId {
  driver.finish('w1', driver.assign(jobId, 'w1'), anEnd(outcome));
  return jobId;
}

function byTimer(date = TODAY): JobId {
  driver.nowMs += 60_000;
  const { revision, decidedThroughMs: afterMs } = schedule();
  const due = { scheduleId: 's', revision, afterMs, nominalMs: [driver.nowMs], more: false, dates: [date] };
  driver.command({ type: 'fireSchedules', due: [due] });
  return newestJobId();
}

function byBackfill(date: string, timeMs: number): JobId {
  const times = { nominalMs: [timeMs], dates: [date] };
  const { revision } = schedule();
  driver.command({ type: 'backfillSchedule', scheduleId: 's', revision, overlap: 'allowAll', ...times });
  return newestJobId();
}

function byTrigger(changes: Partial<TriggerSchedule> = {}): JobId {
  driver.command({ type: 'triggerSchedule', scheduleId: 's', today: TODAY, ...changes });
  return newestJobId();
}

function byCopy(jobId: JobId): JobId {
  const run = driver.job(jobId);
  driver.command({ type: 'cancelJob', jobId, reason: '' });
  const specs = [withInputs(run.spec, inputsOf(run))];
  const { jobIds } = driver.command({ type: 'submitJobs', specs, idempotencyKey: '', isRun: true }) as {
    jobIds: readonly JobId[];
  };
  return jobIds[0] as JobId;
}

function byRetry(jobId: JobId): JobId {
  driver.retry(jobId);
  return jobId;
}

function review(afterMs: number, lateMs: readonly number[] = []): void {
  driver.nowMs += afterMs;
  const late = lateMs.map((nominalMs) => ({ scheduleId: 's', revision: schedule().revision, nominalMs }));
  driver.command({ type: 'reviewIncidents', late, membersAway: [], membersBack: [], membersRemoved: [] });
}

afterEach(() => {
  const { machine } = driver;
  const records = recordsOf(checkpointOf(machine.records()));
  const restored = restoreJobsStateMachine({}, machine.appliedSlot, records, machine.stateHash());
  expect(restored.notifications.incidents()).toEqual(machine.notifications.incidents());
});

const OTHER_RUNS: readonly (readonly [string, () => JobId])[] = [
  ['a backfill of another day', () => byBackfill('2026-12-01', 1_000)],
  ['a backfill of another hour', () => byBackfill(TODAY, 1_000)],
  ['a trigger for another day', () => byTrigger({ date: '2026-12-01' })],
  ['a copy of such a trigger', () => byCopy(byTrigger({ date: '2026-12-01' }))],
  ['a trigger with other parameters', () => byTrigger({ params: { region: 'test' } })],
];

describe('the alert about a failed run', () => {
  beforeEach(() => begin('failed'));

  it.each(OTHER_RUNS)('stays open after the success of %s', (_, start) => {
    fail(byTimer());
    succeed(start());
    review(2 * HOUR_MS);
    expect(phases()).toEqual(['began']);
  });

  it.each<[string, (jobId: JobId) => JobId]>([
    ['its retry', byRetry],
    ['a backfill of its time', (jobId) => byBackfill('2026-12-19', driver.job(jobId).firing?.nominalMs ?? 0)],
    ['a trigger for its day', () => byTrigger({ date: '2026-12-19', params: { region: 'eu' } })],
  ])('ends with the success of %s, and leaves nothing undone', (_, start) => {
    succeed(start(fail(byTimer('2026-12-19'))));
    expect(phases()).toEqual(['began', 'over']);
    expect(messages()[1]?.incident.facts).toMatchObject({
      run: { date: '2026-12-19', params: [{ name: 'region', value: 'eu' }] },
      failedRuns: { open: [], passed: [] },
    });
  });

  it('ends with the success of the next regular run, and names the day that is left undone', () => {
    fail(byTimer('2026-12-19'));
    succeed(byTimer());
    expect(messages()[1]).toMatchObject({
      phase: 'over',
      incident: { facts: { run: { date: TODAY }, failedRuns: { passed: [{ date: '2026-12-19' }] } } },
    });
  });

  it('stays open after the retry of a later day, and its next summary says what is left', () => {
    const monday = fail(byTimer('2026-12-14'));
    const tuesday = fail(byTimer('2026-12-15'));
    review(HOUR_MS);
    succeed(byRetry(tuesday));
    review(HOUR_MS);
    expect(phases()).toEqual(['began', 'continues', 'continues']);
    expect(messages()[2]?.incident.facts).toEqual({
      failedRuns: { open: [expect.objectContaining({ jobId: monday })], passed: [], unlisted: 0 },
    });
    succeed(byRetry(monday));
    expect(phases().at(-1)).toBe('over');
  });

  it.each(OTHER_RUNS)('outlasts regular successes for a week if the run was %s', (_, start) => {
    fail(start());
    succeed(byTimer('2026-12-21'));
    expect(phases()).toEqual(['began']);
    driver.nowMs += GIVEN_UP_AFTER_MS;
    succeed(byTimer('2026-12-28'));
    expect(phases()).toEqual(['began', 'over']);
  });

  it('of a schedule without regular runs ends with any success after a week', () => {
    begin('failed', { timing: ON_REQUEST_TIMING });
    fail(byTrigger({ date: '2026-12-01' }));
    succeed(byTrigger({ date: '2026-12-02' }));
    expect(phases()).toEqual(['began']);
    driver.nowMs += GIVEN_UP_AFTER_MS;
    succeed(byTrigger({ date: '2026-12-03' }));
    expect(phases()).toEqual(['began', 'over']);
  });

  it('lists a bounded number of runs, and drops regular runs before a failed backfill', () => {
    const backfilled = fail(byBackfill('2026-12-01', 1_000));
    for (let run = 0; run < MAX_LISTED_RUNS + 4; run += 1) fail(byTimer());
    expect([failedRuns()?.open.length, failedRuns()?.unlisted]).toEqual([MAX_LISTED_RUNS, 5]);
    succeed(byTimer());
    expect(failedRuns()?.open).toMatchObject([{ jobId: backfilled }]);
  });

  it('copies only the start of large parameters, but tells them apart by all of their text', () => {
    const params = Array.from({ length: 64 }, (_, index) => ({
      ...REGION,
      name: `p${index}`,
      default: 'x'.repeat(999),
    }));
    begin('failed', { params });
    fail(byTrigger({ params: { p63: `${'y'.repeat(999)}1` } }));
    succeed(byTrigger({ params: { p63: `${'y'.repeat(999)}2` } }));
    expect(phases()).toEqual(['began']);
    expect(messages()[0]?.incident.facts.run?.moreParams).toBe(60);
    expect(JSON.stringify(messages()).length).toBeLessThan(2_000);
  });

  it('ends with any success below feature level 13', () => {
    begin('failed', { level: 12 });
    fail(byTimer());
    succeed(byBackfill('2026-12-01', 1_000));
    expect(phases()).toEqual(['began', 'over']);
    expect(Object.keys(messages()[1]?.incident.facts ?? {})).toEqual(['job']);
  });

  it('that began below feature level 13 waits for its own day once the level has risen', () => {
    begin('failed', { level: 12 });
    fail(byTimer('2026-12-19'));
    driver.raiseLevel();
    succeed(byBackfill('2026-12-01', 1_000));
    expect(phases()).toEqual(['began']);
    succeed(byTrigger({ date: '2026-12-19' }));
    expect(phases()).toEqual(['began', 'over']);
  });
});

describe('the alert about a late schedule', () => {
  let dueMs: number;
  beforeEach(() => {
    begin('late');
    dueMs = driver.nowMs + HOUR_MS;
  });

  it.each(OTHER_RUNS)('is neither prevented nor ended by the success of %s', (_, start) => {
    driver.nowMs = dueMs + 1;
    succeed(start());
    review(HOUR_MS, [dueMs]);
    succeed(start());
    expect(phases()).toEqual(['began']);
    expect(successOwedAfterMs(schedule())).toBeLessThan(dueMs);
  });

  it.each<[string, () => JobId]>([
    ['a regular run', () => byTimer()],
    ['a trigger for today', () => byTrigger({ date: TODAY })],
    ['a backfill of the time that was missed', () => byBackfill(TODAY, dueMs)],
  ])('ends with the success of %s', (_, start) => {
    review(2 * HOUR_MS, [dueMs]);
    succeed(start());
    expect(phases()).toEqual(['began', 'over']);
  });
});

describe('a day with several times', () => {
  const dayTimes = (date: string) => ({ runsSeveralTimes: true, days: [{ date, nominalMs: [1_000, 2_000] }] });

  it.each([TODAY, '2026-12-19'])('a trigger for %s settles no failed time, but a run for that time does', (date) => {
    begin('failed');
    const jobId = fail(byTimer(date));
    const { nominalMs = 0 } = driver.job(jobId).firing ?? {};
    driver.nowMs += 1;
    succeed(byTrigger({ date, dayTimes: dayTimes(date) }));
    expect(failedRuns()?.open).toMatchObject([{ jobId }]);
    succeed(byBackfill(date, nominalMs));
    expect(failedRuns()?.open ?? []).toEqual([]);
  });

  it('a failed trigger is made up for by another trigger, and not by one of the times', () => {
    const date = '2026-12-19';
    begin('failed');
    const jobId = fail(byTrigger({ date, dayTimes: dayTimes(date) }));
    succeed(byBackfill(date, 1_000));
    expect(failedRuns()?.open).toMatchObject([{ jobId }]);
    driver.nowMs += 1;
    succeed(byTrigger({ date }));
    expect(failedRuns()?.open ?? []).toEqual([]);
  });
});
