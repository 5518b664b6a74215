import type { Command } from '../../model/commands/commands.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import type { QueueSettings } from '../../model/records/queues/queue.js';
import { successOwedAfterMs } from '../../model/records/schedules/schedule.js';
import type { ScheduleRecord, ScheduleSpec } from '../../model/records/schedules/schedule.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { anEnd, aScheduleSpec, aSpec, aWorker, Driver, refused, START_MS } from '../../testing/machine.spec-support.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';

const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;
const WRONG_MS = START_MS + YEAR_MS;
const ONE_AN_HOUR = { tokens: 1, perMs: HOUR_MS, burst: 1 };
const CALLER = { address: '', tokenId: '', trusted: true };

/** A cluster whose time is a year ahead. */
class WrongTime extends Driver {
  constructor() {
    super({ maxJobsPerSlice: 2 });
    this.raiseLevel();
    this.nowMs = WRONG_MS;
    this.open(aWorker('w1', { capacity: 100 }));
  }

  reset() {
    this.nowMs = START_MS;
    return this.command({ type: 'resetTime' });
  }

  setQueue(settings: Partial<QueueSettings>): void {
    this.command({
      type: 'setQueue',
      queue: 'default',
      settings: { ...NO_QUEUE_SETTINGS, ...settings },
      ifRevision: undefined,
    });
  }

  setSchedule(spec: Partial<ScheduleSpec> = {}): void {
    this.command({ type: 'setSchedule', scheduleId: 'tick', spec: aScheduleSpec(spec), paused: false });
  }

  get tick(): ScheduleRecord {
    return this.machine.schedule('tick') as ScheduleRecord;
  }

  /** Fires the schedule a second from now, and returns the id of the run. */
  fire(): string {
    this.nowMs += 1_000;
    const { revision, decidedThroughMs: afterMs } = this.tick;
    const due = [{ scheduleId: 'tick', revision, afterMs, nominalMs: [this.nowMs], more: false }];
    expect(this.command({ type: 'fireSchedules', due })).toEqual({ type: 'schedulesFired', refusals: [undefined] });
    return this.tick.ledger.at(-1)?.jobId ?? '';
  }

  /** Fails unless a replica that loads a checkpoint now has the same state. */
  expectRestorable(): void {
    const { machine, options } = this;
    restoreJobsStateMachine(options, machine.appliedSlot, machine.records(), machine.stateHash()).checkInvariants();
  }
}

describe('resetting the time', () => {
  it('is refused below feature level 14', () => {
    const driver = new Driver();
    driver.raiseLevel(13);
    expect(driver.command({ type: 'resetTime' })).toEqual(
      refused({ code: 'featureLevelTooLow', needed: 14, level: 13 }),
    );
  });

  it('sets the time back, so that a job for tomorrow waits again', () => {
    const driver = new WrongTime();
    driver.reset();
    expect(driver.machine.timeMs).toBe(START_MS);
    expect(driver.job(driver.submitOne({ runAtMs: START_MS + 24 * HOUR_MS })).state).toBe('waiting');
  });

  it('ignores a step back that the clocks of two leaders can cause', () => {
    const driver = new WrongTime();
    driver.nowMs -= 500;
    driver.command({ type: 'resetTime' });
    expect(driver.machine.timeMs).toBe(WRONG_MS);
  });

  it('lets a filter by time find the jobs that follow those of the wrong time', () => {
    const driver = new WrongTime();
    driver.submit(aSpec(), aSpec(), aSpec());
    driver.reset();
    const jobId = driver.submitOne();
    const found = driver.machine.listJobs({ states: [], queue: '', untilMs: START_MS + 1 }, undefined, 10);
    expect(found.map((job) => job.jobId)).toEqual([jobId]);
  });

  it('is applied once, although the command is in the log twice', () => {
    const driver = new WrongTime();
    const reset = driver.envelope({ type: 'resetTime' }, { stampMs: START_MS });
    const later = driver.envelope(
      { type: 'advanceTime' },
      { stampMs: START_MS + 5, origin: { ...reset.origin, nodeId: 'c2' } },
    );
    driver.apply(reset, later, reset);
    expect(driver.machine.timeMs).toBe(START_MS + 5);
  });

  it('rewrites no job, and fencing tokens keep rising', () => {
    const driver = new WrongTime();
    const delayed = driver.submitOne({ delayMs: 1_000 });
    const running = driver.assign(driver.submitOne(), 'w1');
    const before = [driver.job(delayed), driver.job(running.jobId)];
    driver.reset();
    expect([driver.job(delayed), driver.job(running.jobId)]).toEqual(before);
    expect(driver.assign(driver.submitOne(), 'w1').fencingToken.counter).toBeGreaterThan(running.fencingToken.counter);
    driver.finish('w1', running);
    expect(driver.job(running.jobId).state).toBe('succeeded');
    driver.command({
      type: 'changeJob',
      jobId: delayed,
      delayMs: 0,
      ifRevision: undefined,
      priority: undefined,
      queue: undefined,
    });
    expect(driver.job(delayed).state).toBe('ready');
  });

  it('lets a schedule fire again, and owe a success from now on', () => {
    const driver = new WrongTime();
    driver.setSchedule();
    driver.finish('w1', driver.assign(driver.fire(), 'w1'));
    expect(driver.reset()).toEqual({ type: 'timeReset', schedules: 1 });
    expect(successOwedAfterMs(driver.tick)).toBe(START_MS);
    expect(driver.job(driver.fire()).firing?.nominalMs).toBe(START_MS + 1_000);
    driver.expectRestorable();
  });

  it('refuses the scheduled times that the leader computed before the reset', () => {
    const driver = new WrongTime();
    driver.setSchedule();
    const { revision } = driver.tick;
    driver.reset();
    const due = [{ scheduleId: 'tick', revision, afterMs: WRONG_MS, nominalMs: [WRONG_MS + 1], more: false }];
    expect(driver.command({ type: 'fireSchedules', due })).toMatchObject({ refusals: ['scheduleChanged'] });
  });

  it('starts a run that was created at the wrong time as soon as its turn comes', () => {
    const driver = new WrongTime();
    driver.setSchedule({ overlap: 'bufferAll' });
    const first = driver.assign(driver.fire(), 'w1');
    const second = driver.fire();
    driver.reset();
    driver.finish('w1', first);
    expect(driver.job(second).state).toBe('ready');
  });

  it('fills the bucket of a queue that used its rate at the wrong time, but only once', () => {
    const driver = new WrongTime();
    driver.setQueue({ rate: ONE_AN_HOUR });
    driver.complete('w1');
    driver.reset();
    driver.complete('w1');
    driver.reset();
    expect(driver.machine.queue('default')).toMatchObject({ tokens: 0, nextTokenMs: START_MS + HOUR_MS });
  });

  it('fills the buckets of keys in slices, which a checkpoint can interrupt', () => {
    const driver = new WrongTime();
    driver.setQueue({ ratePerKey: ONE_AN_HOUR });
    const keys = Array.from({ length: 12 }, (_, index) => `key-${index}`);
    for (const limitKey of keys) driver.complete('w1', { limitKey });
    const waiting = keys.map((limitKey) => driver.submitOne({ limitKey }));
    driver.reset();
    let slices = 0;
    for (; (driver.machine.nextDueMs ?? Infinity) <= START_MS; slices += 1) {
      driver.expectRestorable();
      driver.command({ type: 'advanceTime' });
    }
    expect(slices).toBeGreaterThan(2);
    for (const jobId of waiting) driver.assign(jobId, 'w1');
  });

  it('lets a key take a token that it has left before the sweep has reached it', () => {
    const driver = new WrongTime();
    driver.setQueue({ ratePerKey: { ...ONE_AN_HOUR, burst: 2 } });
    driver.complete('w1', { limitKey: 'a' });
    driver.reset();
    expect(driver.job(driver.complete('w1', { limitKey: 'a' })).state).toBe('succeeded');
  });

  it('creates the rest of a large submission', () => {
    const driver = new WrongTime();
    for (let slice = 0; slice < 3; slice += 1) driver.command({ type: 'stageJobs', stagingId: 's', specs: [aSpec()] });
    driver.command({
      type: 'submitJobs',
      specs: [aSpec()],
      idempotencyKey: '',
      staged: { stagingId: 's', jobCount: 3, specsHashA: 0, specsHashB: 0 },
    });
    expect(driver.machine.counts().ready).toBeLessThan(4);
    driver.reset();
    while ((driver.machine.nextDueMs ?? Infinity) <= START_MS) driver.command({ type: 'advanceTime' });
    expect(driver.machine.counts().ready).toBe(4);
  });

  it('still knows an idempotency key from the wrong time', () => {
    const driver = new WrongTime();
    const submission: Command = { type: 'submitJobs', specs: [aSpec()], idempotencyKey: 'order-1' };
    driver.command(submission);
    driver.reset();
    expect(driver.command(submission)).toMatchObject({ replayed: true });
  });

  it('sends waiting messages now, and lets the next success end an alert', () => {
    const driver = new WrongTime();
    const notification = {
      to: ['mailto:ops@example.com'],
      on: ['failed'],
      queue: '',
      schedule: '',
      labels: {},
    } as const;
    driver.command({ type: 'setNotification', name: 'ops', notification, keepsKey: false });
    driver.setSchedule();
    driver.finish('w1', driver.assign(driver.fire(), 'w1'), anEnd('failed'));
    driver.reset();
    expect(driver.machine.notifications.outbox()).toMatchObject([{ nextTryMs: START_MS }]);
    driver.finish('w1', driver.assign(driver.fire(), 'w1'));
    expect(driver.machine.notifications.incidents()).toMatchObject([{ isOver: true }]);
  });

  it('is audited, and later submissions get an audit record of their own', () => {
    const driver = new WrongTime();
    const submission: Command = { type: 'submitJobs', specs: [aSpec()], idempotencyKey: '' };
    driver.apply(driver.envelope(submission, { caller: CALLER }));
    driver.nowMs = START_MS;
    driver.apply(driver.envelope({ type: 'resetTime' }, { caller: CALLER }));
    driver.apply(driver.envelope(submission, { caller: CALLER }));
    expect(driver.machine.access.audit(() => true, 10)).toMatchObject([
      { action: 'submitted', atMs: START_MS, count: 1 },
      { target: 'time', action: 'reset', atMs: START_MS },
      { action: 'submitted', atMs: WRONG_MS, count: 1 },
    ]);
  });

  it('works on a restored cluster, which can then be released at the right time', () => {
    const driver = new WrongTime();
    driver.setSchedule();
    driver.machine.beginNewGroup(1_000, WRONG_MS);
    driver.reset();
    expect(driver.command({ type: 'release', decidedAtMs: START_MS })).toMatchObject({ type: 'released' });
    expect(driver.machine.timeMs).toBe(START_MS);
    expect(driver.job(driver.fire()).state).toBe('ready');
  });
});

it('broadcasts that look for a worker every second go on looking after a reset', () => {
  const driver = new WrongTime();
  const waiting = { broadcast: true, waitForWorker: true, workerLabels: { zone: 'b' } } as const;
  const broadcasts = Array.from({ length: 5 }, () => driver.submitOne(waiting));
  driver.reset();
  driver.open(aWorker('w2', { labels: { zone: 'b', [CHILD_JOBS_LABEL]: '' } }));
  while ((driver.machine.nextDueMs ?? Infinity) < START_MS + HOUR_MS) {
    driver.nowMs += 100;
    driver.command({ type: 'advanceTime' });
  }
  expect(broadcasts.map((jobId) => driver.job(jobId).parts?.items)).toEqual(broadcasts.map(() => ['w2']));
});
