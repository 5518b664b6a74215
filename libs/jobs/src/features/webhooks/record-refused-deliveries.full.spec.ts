import { MAX_REFUSED_DELIVERIES } from '../../model/records/schedules/refused-deliveries.js';
import type { WebhookSpec } from '../../model/records/schedules/webhook.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { aScheduleSpec, Driver, refused } from '../../testing/machine.spec-support.js';
import { MAX_REFUSED_DELIVERIES_IN_ALL } from './record-refused-deliveries.js';

const WEBHOOK: WebhookSpec = { verify: 'github', key: 'the-first-key-of-the-hook' };

let driver: Driver;

beforeEach(() => {
  driver = new Driver();
  driver.raiseLevel();
  set('deploy');
});

function set(scheduleId: string, spec = aScheduleSpec({ webhook: WEBHOOK })) {
  return driver.command({ type: 'setSchedule', scheduleId, spec, paused: false });
}

function record(scheduleId: string, code: string, count: number, dropped = 0) {
  const deliveries = Array.from({ length: count }, (_, index) => ({
    refusalId: `${code}.${index}`,
    atMs: driver.nowMs,
    code,
    status: 409,
    deliveryId: '',
    event: '',
    sizeBytes: 0,
  }));
  return driver.command({ type: 'recordRefusedDeliveries', scheduleId, batch: { deliveries, dropped } });
}

const refusedOf = (scheduleId: string) => driver.machine.schedule(scheduleId)?.refusedDeliveries;

it('a flood of one refusal is counted, and does not push out a rare one', () => {
  record('deploy', 'RARE', 1);
  record('deploy', 'FLOOD', MAX_REFUSED_DELIVERIES, 7);
  expect(refusedOf('deploy')?.deliveries).toHaveLength(MAX_REFUSED_DELIVERIES);
  expect(refusedOf('deploy')?.deliveries[0]?.code).toBe('RARE');
  expect(refusedOf('deploy')?.dropped).toBe(8);
});

it('a batch that is recorded twice counts once, and leaves the revision as it is', () => {
  const revision = driver.machine.schedule('deploy')?.revision;
  record('deploy', 'PAUSED', 1, 3);
  record('deploy', 'PAUSED', 1, 3);
  expect(refusedOf('deploy')).toMatchObject({ deliveries: [{ code: 'PAUSED' }], dropped: 3 });
  expect(driver.machine.schedule('deploy')?.revision).toBe(revision);
});

it("the longest list loses entries at the cluster's limit", () => {
  record('deploy', 'RARE', 1);
  const busy = Array.from({ length: MAX_REFUSED_DELIVERIES_IN_ALL / MAX_REFUSED_DELIVERIES }, (_, at) => `busy-${at}`);
  for (const scheduleId of busy) {
    set(scheduleId);
    record(scheduleId, 'FLOOD', MAX_REFUSED_DELIVERIES);
  }
  expect(refusedOf('deploy')?.deliveries).toHaveLength(1);
  expect(busy.filter((scheduleId) => refusedOf(scheduleId)?.dropped === 1)).toEqual(['busy-0']);
});

it('refused deliveries survive a checkpoint, and go with their webhook', () => {
  record('deploy', 'PAUSED', 2);
  const { machine } = driver;
  const restored = restoreJobsStateMachine({}, machine.appliedSlot, machine.records(), machine.stateHash());
  expect(restored.schedule('deploy')?.refusedDeliveries?.deliveries).toHaveLength(2);
  set('deploy', aScheduleSpec());
  record('deploy', 'LATE', 1);
  expect(refusedOf('deploy')).toBeUndefined();
});

it('refused deliveries, Stripe and onSkip need feature level 13', () => {
  driver = new Driver();
  driver.raiseLevel(12);
  const tooLow = refused({ code: 'featureLevelTooLow', needed: 13, level: 12 });
  expect(record('deploy', 'PAUSED', 1)).toEqual(tooLow);
  expect(set('deploy', aScheduleSpec({ webhook: { ...WEBHOOK, verify: 'stripe' } }))).toEqual(tooLow);
  expect(set('deploy', aScheduleSpec({ webhook: { ...WEBHOOK, onSkip: 'refuse' } }))).toEqual(tooLow);
});
