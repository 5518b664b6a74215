import { RowTable } from '../../model/rows/rows.js';
import type { Command } from '../../model/commands/commands.js';
import { HashSum } from '../../model/rows/hash-sum.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { aScheduleSpec, aSpec, Driver, refused } from '../../testing/machine.spec-support.js';
import { ON_REQUEST_TIMING } from '../../model/records/schedules/schedule.js';
import type { ScheduleSpec } from '../../model/records/schedules/schedule.js';
import { MAX_UNFINISHED_WEBHOOK_JOBS } from './deliver-webhook.js';
import { DELIVERY_LIFETIME_MS, DELIVERY_ROWS, DeliveryTable } from '../../model/tables/delivery-table.js';
import type { WebhookSpec } from '../../model/records/schedules/webhook.js';

const WEBHOOK: WebhookSpec = { verify: 'github', key: 'the-first-key-of-the-hook' };
const DELIVERY = { body: 'e30=', deliveryId: 'd1', event: 'push', contentType: 'application/json' };

function setSchedule(changes: Partial<ScheduleSpec> = {}, scheduleId = 'deploy'): Command {
  const spec = aScheduleSpec({ timing: ON_REQUEST_TIMING, overlap: 'allowAll', webhook: WEBHOOK, ...changes });
  return { type: 'setSchedule', scheduleId, spec, paused: false };
}

function withWebhook(changes: Partial<ScheduleSpec> = {}, driver = new Driver()): Driver {
  driver.raiseLevel();
  driver.command(setSchedule(changes));
  return driver;
}

function delivery(driver: Driver, fingerprints: readonly string[], scheduleId = 'deploy'): Command {
  const revision = driver.machine.schedule(scheduleId)?.revision ?? 0;
  return { type: 'deliverWebhook', scheduleId, revision, fingerprints, delivery: DELIVERY, date: '2026-12-20' };
}

function deliver(driver: Driver, fingerprints: readonly string[], scheduleId = 'deploy') {
  const reply = driver.command(delivery(driver, fingerprints, scheduleId));
  if (reply.type !== 'scheduleTriggered') throw new Error(JSON.stringify(reply));
  return reply;
}

describe('a delivery', () => {
  it('starts a job that has the request and the defaults of the parameters, and needs a worker that knows both', () => {
    const driver = withWebhook({ params: [{ name: 'region', type: 'string', default: 'eu' }] });
    const job = driver.machine.job(deliver(driver, ['a']).jobId ?? '');
    expect(job?.spec.inputs).toEqual({ params: [{ name: 'region', type: 'string', value: 'eu' }], webhook: DELIVERY });
    expect(Object.keys(job?.spec.workerLabels ?? {})).toEqual(['!supports.params', '!supports.webhooks']);
    expect(job?.firing).toMatchObject({ origin: 'webhook', date: '2026-12-20' });
  });

  it('repeats an earlier one if they share any fingerprint, for three days', () => {
    const driver = withWebhook();
    const first = deliver(driver, ['id', 'body']);
    expect(deliver(driver, ['id', 'other body'])).toEqual({ ...first, replayed: true });
    expect(deliver(driver, ['other id', 'body'])).toEqual({ ...first, replayed: true });
    expect(driver.machine.schedule('deploy')?.ledger).toHaveLength(1);
    driver.nowMs += DELIVERY_LIFETIME_MS;
    const later = deliver(driver, ['id', 'body']);
    expect(later.jobId).not.toBe(first.jobId);
    expect(deliver(driver, ['id']).jobId).toBe(later.jobId);
  });

  it('is new if it has no fingerprint, goes to another schedule, or its schedule was deleted meanwhile', () => {
    const driver = withWebhook();
    driver.command(setSchedule({}, 'other'));
    const replies = [deliver(driver, []), deliver(driver, []), deliver(driver, ['a']), deliver(driver, ['a'], 'other')];
    driver.command({ type: 'deleteSchedule', scheduleId: 'deploy' });
    driver.command(setSchedule());
    replies.push(deliver(driver, ['a']));
    expect(new Set(replies.map(({ jobId }) => jobId)).size).toBe(5);
  });

  it('is not remembered if the overlap policy or a pause has skipped it', () => {
    const driver = withWebhook({ overlap: 'skip' });
    const { jobId = '' } = deliver(driver, ['a']);
    expect(deliver(driver, ['b'])).toMatchObject({ reason: 'overlap', jobId: undefined });
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    driver.command({ type: 'pauseSchedule', scheduleId: 'deploy', paused: true, reason: '' });
    expect(deliver(driver, ['b'])).toMatchObject({ reason: 'paused', jobId: undefined });
    driver.command({ type: 'pauseSchedule', scheduleId: 'deploy', paused: false, reason: '' });
    expect(deliver(driver, ['b'])).toEqual({
      type: 'scheduleTriggered',
      outcome: 'fired',
      reason: 'due',
      jobId: expect.any(String) as string,
    });
  });

  it('is skipped while its schedule has too many unfinished jobs', () => {
    const driver = withWebhook();
    driver.apply(...Array.from({ length: MAX_UNFINISHED_WEBHOOK_JOBS }, () => driver.envelope(delivery(driver, []))));
    expect(deliver(driver, ['a'])).toMatchObject({ reason: 'tooManyJobs', jobId: undefined });
  });

  it('is refused if the schedule has changed since the request was verified', () => {
    const driver = withWebhook();
    const verified = delivery(driver, ['a']);
    driver.command(setSchedule({ webhook: { ...WEBHOOK, key: 'the-second-key-of-the-hook' } }));
    expect(driver.command(verified)).toMatchObject({ refusal: { code: 'revisionMismatch' } });
    driver.command({ type: 'deleteSchedule', scheduleId: 'deploy' });
    expect(driver.command(verified)).toMatchObject({ refusal: { code: 'revisionMismatch' } });
  });

  it("pushes out no user's idempotency key", () => {
    const driver = withWebhook({}, new Driver({ maxUserKeys: 1 }));
    const submission: Command = { type: 'submitJobs', specs: [aSpec()], idempotencyKey: 'mine' };
    driver.command(submission);
    for (const id of ['a', 'b', 'c']) deliver(driver, [id]);
    expect(driver.command(submission)).toMatchObject({ replayed: true });
  });

  it('is still known, like a replaced key, after a restore from a checkpoint', () => {
    const driver = withWebhook();
    const { jobId } = deliver(driver, ['a']);
    driver.command(
      setSchedule({ webhook: { verify: 'github', key: 'the-second-key-of-the-hook', keyGraceMs: 1_000 } }),
    );
    const { machine } = driver;
    const restored = restoreJobsStateMachine({}, machine.appliedSlot, machine.records(), machine.stateHash());
    expect(restored.jobOfDelivery('deploy', ['a'], driver.nowMs)).toBe(jobId);
    expect(restored.schedule('deploy')?.previousWebhookKey?.key).toBe(WEBHOOK.key);
  });
});

describe('the table of deliveries', () => {
  function remembered(limits: { perSchedule: number; total: number }, scheduleIds: readonly string[]): number[] {
    const table = new DeliveryTable(new RowTable(DELIVERY_ROWS, new HashSum()), limits);
    for (const [order, scheduleId] of scheduleIds.entries()) {
      table.add({ scheduleId, fingerprints: [String(order)], jobId: 'j', atMs: 1, order });
    }
    return scheduleIds.flatMap((scheduleId, order) => (table.jobOf(scheduleId, [String(order)], 1) ? order : []));
  }

  it("forgets a schedule's own oldest delivery at the schedule's limit", () => {
    expect(remembered({ perSchedule: 2, total: 9 }, ['quiet', 'busy', 'busy', 'busy'])).toEqual([0, 2, 3]);
  });

  it('returns the delivery that it forgets early, so that the loss can be reported', () => {
    const table = new DeliveryTable(new RowTable(DELIVERY_ROWS, new HashSum()), { perSchedule: 1, total: 9 });
    const add = (order: number) => table.add({ scheduleId: 's', fingerprints: [], jobId: 'j', atMs: 1, order });
    expect([add(1), add(2)?.order]).toEqual([undefined, 1]);
  });

  it("forgets the busiest schedule's oldest delivery at the cluster's limit, and of equals the older one", () => {
    expect(remembered({ perSchedule: 9, total: 3 }, ['quiet', 'busy', 'busy', 'new'])).toEqual([0, 2, 3]);
    expect(remembered({ perSchedule: 9, total: 2 }, ['a', 'b', 'c'])).toEqual([1, 2]);
  });
});

describe('a replaced key', () => {
  const second: WebhookSpec = { ...WEBHOOK, key: 'the-second-key-of-the-hook' };

  function graceLeftMs(...webhooks: readonly WebhookSpec[]): number | undefined {
    const driver = withWebhook();
    for (const webhook of webhooks) driver.command(setSchedule({ webhook }));
    const previous = driver.machine.schedule('deploy')?.previousWebhookKey;
    return previous && previous.validUntilMs - driver.machine.timeMs;
  }

  it('stays valid for the grace period, which can be cut short but not extended', () => {
    const withGrace = { ...second, keyGraceMs: 60_000 };
    expect(graceLeftMs(withGrace)).toBe(60_000);
    expect(graceLeftMs(withGrace, { ...second, keyGraceMs: 1_000 })).toBe(1_000);
    expect(graceLeftMs(withGrace, { ...second, keyGraceMs: 90_000 })).toBeLessThanOrEqual(60_000);
    expect(graceLeftMs(withGrace, second, withGrace)).toBeUndefined();
  });

  it('is invalid at once without a grace period, or with another verification', () => {
    expect(graceLeftMs(second)).toBeUndefined();
    expect(graceLeftMs({ ...second, verify: 'token', keyGraceMs: 60_000 })).toBeUndefined();
  });
});

it('webhooks are refused at feature level 9', () => {
  const driver = new Driver();
  driver.raiseLevel(9);
  const tooLow = refused({ code: 'featureLevelTooLow', needed: 10, level: 9 });
  expect(driver.command(setSchedule({ timing: aScheduleSpec().timing }))).toEqual(tooLow);
  expect(driver.command(delivery(driver, []))).toEqual(tooLow);
});
