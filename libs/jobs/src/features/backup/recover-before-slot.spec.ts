import { checkpointOf, recordsOf } from '../../testing/checkpoint-replicas.spec-support.js';
import { aScheduleSpec, aSpec, Driver, refused, START_MS } from '../../testing/machine.spec-support.js';
import { MIN_SERVING_LEVEL } from '../../model/records/feature-levels.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import type { InnerSpec } from '../../model/records/jobs/job.js';
import { aStep, aWorkflow, WorkflowDriver } from '../workflows/workflows.spec-support.js';
import type { OmittedAssignments } from '../../model/tables/hold-row.js';

const HOUR = 3_600_000;
const ONCE = { mode: 'atMostOnce' } as const;
const NOTHING: OmittedAssignments = { jobs: [], runs: [] };

/** Recovers the driver's state an hour later. Without `assigned`, the omitted entries are unknown. */
function recover(driver: Driver, assigned: OmittedAssignments | undefined): void {
  const { machine } = driver;
  driver.nowMs += HOUR;
  const omission = { beforeSlot: machine.appliedSlot + 1, lostAfterMs: 0, ...(assigned && { assigned }) };
  machine.beginNewGroup(machine.appliedSlot + 1_000, driver.nowMs, omission);
}

const release = (driver: Driver) => driver.command({ type: 'release', decidedAtMs: driver.nowMs });

function setSchedule(driver: Driver, scheduleId: string, job = aSpec()): void {
  driver.command({ type: 'setSchedule', scheduleId, spec: aScheduleSpec({ job }), paused: false });
}

describe('a cluster that was recovered to the state before a slot', () => {
  let driver: WorkflowDriver;
  beforeEach(() => (driver = new WorkflowDriver()));

  it('fires no timer before the release, and lets the operator cancel, pause and delete', () => {
    const jobId = driver.submitOne({ delayMs: 1_000 });
    for (const scheduleId of ['a', 'b']) setSchedule(driver, scheduleId);
    recover(driver, NOTHING);
    expect(driver.machine.nextDueMs).toBeUndefined();
    expect(driver.command({ type: 'advanceTime' })).toEqual(refused({ code: 'held' }));
    driver.command({ type: 'pauseSchedule', scheduleId: 'a', paused: true, reason: '' });
    driver.command({ type: 'deleteSchedule', scheduleId: 'b' });
    expect(driver.job(jobId).state).toBe('waiting');
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(release(driver)).toEqual({ type: 'released', failedJobs: 0, schedules: 0 });
    expect([driver.job(jobId).state, driver.machine.nextDueMs]).toEqual(['cancelled', undefined]);
  });

  it('finishes cancelled jobs and steps at the release, so that their reports are never applied', () => {
    const [cancelled = '', other = ''] = driver.submit(aSpec(), aSpec());
    const workflow = driver.submitOne(aWorkflow(aStep('a')));
    const refs = [cancelled, driver.part(workflow, 0), other].map((jobId) => driver.assign(jobId, 'w1'));
    recover(driver, NOTHING);
    for (const jobId of [cancelled, workflow]) driver.command({ type: 'cancelJob', jobId, reason: '' });
    release(driver);
    expect([cancelled, workflow].map((jobId) => driver.job(jobId).state)).toEqual(['cancelled', 'cancelled']);
    const replies = refs.map((ref) => driver.finish('w1', ref));
    expect(replies).toMatchObject([{ outcomes: ['stale'] }, { outcomes: ['stale'] }, { outcomes: ['applied'] }]);
  });

  it('fails only the atMostOnce jobs that an omitted entry assigned', () => {
    const jobIds = [driver.submitOne(ONCE), driver.submitOne(), driver.submitOne(ONCE)];
    recover(driver, { jobs: jobIds.slice(0, 2).map((jobId) => ({ jobId })), runs: [] });
    expect(release(driver)).toMatchObject({ failedJobs: 1 });
    expect(jobIds.map((jobId) => driver.job(jobId).state)).toEqual(['failed', 'ready', 'ready']);
  });

  it('fails a step whose job the omitted entries created and assigned, and no other step', () => {
    const once = { job: aSpec(ONCE) as InnerSpec };
    const after = { a: 'succeeded' };
    const jobId = driver.submitOne(aWorkflow(aStep('a'), aStep('b', after, once), aStep('c', after, once)));
    recover(driver, { jobs: [{ jobId, part: 1 }], runs: [] });
    expect(release(driver)).toMatchObject({ failedJobs: 1 });
    expect(driver.states(jobId)).toBe('running: ready failed waiting');
  });

  it('lets schedules catch up, except for the times whose atMostOnce job may have started', () => {
    setSchedule(driver, 'plain');
    setSchedule(driver, 'once', aSpec(ONCE));
    recover(driver, { jobs: [], runs: [{ scheduleId: 'once', nominalMs: START_MS + 1_000 }] });
    expect(release(driver)).toMatchObject({ schedules: 2 });
    const decided = ['plain', 'once'].map((id) => driver.machine.schedule(id)?.decidedThroughMs);
    expect(decided).toEqual([START_MS, START_MS + 1_000]);
  });

  it('continues from the latest time that an omitted entry fired, if the clock at the release is behind it', () => {
    setSchedule(driver, 'once', aSpec(ONCE));
    const nominalMs = driver.nowMs + 2 * HOUR;
    recover(driver, { jobs: [], runs: [{ scheduleId: 'once', nominalMs }] });
    release(driver);
    expect([driver.machine.schedule('once')?.decidedThroughMs, driver.machine.timeMs]).toEqual([nominalMs, nominalMs]);
  });

  it('treats all atMostOnce work as started if the omitted entries are unknown', () => {
    const jobIds = [driver.submitOne(ONCE), driver.submitOne()];
    setSchedule(driver, 'plain');
    setSchedule(driver, 'once', aSpec(ONCE));
    recover(driver, undefined);
    release(driver);
    expect(jobIds.map((jobId) => driver.job(jobId).state)).toEqual(['failed', 'ready']);
    const decided = ['plain', 'once'].map((id) => driver.machine.schedule(id)?.decidedThroughMs);
    expect(decided).toEqual([START_MS, driver.nowMs]);
  });

  it('still fails the jobs of the first recovery after a second one', () => {
    const jobIds = [driver.submitOne(ONCE), driver.submitOne(ONCE)];
    for (const jobId of jobIds) recover(driver, { jobs: [{ jobId }], runs: [] });
    expect(release(driver)).toMatchObject({ failedJobs: 2 });
  });

  it('is released in slices, and stays frozen until the last one', () => {
    const sliced = new Driver({ maxJobsPerSlice: 2 });
    sliced.raiseLevel(MIN_SERVING_LEVEL);
    const jobIds = sliced.submit(aSpec(ONCE), aSpec(ONCE), aSpec(ONCE));
    recover(sliced, { jobs: jobIds.map((jobId) => ({ jobId })), runs: [] });
    expect(release(sliced)).toMatchObject({ failedJobs: 2, more: true });
    expect(sliced.machine.hold).toBeDefined();
    expect(release(sliced)).toEqual({ type: 'released', failedJobs: 3, schedules: 0 });
  });

  it('keeps its low feature level and its hold in a checkpoint, because only the log raises the level', () => {
    const old = new Driver();
    old.raiseLevel(9);
    recover(old, { jobs: [{ jobId: old.submitOne(ONCE) }], runs: [] });
    const { machine } = old;
    const records = recordsOf(checkpointOf(machine.records()));
    const restored = restoreJobsStateMachine({}, machine.appliedSlot, records, machine.stateHash());
    expect([restored.featureLevel, restored.hold]).toEqual([9, machine.hold]);
  });
});
