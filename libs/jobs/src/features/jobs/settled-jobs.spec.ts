import { anEnd, aWorker, Driver, refused, reported, START_MS } from '../../testing/machine.spec-support.js';
import type { JobRecord } from '../../model/records/jobs/job.js';
import type { JobsOptions } from '../../model/records/options.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';

/** Creates a test state machine with one worker, at the feature level `level`. */
function begun(level = 4, options: Partial<JobsOptions> = {}): Driver {
  const driver = new Driver(options);
  driver.raiseLevel(level);
  driver.open(aWorker('w1'));
  return driver;
}

const isHere = (driver: Driver, jobId: string): boolean => driver.machine.job(jobId) !== undefined;

function expectRestorable({ machine, options }: Driver): void {
  const restored = restoreJobsStateMachine(options, machine.appliedSlot, machine.records(), machine.stateHash());
  restored.checkInvariants();
  expect(restored.counts()).toEqual(machine.counts());
}

describe('a settled job', () => {
  it('leaves with the entry in which it ended, with its whole record', () => {
    const driver = begun();
    const jobId = driver.submitOne();
    const ref = driver.assign(jobId, 'w1');
    const end = anEnd('succeeded', { result: 'cg==' });
    const report = { ...ref, startedAtMs: START_MS, finishedAtMs: START_MS, end };
    const applied = driver.apply(
      driver.envelope({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [report] }),
    );
    expect(applied.retired).toMatchObject([{ jobId, state: 'succeeded', attempts: [{ state: 'succeeded', end }] }]);
    expect(isHere(driver, jobId)).toBe(false);
    const cancelled = driver.submitOne();
    driver.command({ type: 'cancelJob', jobId: cancelled, reason: 'r' });
    expect(isHere(driver, cancelled)).toBe(false);
    expect(driver.job(cancelled)).toMatchObject({ state: 'cancelled', cancelReason: 'r' });
  });

  it('stays below level 4, and leaves with the entry that begins it', () => {
    const driver = begun(3);
    const jobIds = [driver.complete('w1'), driver.complete('w1')];
    expect(jobIds.map((jobId) => isHere(driver, jobId))).toEqual([true, true]);
    const { retired } = driver.apply(driver.envelope({ type: 'setFeatureLevel', level: 4 }));
    expect(retired.map(({ jobId }) => jobId)).toEqual(jobIds);
    expect(driver.machine.counts().succeeded).toBe(2);
  });

  it('is counted on, also by a restored state', () => {
    const driver = begun();
    for (let round = 0; round < 3; round += 1) driver.complete('w1');
    driver.command({ type: 'cancelJob', jobId: driver.submitOne(), reason: '' });
    expect(driver.machine.counts()).toMatchObject({ succeeded: 3, cancelled: 1, ready: 0 });
    expectRestorable(driver);
  });

  it('is `duplicate` to a report that comes again, and a token that was never given is `stale`', () => {
    const driver = begun();
    const jobId = driver.submitOne();
    const ref = driver.assign(jobId, 'w1');
    driver.finish('w1', ref);
    expect(driver.finish('w1', ref)).toEqual(reported('duplicate'));
    const { generation, counter } = ref.fencingToken;
    expect(driver.finish('w1', { ...ref, fencingToken: { generation, counter: counter + 1 } })).toEqual(
      reported('stale'),
    );
    expect(driver.finish('w1', { ...ref, fencingToken: { generation: generation + 1, counter } })).toEqual(
      reported('stale'),
    );
    expect(driver.finish('w1', { ...ref, jobId: 'j0000000099990000' })).toEqual(reported('stale'));
  });
});

describe('a finished job that is not settled stays', () => {
  it('when an attempt of it was lost, which may still be reported', () => {
    const driver = begun();
    const jobId = driver.submitOne();
    const lost = driver.assign(jobId, 'w1');
    driver.command({ type: 'loseAttempts', attempts: [lost], reason: '' });
    driver.finish('w1', driver.assign(jobId, 'w1'));
    expect(driver.machine.job(jobId)?.state).toBe('succeeded');
    expect(driver.finish('w1', lost)).toEqual(reported('stale'));
  });

  it('when it failed or expired, which somebody may want to run again', () => {
    const driver = begun();
    const failed = driver.submitOne();
    driver.finish('w1', driver.assign(failed, 'w1'), anEnd('failed'));
    const expired = driver.submitOne({ scheduleToStartTimeoutMs: 10 });
    driver.nowMs += 10;
    driver.command({ type: 'advanceTime' });
    expect([failed, expired].map((jobId) => driver.machine.job(jobId)?.state)).toEqual(['failed', 'expired']);
  });

  it('up to the bounds, as before', () => {
    const driver = begun(4, { maxFinishedJobs: 1 });
    const unsettled = [0, 1].map(() => {
      const jobId = driver.submitOne();
      driver.command({ type: 'loseAttempts', attempts: [driver.assign(jobId, 'w1')], reason: '' });
      driver.finish('w1', driver.assign(jobId, 'w1'));
      return jobId;
    });
    expect(unsettled.map((jobId) => isHere(driver, jobId))).toEqual([false, true]);
    expect(driver.machine.counts().succeeded).toBe(2);
  });
});

describe('a job that has left', () => {
  it('runs again from history under its id: attempts and tokens go on', () => {
    const driver = begun();
    const jobId = driver.complete('w1');
    const { revision } = driver.job(jobId);
    expect(driver.retry(jobId)).toEqual({ type: 'jobChanged', jobId, revision: revision + 1 });
    expect(driver.machine.job(jobId)).toMatchObject({ state: 'ready', finishedAtMs: undefined, retriedAtMs: START_MS });
    expect(driver.machine.counts()).toMatchObject({ succeeded: 0, ready: 1 });
    expectRestorable(driver);
    expect(driver.assign(jobId, 'w1')).toMatchObject({ attempt: 2, fencingToken: { counter: 2 } });
  });

  it('stays when it has ended again, so that the same retry, come late, does not bring back its old record', () => {
    const driver = begun();
    const jobId = driver.complete('w1');
    const ended = driver.job(jobId);
    const retry = { type: 'retryJob', jobId, ifRevision: ended.revision, ended } as const;
    expect(driver.command(retry).type).toBe('jobChanged');
    const again = refused({ code: 'revisionMismatch', revision: ended.revision + 1 });
    expect(driver.command(retry)).toEqual(again);
    driver.finish('w1', driver.assign(jobId, 'w1'));
    expect(driver.command(retry)).toMatchObject({ refusal: { code: 'revisionMismatch' } });
    expect(driver.machine.job(jobId)).toMatchObject({ state: 'succeeded', attempts: [{ attempt: 1 }, { attempt: 2 }] });
  });

  it('is unknown without its record, and with that of another job, of another group, or of one that has not ended', () => {
    const driver = begun();
    const jobId = driver.complete('w1');
    const ended = driver.job(jobId);
    const unknown = (id: string) => refused({ code: 'jobUnknown', jobId: id });
    const retry = (id: string, record?: JobRecord) =>
      driver.command({
        type: 'retryJob',
        jobId: id,
        ifRevision: undefined,
        ...(record === undefined ? {} : { ended: record }),
      });
    expect(retry(jobId)).toEqual(unknown(jobId));
    expect(retry(jobId, { ...ended, state: 'ready' })).toEqual(unknown(jobId));
    expect(retry(jobId, { ...ended, jobId: 'j0000000000010000' })).toEqual(unknown(jobId));
    const foreign = jobId.replace('j00', 'j07');
    expect(retry(foreign, { ...ended, jobId: foreign })).toEqual(unknown(foreign));
    expect(driver.retry(jobId, ended.revision - 1)).toEqual(
      refused({ code: 'revisionMismatch', revision: ended.revision }),
    );
  });

  it('comes back only where there is room for one more', () => {
    const driver = begun(4, { maxUnfinishedJobs: 1 });
    const jobId = driver.complete('w1');
    driver.submitOne();
    expect(driver.retry(jobId)).toEqual(refused({ code: 'tooManyJobs', limit: 1 }));
    expect(isHere(driver, jobId)).toBe(false);
  });

  it('comes back also when it left below level 4, and counts never fall below 0', () => {
    const driver = begun(3, { maxFinishedJobs: 0 });
    const jobId = driver.complete('w1');
    expect(driver.retry(jobId)).toEqual(refused({ code: 'featureLevelTooLow', needed: 4, level: 3 }));
    driver.raiseLevel();
    expect(driver.retry(jobId).type).toBe('jobChanged');
    expect(driver.machine.counts()).toMatchObject({ succeeded: 0, ready: 1 });
    expectRestorable(driver);
  });
});
