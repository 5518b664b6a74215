import { checkpointOf, recordsOf } from '../../testing/checkpoint-replicas.spec-support.js';
import { aScheduleSpec, aWorker, Driver, refused, START_MS } from '../../testing/machine.spec-support.js';
import type { AttemptRecord } from '../../model/records/jobs/job.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';

const HOUR = 3_600_000;
/** The first log slot of the restored group. It is higher than every slot that the group used before the restore. */
const BASE = 1_000_000;

/**
 * Builds a state machine that has one job in each state, as if restored from a backup an hour after the backup was
 * taken.
 */
function restored() {
  const driver = new Driver();
  driver.raiseLevel();
  driver.open(aWorker('w1'));
  const done = driver.complete('w1');
  const running = driver.submitOne({ mode: 'atMostOnce' });
  driver.start('w1', driver.assign(running, 'w1'));
  const ready = driver.submitOne({ lostAfterMs: 60_000 });
  const once = driver.submitOne({ mode: 'atMostOnce' });
  driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec(), paused: false });
  driver.nowMs += HOUR;
  driver.machine.beginNewGroup(BASE, driver.nowMs);
  driver.machine.checkInvariants();
  return { driver, done, running, ready, once };
}

const release = (driver: Driver) => driver.command({ type: 'release', decidedAtMs: driver.nowMs });

describe('a group that is recreated from a saved state', () => {
  it('counts slots, fencing tokens and jobs from above all that were there', () => {
    const driver = new Driver();
    driver.raiseLevel();
    driver.open(aWorker('w1'));
    const before = driver.assign(driver.submitOne(), 'w1');
    driver.machine.beginNewGroup(BASE);
    const after = driver.assign(driver.submitOne(), 'w1');
    expect(after.fencingToken.counter).toBeGreaterThan(BASE);
    expect(after.jobId > before.jobId).toBe(true);
    expect(driver.machine.hold).toBeUndefined();
  });

  it('of a backup starts nothing, and time stands still, until it is released', () => {
    const { driver, ready } = restored();
    expect(driver.machine.hold).toEqual({ backupMs: START_MS, restoredAtMs: driver.nowMs, lostAfterMs: 60_000 });
    const submission = driver.command({ type: 'submitJobs', specs: [], idempotencyKey: '' });
    expect(submission).toEqual(refused({ code: 'held' }));
    const assignments = [driver.proposal(ready, 'w1')];
    expect(driver.command({ type: 'assignJobs', assignments })).toEqual(refused({ code: 'held' }));
    expect([driver.machine.timeMs, driver.machine.nextDueMs]).toEqual([START_MS, undefined]);
    expect(driver.command({ type: 'cancelJob', jobId: ready, reason: 'not this one' })).toMatchObject({
      type: 'jobCancelled',
    });
  });

  it('is not released before every worker of the group before has let go of its jobs', () => {
    const { driver } = restored();
    const untilMs = driver.nowMs + 60_000;
    driver.nowMs = untilMs - 1;
    expect(release(driver)).toEqual(refused({ code: 'heldUntil', untilMs }));
    driver.nowMs = untilMs;
    expect(release(driver)).toEqual({ type: 'released', failedJobs: 1, schedules: 1 });
    expect(release(driver)).toEqual({ type: 'released', failedJobs: 0, schedules: 0 });
  });

  it('fails what may run at most once and may have started since; all else goes on, schedules from now', () => {
    const { driver, done, running, ready, once } = restored();
    driver.nowMs += 60_000;
    release(driver);
    expect([done, running, ready, once].map((id) => driver.job(id).state)).toEqual([
      'succeeded',
      'running',
      'ready',
      'failed',
    ]);
    expect(driver.machine.timeMs).toBe(driver.nowMs);
    expect(driver.machine.schedule('s')?.decidedThroughMs).toBe(driver.nowMs);
    driver.assign(ready, 'w1');
  });

  it('leaves to a worker what it still holds; what it has ended since the backup is lost, and not sent to it again', () => {
    const { driver, running } = restored();
    const { attempt, fencingToken } = driver.job(running).attempts[0] as AttemptRecord;
    const held = [{ jobId: running, attempt, fencingToken }];
    driver.command({ type: 'openAgentSession', worker: aWorker('w1'), held });
    expect(driver.machine.activeAttempts('w1')).toMatchObject(held);
    driver.machine.beginNewGroup(2 * BASE);
    driver.command({ type: 'openAgentSession', worker: aWorker('w1'), held: [] });
    expect(driver.machine.activeAttempts('w1')).toEqual([]);
    driver.machine.checkInvariants();
  });

  it('is held after a restart, too', () => {
    const { driver } = restored();
    const records = recordsOf(checkpointOf(driver.machine.records()));
    const again = restoreJobsStateMachine(driver.options, BASE, records, driver.machine.stateHash());
    expect(again.hold).toEqual(driver.machine.hold);
  });
});

describe('members in the state', () => {
  const set = (version: number) => ({
    version,
    members: [{ nodeId: 'c1', address: 'a:1', storageId: 'd', votes: true }],
  });

  it('follow one another, are part of the checkpoint, and are those of the first start when a group is recreated', () => {
    const driver = new Driver();
    driver.submitOne();
    for (const version of [1, 3]) driver.machine.applyMembers(driver.machine.appliedSlot + 1, set(version));
    expect(driver.machine.members).toEqual(set(1));
    const records = recordsOf(checkpointOf(driver.machine.records()));
    const again = restoreJobsStateMachine(driver.options, 3, records, driver.machine.stateHash());
    expect(again.members).toMatchObject({ version: 1 });
    driver.machine.beginNewGroup(BASE);
    expect(driver.machine.members).toBeUndefined();
  });
});
