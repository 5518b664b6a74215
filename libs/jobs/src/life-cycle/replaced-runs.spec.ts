import { aStep, aWorkflow } from '../features/workflows/workflows.spec-support.js';
import type { JobId } from '../model/records/jobs/job.js';
import { restoreJobsStateMachine } from '../state-machine/state-machine.js';
import { aScheduleSpec, aSpec, Driver } from '../testing/machine.spec-support.js';

const WORKFLOW = aSpec(aWorkflow(aStep('only')));

/** Builds what version 0.3 could store: a run that a corrected retry has given a unique key. */
class KeyedRunDriver extends Driver {
  readonly keyedRun: JobId;

  constructor(level: number) {
    super();
    this.raiseLevel(level);
    const spec = aScheduleSpec({ job: WORKFLOW, overlap: 'bufferAll' });
    this.command({ type: 'setSchedule', scheduleId: 'nightly', spec, paused: false });
    this.keyedRun = this.trigger();
    this.cancel(this.keyedRun);
  }

  trigger(): JobId {
    const reply = this.command({ type: 'triggerSchedule', scheduleId: 'nightly' });
    if (reply.type !== 'scheduleTriggered' || reply.jobId === undefined) throw new Error(JSON.stringify(reply));
    return reply.jobId;
  }

  cancel(jobId: JobId): void {
    this.command({ type: 'cancelJob', jobId, reason: '' });
  }

  retryWithKey(): void {
    const { keyedRun: jobId } = this;
    const corrected = { ...WORKFLOW, uniqueKey: 'key' };
    this.command({ type: 'retryJob', jobId, ifRevision: undefined, ended: this.job(jobId), corrected });
  }

  /** Skips the check of invariants, because level 13 leaves the next run stranded. */
  replaceKeyedRun(): void {
    const specs = [aSpec({ uniqueKey: 'key', onDuplicate: 'replace' })];
    this.machine.apply(this.machine.appliedSlot + 1, [
      this.envelope({ type: 'submitJobs', specs, idempotencyKey: '' }),
    ]);
  }

  /** Gives the keyed run its turn while it waits for a delay, so that it is active and can still be replaced. */
  holdTurnWithKeyedRun(): JobId {
    const blocker = this.trigger();
    this.retryWithKey();
    const { keyedRun: jobId } = this;
    const change = { priority: undefined, queue: undefined, delayMs: 60_000 };
    this.command({ type: 'changeJob', jobId, ifRevision: undefined, ...change });
    this.cancel(blocker);
    return this.trigger();
  }
}

it.each([13, 14])('a waiting run that a duplicate replaces leaves the line of its schedule (level %i)', (level) => {
  const driver = new KeyedRunDriver(level);
  const active = driver.trigger();
  driver.retryWithKey();
  driver.replaceKeyedRun();
  expect(driver.machine.scheduleJobs('nightly')).toMatchObject({ active: [active], waiting: [] });

  driver.cancel(driver.keyedRun);
  driver.cancel(active);
  expect(driver.job(driver.trigger()).state).toBe('running');
});

it('an active run that a duplicate replaces passes its turn to the next run', () => {
  const driver = new KeyedRunDriver(14);
  const next = driver.holdTurnWithKeyedRun();
  expect(driver.job(next).waitReason).toBe('overlap');
  driver.replaceKeyedRun();
  driver.machine.checkInvariants();
  expect(driver.job(next).state).toBe('running');
});

it('a run that was stranded behind a replaced run at level 13 starts when the level rises, also after a restart', () => {
  const driver = new KeyedRunDriver(13);
  const next = driver.holdTurnWithKeyedRun();
  driver.replaceKeyedRun();
  const { machine } = driver;
  expect(driver.job(next).waitReason).toBe('overlap');

  const restarted = restoreJobsStateMachine({}, machine.appliedSlot, machine.records(), machine.stateHash());
  const raise = driver.envelope({ type: 'setFeatureLevel', level: 14 });
  restarted.apply(machine.appliedSlot + 1, [raise]);
  driver.apply(raise);
  expect(driver.job(next).state).toBe('running');
  expect(restarted.stateHash()).toBe(machine.stateHash());
});
