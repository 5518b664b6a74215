import { checkpointOf, recordsOf } from '../../testing/checkpoint-replicas.spec-support.js';
import { ALERT_NAMES_LEVEL } from '../../model/records/feature-levels.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { anEnd, aScheduleSpec, aWorker, Driver, refused } from '../../testing/machine.spec-support.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import type { ReviewIncidents } from '../../model/commands/notification-commands.js';
import { MAX_OUTBOX_MESSAGES, MAX_TRIES } from './outbox.js';
import type { NotificationSpec } from '../../model/records/cluster/notification.js';

const MINUTE_MS = 60_000;
const SPEC: NotificationSpec = {
  to: ['mailto:a'],
  on: ['failed', 'late', 'workerLost', 'cluster'],
  queue: '',
  schedule: '',
  labels: {},
};
let driver: Driver;

const outbox = () => driver.machine.notifications.outbox();
const sentMessages = () =>
  outbox().map(({ phase, incident: { subject, count } }) => `${subject.trouble} ${phase} ${count}`);
const set = (changes: Partial<NotificationSpec> = {}, name = 'ops') =>
  driver.command({ type: 'setNotification', name, notification: { ...SPEC, ...changes }, keepsKey: true });

function review(afterMinutes: number, news: Partial<ReviewIncidents> = {}): void {
  driver.nowMs += afterMinutes * MINUTE_MS;
  driver.command({ type: 'reviewIncidents', late: [], membersAway: [], membersBack: [], membersRemoved: [], ...news });
}

function fire(outcome: 'succeeded' | 'failed'): string {
  const { jobId } = driver.command({ type: 'triggerSchedule', scheduleId: 's' }) as { jobId: string };
  driver.finish('w1', driver.assign(jobId, 'w1'), anEnd(outcome));
  return jobId;
}

function fail(spec: Partial<JobSpec> = {}): string {
  const jobId = driver.submitOne(spec);
  driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
  return jobId;
}

beforeEach(() => {
  driver = new Driver();
  driver.raiseLevel();
  driver.open(aWorker('w1'));
  driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec({ lateMs: MINUTE_MS }), paused: false });
  set();
});

// After each test, check that the state restores identically from checkpoint records read in a different order.
afterEach(() => {
  const { machine } = driver;
  const restored = restoreJobsStateMachine(
    {},
    machine.appliedSlot,
    recordsOf(checkpointOf(machine.records())).reverse(),
    machine.stateHash(),
  );
  expect(restored.notifications.outbox()).toEqual(outbox());
  expect(restored.notifications.incidents()).toEqual(machine.notifications.incidents());
});

describe('an expected error', () => {
  const EXPECTED = anEnd('failed', { expectedError: true });
  const redrive = () => driver.command({ type: 'redriveQueue', queue: 'default', limit: 10 });

  it('opens no incident, so the next real failure of the queue does', () => {
    driver.finish('w1', driver.assign(driver.submitOne(), 'w1'), EXPECTED);
    expect(sentMessages()).toEqual([]);
    const jobId = fail();
    expect(sentMessages()).toEqual(['failed began 1']);
    expect(outbox()[0]?.incident.facts.job?.jobId).toBe(jobId);
  });

  it('neither counts in an open incident nor ends it, and is no success of its schedule', () => {
    fire('failed');
    const { jobId } = driver.command({ type: 'triggerSchedule', scheduleId: 's' }) as { jobId: string };
    driver.finish('w1', driver.assign(jobId, 'w1'), EXPECTED);
    review(61);
    expect(sentMessages()).toEqual(['failed began 1']);
    const results = driver.machine.schedule('s')?.results;
    expect(results?.lastResult).toMatchObject({ jobId, state: 'failed', expectedError: true });
    expect(results?.lastSuccessMs).toBeUndefined();
  });

  it('makes no dead letter, even of a job that stays in the state because it was retried', () => {
    const jobId = fail();
    expect(driver.machine.queue('default')?.deadLetters).toBe(1);
    expect(redrive()).toMatchObject({ redriven: 1 });
    driver.finish('w1', driver.assign(jobId, 'w1'), EXPECTED);
    expect(driver.machine.job(jobId)?.state).toBe('failed');
    expect(driver.machine.queue('default')?.deadLetters).toBe(0);
    expect(redrive()).toMatchObject({ redriven: 0 });
  });
});

describe("an alert's names", () => {
  const NAMED = {
    task: { kind: 'handler', handler: 'bullmq:mail', payload: '' },
    labels: { name: 'welcome' },
    limitKey: 'acme',
  } as const;
  const failedJob = () => outbox()[0]?.incident.facts.job;

  function failNamed(spec: Partial<JobSpec> = NAMED): string {
    driver.open(aWorker('w2', { handlers: ['bullmq:mail'] }));
    const jobId = driver.submitOne(spec);
    driver.finish('w2', driver.assign(jobId, 'w2'), anEnd('failed'));
    return jobId;
  }

  it('are the handler, the name, the limit key and the description, of which a deletion leaves only the handler', () => {
    const jobId = failNamed({ ...NAMED, description: 'Greets acme' });
    expect(failedJob()).toMatchObject({ handler: 'bullmq:mail', name: 'welcome', limitKey: 'acme' });
    expect(failedJob()?.description).toBe('Greets acme');
    const facts = { revision: driver.job(jobId).revision, queues: [], childCount: 0, ancestorIds: [], related: [] };
    expect(driver.command({ type: 'deleteJob', jobId, scheduleId: '', ...facts })).toMatchObject({
      type: 'jobDeleted',
    });
    expect(failedJob()?.handler).toBe('bullmq:mail');
    expect(JSON.stringify([outbox(), driver.machine.notifications.incidents()])).not.toMatch(/welcome|acme/);
  });

  it('are not recorded below their feature level', () => {
    driver = new Driver();
    driver.command({ type: 'setFeatureLevel', level: ALERT_NAMES_LEVEL - 1 });
    set();
    const jobId = failNamed();
    expect(failedJob()?.jobId).toBe(jobId);
    expect(JSON.stringify(failedJob())).not.toMatch(/bullmq|welcome|acme/);
  });
});

describe('an incident', () => {
  it('is one message when it begins, a summary at most hourly, and one when it is over', () => {
    const jobId = fire('failed');
    fire('failed');
    review(59);
    expect(sentMessages()).toEqual(['failed began 1']);
    expect(outbox()[0]?.incident.facts.job).toMatchObject({
      jobId,
      exitCode: 1,
      host: 'w1.example',
      stdoutTail: 'b2s=',
    });
    review(1);
    review(120);
    const last = fire('succeeded');
    expect(sentMessages()).toEqual(['failed began 1', 'failed continues 2', 'failed over 2']);
    expect(new Set(outbox().map(({ incident }) => incident.order)).size).toBe(1);
    expect(driver.machine.schedule('s')?.results).toMatchObject({
      lastResult: { jobId: last },
      lastSuccessMs: driver.nowMs,
    });
    review(60);
    expect(driver.machine.notifications.incidents()).toEqual([]);
  });

  it('that flaps stays open until its subject has been healthy for an hour', () => {
    for (let round = 0; round < 5; round += 1) {
      fire('failed');
      fire('succeeded');
      review(11);
    }
    expect(sentMessages()).toEqual(['failed began 1', 'failed over 1', 'failed began 1']);
    review(49);
    expect(sentMessages().at(-1)).toBe('failed over 4');
  });

  it('begins only when a job has failed for good', () => {
    const retry = {
      maxAttempts: 2,
      backoff: 'fixed',
      initialMs: 0,
      maxMs: 0,
      jitterPercent: 0,
      notRetriedExitCodes: [],
      notRetriedErrors: [],
    } as const;
    const jobId = fail({ retry });
    driver.command({ type: 'cancelJob', jobId: driver.submitOne(), reason: '' });
    expect(sentMessages()).toEqual([]);
    driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
    expect(sentMessages()).toEqual(['failed began 1']);
  });

  it('is for the notifications that choose its job, and ends with the success of such a job, or after a quiet day', () => {
    set({ on: ['cluster'] });
    set({ queue: 'mail' }, 'queue');
    set({ labels: { team: 'red' } }, 'label');
    set({ schedule: 's' }, 'schedule');
    fail();
    fail({ queue: 'mail', labels: { team: 'red' } });
    driver.complete('w1', { queue: 'mail' });
    review(10);
    review(24 * 60);
    const ends = outbox().map(
      ({ phase, incident }) => `${incident.notification} ${phase === 'over' ? incident.ends?.ending : phase}`,
    );
    expect(ends).toEqual(['queue began', 'label began', 'queue recovered', 'label quiet']);
  });

  it('of a late schedule is reported once, however many leaders see it, and not after its success', () => {
    const late = [
      { scheduleId: 's', revision: driver.machine.schedule('s')?.revision ?? 0, nominalMs: driver.nowMs + 1 },
    ];
    review(2, { late });
    review(90, { late });
    fire('succeeded');
    review(0, { late });
    expect(sentMessages()).toEqual(['late began 1', 'late over 1']);
  });

  it('ends with its schedule', () => {
    fire('failed');
    driver.command({ type: 'deleteSchedule', scheduleId: 's' });
    expect(outbox().at(-1)).toMatchObject({ phase: 'over', incident: { ends: { ending: 'changed' } } });
  });

  it('is one for all lost workers, until the last is back; a worker that leaves in order causes none', () => {
    const ids = Array.from({ length: 60 }, (_, at) => `rack-${at}`);
    for (const workerId of ['polite', ...ids]) {
      driver.open(aWorker(workerId));
      driver.command({ type: 'closeWorker', workerId, incarnation: 1, cause: workerId === 'polite' ? 'left' : 'lost' });
    }
    for (const workerId of ['polite', ...ids.slice(0, -1)]) driver.open(aWorker(workerId));
    expect(sentMessages()).toEqual(['workerLost began 1']);
    driver.open(aWorker('rack-59'));
    expect(sentMessages()).toEqual(['workerLost began 1', 'workerLost over 60']);
  });
});

describe('a message', () => {
  const report = (error: string, isRefused = false) =>
    driver.command({ type: 'reportMessage', order: outbox()[0]?.order ?? 0, error, isRefused });

  it('waits longer after each failure, becomes a dead letter, can be sent again, and goes when it has arrived', () => {
    fail();
    const waits = Array.from({ length: MAX_TRIES }, () => {
      report('down');
      return (outbox()[0]?.nextTryMs ?? NaN) - driver.nowMs;
    });
    expect([...waits.slice(0, 3), ...waits.slice(-2)]).toEqual([1_000, 2_000, 4_000, 15 * MINUTE_MS, NaN]);
    expect(driver.command({ type: 'redriveNotification', name: 'ops' })).toMatchObject({ redriven: 1 });
    expect(outbox()).toMatchObject([{ nextTryMs: driver.nowMs }]);
    report('');
    expect(outbox()).toEqual([]);
  });

  it.each([
    [90_000, 90_000],
    [60 * MINUTE_MS, 60 * MINUTE_MS],
    [200, 1_000],
  ])('whose receiver asks for a wait of %i ms is tried again after %i ms', (retryAfterMs, waitMs) => {
    fail();
    const order = outbox()[0]?.order ?? 0;
    driver.command({ type: 'reportMessage', order, error: 'busy', isRefused: false, retryAfterMs });
    expect(outbox()).toMatchObject([{ failedTries: 1, nextTryMs: driver.nowMs + waitMs }]);
  });

  it('that is dead goes when the end of its incident has arrived', () => {
    fire('failed');
    report('too large', true);
    fire('succeeded');
    driver.command({ type: 'reportMessage', order: outbox()[1]?.order ?? 0, error: '', isRefused: false });
    expect(outbox()).toEqual([]);
  });

  it('is redirected to a corrected address, and deleted with its notification', () => {
    fail();
    report('no such user', true);
    set({ to: ['mailto:b'] });
    expect(outbox()).toMatchObject([{ to: 'mailto:b', nextTryMs: driver.nowMs }]);
    driver.command({ type: 'deleteNotification', name: 'ops' });
    expect([...outbox(), ...driver.machine.notifications.incidents()]).toEqual([]);
  });

  it('makes room for a newer one when the outbox is full, which is counted', () => {
    set({ to: Array.from({ length: 10 }, (_, at) => `mailto:${at}`) });
    review(0, { membersAway: Array.from({ length: MAX_OUTBOX_MESSAGES / 10 + 1 }, (_, at) => `c${at}`) });
    expect([outbox().length, outbox()[0]?.incident.subject.id]).toEqual([MAX_OUTBOX_MESSAGES, 'c1']);
    expect(driver.machine.notifications.get('ops')?.dropped).toBe(10);
    driver.command({ type: 'deleteNotification', name: 'ops' });
  });
});

it('a notification keeps its generated key', () => {
  set({ signingKey: 'first' });
  expect(set({ signingKey: 'second' })).toMatchObject({ change: 'unchanged' });
});

it('below feature level 8 there are none, and schedules keep no result', () => {
  driver = new Driver();
  driver.raiseLevel(7);
  driver.open(aWorker('w1'));
  expect(set()).toEqual(refused({ code: 'featureLevelTooLow', needed: 8, level: 7 }));
  driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec(), paused: false });
  fire('succeeded');
  expect(driver.machine.schedule('s')?.results).toBeUndefined();
});

describe('at feature level 9', () => {
  const TOO_LOW = { type: 'refused', refusal: { code: 'featureLevelTooLow' } };

  beforeEach(() => {
    driver = new Driver();
    driver.raiseLevel(9);
  });

  it.each(['teams', 'discord', 'mattermost'])('a %s receiver is refused until the level rises', (kind) => {
    const to = ['mailto:a', `${kind}:https://chat.test/hook`];
    expect(set({ to })).toMatchObject(TOO_LOW);
    driver.raiseLevel();
    expect(set({ to })).toMatchObject({ change: 'created' });
  });

  it('Slack and webhooks are accepted, but no wait that a receiver asked for', () => {
    expect(set({ to: ['slack:https://chat.test/a', 'https://chat.test/teams:'] })).toMatchObject({ change: 'created' });
    const report = { type: 'reportMessage', order: 1, error: 'busy', isRefused: false } as const;
    expect(driver.command({ ...report, retryAfterMs: 5_000 })).toMatchObject(TOO_LOW);
    expect(driver.command(report)).toEqual({ type: 'requestNoted' });
  });
});

it('an alert about the backlog is sent once, and lasts until the leader clears it', () => {
  review(0, { backlog: { warnings: ['nearly full'] } });
  review(1, { backlog: { warnings: ['nearly full, says a new leader'] } });
  review(48 * 60);
  expect(sentMessages()).toEqual(['cluster began 1']);
  review(1, { backlog: { warnings: [] } });
  expect(sentMessages()).toEqual(['cluster began 1', 'cluster over 1']);
});
