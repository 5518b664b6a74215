import type { JobId } from '../../model/records/jobs/job.js';
import { aSpec, refused } from '../../testing/machine.spec-support.js';
import { WorkflowDriver } from '../workflows/workflows.spec-support.js';

const HOUR_MS = 3_600_000;
/** These options leave room for 20 reserved keys. */
const OPTIONS = { maxUserKeys: 40 };
const ACCEPTED = { type: 'jobsSubmitted' };

let driver: WorkflowDriver;
let lastKey = 0;
beforeEach(() => {
  driver = new WorkflowDriver(OPTIONS);
});

function newOrders(queue: string, count: number) {
  return Array.from({ length: count }, () => aSpec({ queue, uniqueKey: `${++lastKey}`, uniqueForMs: HOUR_MS }));
}

function reserve(queue: string, count = 1) {
  return driver.command({ type: 'submitJobs', specs: newOrders(queue, count), idempotencyKey: '' });
}

function reserveAndEnd(queue: string, count: number): readonly JobId[] {
  const jobIds = driver.submit(...newOrders(queue, count));
  for (const jobId of jobIds) driver.command({ type: 'cancelJob', jobId, reason: '' });
  return jobIds;
}

const leftToOthersThan = (queue: string) => refused({ code: 'uniqueKeysFull', limit: 20, queue });
const usage = () => driver.machine.idempotencyKeys.reservations();

it('one queue leaves a tenth of the room for reserved keys to the others', () => {
  expect(reserve('clicks', 19)).toEqual(leftToOthersThan('clicks'));
  reserveAndEnd('clicks', 18);
  expect(reserve('clicks')).toEqual(leftToOthersThan('clicks'));
  expect(reserve('orders', 2)).toMatchObject(ACCEPTED);
  expect(reserve('mail')).toEqual(refused({ code: 'uniqueKeysFull', limit: 20 }));
  expect(usage()).toEqual({ keys: 20, maxKeys: 20, largest: { queue: 'clicks', keys: 18 } });
});

it('the last tenth is refused only to the queue with the most keys', () => {
  reserve('orders', 6);
  reserve('clicks', 12);
  expect(reserve('clicks')).toEqual(leftToOthersThan('clicks'));
  expect(reserve('orders')).toMatchObject(ACCEPTED);
});

it('two equally large queues both leave the last tenth', () => {
  reserve('clicks', 9);
  reserve('views', 9);
  expect([reserve('clicks'), reserve('views')]).toEqual([leftToOthersThan('clicks'), leftToOthersThan('views')]);
});

it('many small queues can use all of the room', () => {
  for (let index = 0; index < 10; index += 1) expect(reserve(`queue-${index}`, 2)).toMatchObject(ACCEPTED);
});

it('a move into the largest queue is refused like a submission', () => {
  const [jobId = ''] = driver.submit(...newOrders('orders', 1));
  reserve('clicks', 17);
  const move = { type: 'changeJob', jobId, queue: 'clicks', priority: undefined, ifRevision: undefined } as const;
  expect(driver.command(move)).toEqual(leftToOthersThan('clicks'));
});

it('expired keys count against no queue', () => {
  reserveAndEnd('clicks', 18);
  driver.nowMs += HOUR_MS;
  expect(reserve('clicks', 18)).toMatchObject(ACCEPTED);
});

it('an idle cluster removes the expired keys of a pool that is more than half full', () => {
  reserveAndEnd('clicks', 10);
  expect(driver.machine.nextDueMs).toBeUndefined();
  reserveAndEnd('clicks', 8);
  driver.pass((driver.machine.nextDueMs as number) - driver.nowMs + 100);
  expect(usage()).toEqual({ keys: 0, maxKeys: 20, largest: undefined });
});

it('one queue can take all of the room below feature level 17', () => {
  driver = new WorkflowDriver(OPTIONS, 16);
  expect(reserve('clicks', 20)).toMatchObject(ACCEPTED);
  expect(usage()).toEqual({ keys: 20, maxKeys: 20, largest: undefined });
});

it('keys from below feature level 17 take room, but count for no queue', () => {
  driver = new WorkflowDriver(OPTIONS, 16);
  reserveAndEnd('clicks', 14);
  driver.raiseLevel();
  expect(reserve('clicks', 4)).toMatchObject(ACCEPTED);
  expect(reserve('clicks')).toEqual(leftToOthersThan('clicks'));
  expect(reserve('orders')).toMatchObject(ACCEPTED);
});
