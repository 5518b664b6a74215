import type { Command } from '../../model/commands/commands.js';
import { aScheduleSpec, Driver, refused, aSpec } from '../../testing/machine.spec-support.js';
import { ON_REQUEST_TIMING } from '../../model/records/schedules/schedule.js';
import type { OverlapPolicy } from '../../model/records/schedules/schedule.js';

const DAY_MS = 86_400_000;

function withSchedules(overlap: OverlapPolicy = 'allowAll'): Driver {
  const driver = new Driver();
  driver.raiseLevel();
  for (const scheduleId of ['deploy', 'migrate']) {
    const spec = aScheduleSpec({ timing: ON_REQUEST_TIMING, overlap });
    driver.command({ type: 'setSchedule', scheduleId, spec, paused: false });
  }
  return driver;
}

function trigger(driver: Driver, scheduleId: string, idempotencyKey: string, overlap?: OverlapPolicy) {
  const reply = driver.command({ type: 'triggerSchedule', scheduleId, idempotencyKey, ...(overlap && { overlap }) });
  if (reply.type !== 'scheduleTriggered') throw new Error(JSON.stringify(reply));
  return reply;
}

describe('the idempotency key of a trigger', () => {
  it('returns the first job for a day, and adds nothing to the ledger', () => {
    const driver = withSchedules();
    const first = trigger(driver, 'deploy', 'v1');
    expect(trigger(driver, 'deploy', 'v1')).toEqual({ ...first, replayed: true });
    expect(driver.machine.schedule('deploy')?.ledger).toHaveLength(1);
    driver.nowMs += DAY_MS;
    expect(trigger(driver, 'deploy', 'v1').jobId).not.toBe(first.jobId);
    expect(driver.machine.schedule('deploy')?.counts.fired).toBe(2);
  });

  it('is not shared with other schedules or with submissions', () => {
    const driver = withSchedules();
    trigger(driver, 'deploy', 'v1');
    expect(trigger(driver, 'migrate', 'v1').replayed).toBeUndefined();
    expect(driver.command({ type: 'submitJobs', specs: [aSpec()], idempotencyKey: 'v1' })).toMatchObject({
      replayed: false,
    });
  });

  it('is not remembered if the run was skipped', () => {
    const driver = withSchedules('skip');
    trigger(driver, 'deploy', 'v1');
    expect(trigger(driver, 'deploy', 'v2')).toMatchObject({ outcome: 'skipped' });
    expect(trigger(driver, 'deploy', 'v2', 'allowAll')).toMatchObject({ outcome: 'fired' });
    expect(driver.machine.schedule('deploy')?.counts.fired).toBe(2);
  });
});

it.each<Command>([
  { type: 'setSchedule', scheduleId: 'deploy', spec: aScheduleSpec({ timing: ON_REQUEST_TIMING }), paused: false },
  { type: 'triggerSchedule', scheduleId: 'timed', idempotencyKey: 'v1' },
  {
    type: 'createToken',
    token: { tokenId: 'a1', name: 'ci', hash: 'h', role: 'runner', queues: [], expiresAtMs: undefined },
  },
])('$type for runs on request is refused at feature level 9, and accepted at level 10', (command) => {
  const driver = new Driver();
  driver.raiseLevel(9);
  driver.command({ type: 'setSchedule', scheduleId: 'timed', spec: aScheduleSpec(), paused: false });
  expect(driver.command(command)).toEqual(refused({ code: 'featureLevelTooLow', needed: 10, level: 9 }));
  driver.raiseLevel(10);
  expect(driver.command(command).type).not.toBe('refused');
});
