import type { Command } from '../../model/commands/commands.js';
import { LASTING_KEYS_LEVEL } from '../../model/records/feature-levels.js';
import { ON_REQUEST_TIMING } from '../../model/records/schedules/schedule.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { aScheduleSpec, aSpec, Driver, refused } from '../../testing/machine.spec-support.js';
import { aHandlerJob } from '../durable-steps/calls/calls.spec-support.js';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const ROOM = 20;
const MARKED = 'synod-auto-0b9e4c1a-7d52-4f3e-9a68-c2d41e5f7b80';
const FULL = refused({ code: 'idempotencyKeysFull', limit: ROOM });

let driver: Driver;
let consumerId: string;
let revision: number;

function start(level?: number): void {
  driver = new Driver({ maxUserKeys: ROOM, maxIdempotencyKeys: 2 });
  driver.raiseLevel(level);
  [consumerId = ''] = driver.submit(aHandlerJob());
  const spec = aScheduleSpec({ timing: ON_REQUEST_TIMING, overlap: 'allowAll' });
  ({ revision } = driver.command({ type: 'setSchedule', scheduleId: 's', spec, paused: false }) as {
    revision: number;
  });
}

beforeEach(() => start());

function submission(idempotencyKey: string, queue = 'default', lifetimeMs = DAY_MS): Command {
  return { type: 'submitJobs', specs: [aSpec({ queue })], idempotencyKey, idempotencyKeyLifetimeMs: lifetimeMs };
}

const trigger = (idempotencyKey: string): Command => ({ type: 'triggerSchedule', scheduleId: 's', idempotencyKey });

function backfill(idempotencyKey: string, nominalMs = [1_000, 2_000]): Command {
  const key = { scheduleId: 's', idempotencyKey, request: '' };
  return { type: 'backfillSchedule', scheduleId: 's', revision, nominalMs, overlap: 'allowAll', key };
}

function message(idempotencyKey: string, recipient: object = { jobId: consumerId }): Command {
  return { type: 'sendMessage', jobId: '', topic: 't', data: '1', idempotencyKey, ...recipient };
}

function signal(key: string): Command {
  const content = { rejected: false, data: '', reason: '', sender: '' };
  return { type: 'signalHandler', jobId: consumerId, name: key, key, hasUserKey: true, ...content };
}

/** Submits under new keys until one is refused, and returns how many were accepted. */
function fill(queue: string, lifetimeMs?: number): number {
  let count = 0;
  while (count <= ROOM && driver.command(submission(`${queue}${count}`, queue, lifetimeMs)).type !== 'refused')
    count += 1;
  return count;
}

function fillAll(lifetimeMs?: number): void {
  fill('busy', lifetimeMs);
  fill('other', lifetimeMs);
}

const REQUESTS: readonly (readonly [string, (key: string) => Command])[] = [
  ['a submission', submission],
  ['a submission whose key lasts exactly one hour', (key) => submission(key, 'default', HOUR_MS)],
  ['a trigger', trigger],
  ['a backfill', backfill],
  ['a message to a job', message],
  ['a message that creates its job', (key) => message(key, { job: { ...aHandlerJob(), uniqueKey: key } })],
  ['a signal', signal],
];

it.each(REQUESTS)('in a full pool, %s with a new key is refused and has no effect', (_, request) => {
  fillAll();
  const jobs = () => [driver.machine.counts(), driver.job(consumerId)];
  const before = jobs();
  expect(driver.command(request('new'))).toEqual(FULL);
  expect(jobs()).toEqual(before);
});

it.each(REQUESTS)('in a full pool, the repetition of %s is answered and has no effect', (_, request) => {
  driver.command(request('first'));
  fillAll();
  for (let count = 0; count < 5; count += 1) driver.command(submission(`${MARKED}-${count}`));
  const jobs = () => [driver.machine.counts(), driver.job(consumerId)];
  const before = jobs();
  expect(driver.command(request('first')).type).not.toBe('refused');
  expect(jobs()).toEqual(before);
});

it.each([
  ['a submission without a key', () => submission('')],
  ['a generated key of a submission', () => submission(MARKED)],
  ['a generated key of a message', () => message(MARKED)],
  ['a generated key of a trigger', () => trigger(MARKED)],
  ['a generated key of a backfill', () => backfill(MARKED)],
  ["the key of Celery's report of a revoked task", () => submission(`celery:${consumerId}:1.5`, 'celery.revoked')],
  ['the key of such a report with a queue prefix', () => submission(`celery:${consumerId}:1.5`, 'shop.celery.revoked')],
  ["the key of BullMQ's successor of a run", () => trigger(`replaces ${consumerId}`)],
])("a full pool of users' keys doesn't refuse %s", (_, request) => {
  fillAll();
  expect(driver.command(request()).type).not.toBe('refused');
});

it("a user's key that only resembles those of Celery or BullMQ is a user's key", () => {
  fillAll();
  expect(driver.command(submission(`celery:${consumerId}:1.5`))).toEqual(FULL);
  expect(driver.command(submission(`replaces ${consumerId}`))).toEqual(FULL);
  expect(driver.command(trigger('replaces v1'))).toEqual(FULL);
});

it('the queue with the most keys leaves the last tenth of the room to other queues', () => {
  expect(fill('busy')).toBe(18);
  const refusal = refused({ code: 'idempotencyKeysFull', limit: ROOM, queue: 'busy' });
  expect(driver.command(submission('next', 'busy'))).toEqual(refusal);
  expect(fill('other')).toBe(2);
});

it('a submission needs room for its duplicates too', () => {
  const specs = Array.from({ length: 5 * ROOM + 1 }, () => aSpec({ uniqueKey: 'u' }));
  expect(driver.command({ type: 'submitJobs', specs, idempotencyKey: 'heavy' })).toEqual(FULL);
});

it('a backfill is refused whole if only some of its keys fit', () => {
  fill('busy');
  expect(driver.command(backfill('b', [1_000, 2_000]))).toEqual(FULL);
  expect(driver.command(backfill('b', [1_000]))).toMatchObject({ fired: 1 });
});

it('a large submission that is refused for its key leaves none of its slices', () => {
  fillAll();
  const { usedBytes } = driver.machine.backlog();
  driver.command({ type: 'stageJobs', stagingId: 'large', specs: [aSpec()] });
  const staged = { stagingId: 'large', jobCount: 1, specsHashA: 1, specsHashB: 1 };
  expect(driver.command({ type: 'submitJobs', specs: [aSpec()], idempotencyKey: 'new', staged })).toEqual(FULL);
  expect(driver.machine.backlog().usedBytes).toBe(usedBytes);
});

it('expired keys make room for a new key at once', () => {
  fillAll(1_000);
  driver.nowMs += 1_000;
  expect(driver.command(submission('new', 'busy'))).toMatchObject({ replayed: false });
});

it('an idle cluster removes the expired keys of a crowded pool, so that its warning ends', () => {
  fillAll(1_000);
  expect(driver.machine.nextDueMs).toBe(driver.nowMs + 2_000);
});

it('a lowered budget refuses new keys, and drops none', () => {
  driver.command(submission('first'));
  fill('busy');
  driver.command({ type: 'setBacklogBudget', budgetBytes: 12_000 });
  expect(driver.command(submission('new', 'other'))).toEqual(refused({ code: 'idempotencyKeysFull', limit: 14 }));
  expect(driver.machine.idempotencyKeys.pools()[0]).toMatchObject({ kind: 'user', keys: 18 });
  expect(driver.command(submission('first'))).toMatchObject({ replayed: true });
});

it('the keys of a pool that was full below level 19 hold through the upgrade and a restart', () => {
  start(LASTING_KEYS_LEVEL - 1);
  expect(fill('busy')).toBe(ROOM + 1);
  driver.raiseLevel();
  expect(driver.command(submission('new'))).toEqual(FULL);
  const { machine, options } = driver;
  const restored = restoreJobsStateMachine(options, machine.appliedSlot, machine.records(), machine.stateHash());
  expect(restored.knowsKey('busy1')).toBe(true);
});
