import { aWorker, anEnd, Driver } from '../../testing/machine.spec-support.js';
import type { CloseWorker } from '../../model/commands/commands.js';
import { LOSS_JITTER_LEVEL } from '../../model/records/feature-levels.js';
import { MAX_EXCUSED_LOSSES, MAX_KEPT_ATTEMPTS } from '../../model/records/options.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';

function withWorkers(): Driver {
  const driver = new Driver();
  driver.open(aWorker('w1'));
  driver.open(aWorker('w2'));
  return driver;
}

const close = (driver: Driver, workerId: string, cause: CloseWorker['cause'], incarnation = 1) =>
  driver.command({ type: 'closeWorker', workerId, incarnation, cause });

const lose = (driver: Driver, jobId: string) =>
  driver.command({ type: 'loseAttempts', attempts: [driver.attemptOf(jobId)], reason: 'unheard for 10 s' });

describe('lost attempt', () => {
  it('makes its job ready again, at its old place and with a new revision', () => {
    const driver = withWorkers();
    const jobId = driver.submitOne();
    const later = driver.submitOne();
    const ref = driver.assign(jobId, 'w1');
    const { revision } = driver.job(jobId);
    const events = driver.eventsOf(() => expect(lose(driver, jobId)).toEqual({ type: 'attemptsLost', lost: 1 }));
    const end = anEnd('lost', { message: 'unheard for 10 s', stdoutTail: '' });
    expect(events).toEqual([
      { type: 'attemptFinished', ...ref, workerId: 'w1', end },
      { type: 'jobRetried', jobId, lostAttempts: 1, drainedAttempts: 0, failedAttempts: 0 },
    ]);
    expect(driver.job(jobId)).toMatchObject({ state: 'ready', lostAttempts: 1, attempts: [{ state: 'lost', end }] });
    expect(driver.job(jobId).revision).toBeGreaterThan(revision);
    const [readyClass] = driver.machine.readyClasses();
    expect([...(readyClass?.jobs() ?? [])].map((job) => job.jobId)).toEqual([jobId, later]);
  });

  it('is followed by one with a higher token', () => {
    const driver = withWorkers();
    const jobId = driver.submitOne();
    const first = driver.assign(jobId, 'w1');
    lose(driver, jobId);
    const second = driver.assign(jobId, 'w2');
    expect(second.attempt).toBe(2);
    expect(second.fencingToken.counter).toBeGreaterThan(first.fencingToken.counter);
  });

  it.each([1, 2, 3])('fails its job as the last of %i that may be lost', (maxLostAttempts) => {
    const driver = withWorkers();
    const jobId = driver.submitOne({ maxLostAttempts });
    for (let lost = 1; lost <= maxLostAttempts; lost += 1) {
      expect(driver.job(jobId).state).toBe('ready');
      driver.assign(jobId, 'w1');
      lose(driver, jobId);
    }
    const job = driver.job(jobId);
    expect(job).toMatchObject({ state: 'failed', lostAttempts: maxLostAttempts });
    expect(job.attempts.at(-1)?.end?.message).toContain('maxLostAttempts');
  });

  it('fails a job that may run at most once, and says why', () => {
    const driver = withWorkers();
    const jobId = driver.submitOne({ mode: 'atMostOnce' });
    driver.assign(jobId, 'w1');
    lose(driver, jobId);
    expect(driver.job(jobId)).toMatchObject({ state: 'failed', lostAttempts: 1 });
    expect(driver.job(jobId).attempts[0]?.end?.message).toContain('atMostOnce');
  });

  it('runs a job again whose mode is atLeastOnce', () => {
    const driver = withWorkers();
    const jobId = driver.submitOne({ mode: 'atLeastOnce' });
    driver.assign(jobId, 'w1');
    lose(driver, jobId);
    expect(driver.job(jobId).state).toBe('ready');
  });

  it('cancels a job that was being cancelled', () => {
    const driver = withWorkers();
    const jobId = driver.submitOne();
    driver.assign(jobId, 'w1');
    driver.command({ type: 'cancelJob', jobId, reason: 'enough' });
    lose(driver, jobId);
    expect(driver.job(jobId)).toMatchObject({ state: 'cancelled', cancelReason: 'enough' });
  });

  it('is not lost again, nor when it ended, nor by another token', () => {
    const driver = withWorkers();
    const jobId = driver.submitOne();
    const ref = driver.assign(jobId, 'w1');
    const wrong = { ...ref, fencingToken: { generation: 0, counter: 99 } };
    const unknown = { ...ref, jobId: 'unknown' };
    const twice = driver.command({ type: 'loseAttempts', attempts: [wrong, unknown, ref, ref], reason: '' });
    expect(twice).toEqual({ type: 'attemptsLost', lost: 1 });
    expect(driver.job(jobId).lostAttempts).toBe(1);
  });

  it(`is kept in the record as one of the last ${MAX_KEPT_ATTEMPTS}`, () => {
    const driver = withWorkers();
    const jobId = driver.submitOne({ maxLostAttempts: 100 });
    for (let lost = 1; lost <= 20; lost += 1) {
      driver.assign(jobId, 'w1');
      lose(driver, jobId);
    }
    const kept = driver.job(jobId).attempts.map((attempt) => attempt.attempt);
    expect(kept).toEqual(Array.from({ length: MAX_KEPT_ATTEMPTS }, (_, at) => 5 + at));
  });
});

describe('a job that loses one attempt after the other', () => {
  const newest = (): Driver => {
    const driver = withWorkers();
    driver.raiseLevel();
    return driver;
  };

  /** Loses attempts until the job finishes. Returns how long the job waited after each loss. */
  function waits(driver: Driver, jobId: string, loseOne: () => void): number[] {
    const found: number[] = [];
    for (;;) {
      driver.assign(jobId, 'w1');
      loseOne();
      const { state, waitsUntilMs = driver.nowMs } = driver.job(jobId);
      if (state === 'failed') return found;
      found.push(waitsUntilMs - driver.nowMs);
      driver.nowMs = waitsUntilMs;
      driver.command({ type: 'advanceTime' });
    }
  }

  const LONGEST_WAITS_MS = [0, 500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000];

  it('runs again at once after the first loss, then waits between a tenth and all of a delay that doubles', () => {
    const driver = newest();
    const waitsOfJobs = Array.from({ length: 50 }, () => {
      const jobId = driver.submitOne({ maxLostAttempts: 10 });
      return waits(driver, jobId, () => lose(driver, jobId));
    });
    for (const [loss, longestMs] of LONGEST_WAITS_MS.entries()) {
      const waitsMs = waitsOfJobs.map((it) => it[loss] ?? NaN);
      expect(Math.min(...waitsMs)).toBeGreaterThanOrEqual(longestMs / 10);
      expect(Math.min(...waitsMs)).toBeLessThanOrEqual(longestMs / 4);
      expect(Math.max(...waitsMs)).toBeGreaterThanOrEqual(longestMs * 0.75);
      expect(Math.max(...waitsMs)).toBeLessThanOrEqual(longestMs);
    }
  });

  it('waits for the whole delay below the feature level of the jitter', () => {
    const driver = withWorkers();
    driver.raiseLevel(LOSS_JITTER_LEVEL - 1);
    const jobId = driver.submitOne({ maxLostAttempts: 10 });
    expect(waits(driver, jobId, () => lose(driver, jobId))).toEqual(LONGEST_WAITS_MS);
  });

  it.each([
    [LOSS_JITTER_LEVEL - 1, 10],
    [LOSS_JITTER_LEVEL, 1],
  ])(
    'at level %i, a job that kills its worker among nine jobs of 50 ms makes %i of the ten fail',
    (level, failures) => {
      const driver = new Driver();
      driver.raiseLevel(level);
      driver.open(aWorker('w1', { capacity: 10 }));
      const jobIds = Array.from({ length: 10 }, () => driver.submitOne({ maxLostAttempts: 5 }));
      const jobsIn = (state: string) => jobIds.filter((jobId) => driver.job(jobId).state === state);
      while (jobsIn('ready').length + jobsIn('waiting').length > 0) {
        const running = jobsIn('ready').map((jobId) => driver.assign(jobId, 'w1'));
        const isKilled = running.some(({ jobId }) => jobId === jobIds[0]);
        for (const attempt of running) driver.report('w1', attempt, { end: anEnd(isKilled ? 'lost' : 'succeeded') });
        driver.nowMs += 50;
        driver.command({ type: 'advanceTime' });
      }
      expect(jobsIn('failed')).toEqual(jobIds.slice(0, failures));
    },
  );

  it('never waited below the feature level', () => {
    const driver = withWorkers();
    const jobId = driver.submitOne({ maxLostAttempts: 4 });
    expect(waits(driver, jobId, () => lose(driver, jobId))).toEqual([0, 0, 0]);
  });

  it('does not wait, nor fail, when its workers were drained', () => {
    const driver = newest();
    const jobId = driver.submitOne({ maxLostAttempts: 2 });
    for (const workerId of ['w1', 'w2', 'w1']) {
      const ref = driver.assign(jobId, workerId);
      const word = { scheduling: 'draining', evictAtMs: undefined, incarnation: 1, reason: 'no disk' } as const;
      driver.command({ type: 'setWorkerScheduling', workerId, ...word });
      driver.report(workerId, ref, { end: anEnd('lost') });
      expect(driver.job(jobId).state).toBe('ready');
      driver.command({ type: 'setWorkerScheduling', workerId, ...word, scheduling: 'active' });
    }
  });

  it('neither waits nor fails for losses that its hosts caused, until there are too many of them', () => {
    const driver = newest();
    const jobId = driver.submitOne({ maxLostAttempts: 3 });
    const loseToHost = () => driver.report('w1', driver.attemptOf(jobId), { end: anEnd('lost'), causedByHost: true });
    const hasWaited = waits(driver, jobId, loseToHost).map((waitMs) => waitMs > 0);
    expect(hasWaited).toEqual([...Array<boolean>(MAX_EXCUSED_LOSSES).fill(false), false, true]);
    expect(driver.job(jobId)).toMatchObject({ drainedAttempts: MAX_EXCUSED_LOSSES, lostAttempts: 3 });
  });

  it('waits longer each time, but never fails, when its coordinator cannot deliver it', () => {
    const driver = newest();
    const jobId = driver.submitOne({ mode: 'atMostOnce', maxLostAttempts: 1 });
    const waitsMs = [1, 2, 3].map(() => {
      driver.report('w1', driver.assign(jobId, 'w1'), { end: anEnd('lost'), undeliveredBy: 'c1' });
      const waitMs = (driver.job(jobId).waitsUntilMs ?? 0) - driver.nowMs;
      driver.nowMs += waitMs;
      driver.command({ type: 'advanceTime' });
      return waitMs;
    });
    expect(waitsMs).toEqual([500, 1_000, 2_000]);
    expect(driver.job(jobId)).toMatchObject({ state: 'ready', lostAttempts: 0, drainedAttempts: 0 });
  });

  it('keeps its attempt if a coordinator that the worker has left calls the attempt undelivered', () => {
    const driver = newest();
    const jobId = driver.submitOne({ mode: 'atMostOnce' });
    driver.report('w1', driver.assign(jobId, 'w1'), { end: anEnd('lost'), undeliveredBy: 'c2' });
    expect(driver.job(jobId).state).toBe('assigned');
  });

  it('fails if it may run at most once, even if its host caused the loss', () => {
    const driver = newest();
    const jobId = driver.submitOne({ mode: 'atMostOnce' });
    driver.report('w1', driver.assign(jobId, 'w1'), { end: anEnd('lost'), causedByHost: true });
    expect(driver.job(jobId).state).toBe('failed');
  });

  it.each([
    [true, 'notStarted', 'ready'],
    [false, 'notStarted', 'failed'],
    [true, 'hostFailed', 'failed'],
  ])('and may run at most once (newest level: %s, %s) is %s', (isNewest, errorType, state) => {
    const driver = isNewest ? newest() : withWorkers();
    const jobId = driver.submitOne({ mode: 'atMostOnce' });
    driver.report('w1', driver.assign(jobId, 'w1'), { end: anEnd('lost', { errorType }) });
    expect(driver.job(jobId).state).toBe(state);
  });

  it.each([
    [12, 'failed'],
    [13, 'ready'],
  ])('and may run at most once, but has never sent its request, is at level %i %s', (level, state) => {
    const driver = withWorkers();
    driver.raiseLevel(level);
    const jobId = driver.submitOne({ mode: 'atMostOnce' });
    const ref = driver.assign(jobId, 'w1');
    driver.report('w1', ref, { startedAtMs: 1 });
    driver.report('w1', ref, { startedAtMs: 1, end: anEnd('lost', { errorType: 'notSent' }) });
    expect(driver.job(jobId).state).toBe(state);
  });

  it('is known by the workers that lost it', () => {
    const driver = newest();
    const jobId = driver.submitOne();
    const ready = () => [...driver.machine.readyClasses()].flatMap((it) => [it.first(), ...it.jobs()]);
    expect(ready()[0]).not.toHaveProperty('lostOn');
    driver.assign(jobId, 'w1');
    lose(driver, jobId);
    expect(ready()).toMatchObject([{ lostOn: ['w1'] }, { lostOn: ['w1'] }]);
  });
});

describe('closeWorker', () => {
  it.each([
    ['left', 'left'],
    ['lost', 'lost'],
    ['guardEnded', 'lost'],
  ] as const)('for cause %s loses what the worker ran, in order of token, and leaves others alone', (cause, state) => {
    const driver = withWorkers();
    const first = driver.submitOne();
    const second = driver.submitOne();
    const elsewhere = driver.submitOne();
    driver.assign(second, 'w1');
    driver.assign(first, 'w1');
    driver.assign(elsewhere, 'w2');
    const events = driver.eventsOf(() => expect(close(driver, 'w1', cause)).toEqual({ type: 'workerClosed' }));
    expect(events.flatMap((event) => (event.type === 'jobRetried' ? [event.jobId] : []))).toEqual([second, first]);
    expect(events.at(-1)).toEqual({ type: 'workerChanged', workerId: 'w1', incarnation: 1, state });
    expect(driver.machine.worker('w1')).toMatchObject({ state, activeAttempts: 0 });
    expect([first, second, elsewhere].map((jobId) => driver.job(jobId).state)).toEqual(['ready', 'ready', 'assigned']);
  });

  describe('of a job that may run at most once', () => {
    function closed(cause: CloseWorker['cause'], { started = false } = {}) {
      const driver = withWorkers();
      const jobId = driver.submitOne({ mode: 'atMostOnce' });
      const ref = driver.assign(jobId, 'w1');
      if (started) driver.start('w1', ref);
      close(driver, 'w1', cause);
      return driver.job(jobId).state;
    }

    it('lets it run elsewhere when the worker leaves without having started it', () => {
      expect(closed('left')).toBe('ready');
    });

    it('fails it when it may have begun', () => {
      expect([closed('left', { started: true }), closed('lost'), closed('guardEnded')]).toEqual([
        'failed',
        'failed',
        'failed',
      ]);
    });
  });

  it('does nothing to a newer incarnation', () => {
    const driver = withWorkers();
    driver.open(aWorker('w1', { incarnation: 3 }));
    const jobId = driver.submitOne();
    driver.assign(jobId, 'w1');
    expect(driver.eventsOf(() => close(driver, 'w1', 'guardEnded', 2))).toEqual([]);
    expect(driver.machine.worker('w1')?.state).toBe('online');
    expect(driver.job(jobId).state).toBe('assigned');
  });

  it('does nothing the second time', () => {
    const driver = withWorkers();
    close(driver, 'w1', 'lost');
    expect(driver.eventsOf(() => close(driver, 'w1', 'left'))).toEqual([]);
    expect(driver.machine.worker('w1')?.state).toBe('lost');
  });

  it('refuses an unknown worker', () => {
    const refusal = { code: 'workerUnknown', workerId: 'w9' };
    expect(close(withWorkers(), 'w9', 'lost')).toEqual({ type: 'refused', refusal });
  });

  describe('when the worker was lost, and how many jobs moved', () => {
    /**
     * Starts three jobs on worker w1, one of them `atMostOnce`. Then declares the first job's attempt lost, and takes
     * the worker offline with the given `cause`.
     */
    function lost(driver: Driver, cause: CloseWorker['cause']) {
      const modes = ['oneLiveHolder', 'oneLiveHolder', 'atMostOnce'] as const;
      const jobIds = modes.map((mode) => driver.submitOne({ mode }));
      for (const jobId of jobIds) driver.assign(jobId, 'w1');
      lose(driver, jobIds[0] ?? '');
      driver.nowMs += 7_000;
      close(driver, 'w1', cause);
      return driver.machine.worker('w1');
    }

    it('is kept until it is back', () => {
      const driver = withWorkers();
      driver.raiseLevel();
      expect(lost(driver, 'lost')).toMatchObject({ state: 'lost', lostAtMs: driver.nowMs, movedJobs: 2 });
      const restored = restoreJobsStateMachine(driver.options, driver.machine.appliedSlot, [
        ...driver.machine.records(),
      ]);
      expect(restored.worker('w1')).toEqual(driver.machine.worker('w1'));
      driver.open(aWorker('w1'));
      expect(driver.machine.worker('w1')).toMatchObject({ state: 'online', lostAtMs: undefined, movedJobs: 0 });
    });

    it('is not reported for a worker that left, and is not part of the state below level 7', () => {
      const driver = withWorkers();
      expect(lost(driver, 'lost')).toMatchObject({ state: 'lost', lostAtMs: undefined, movedJobs: 0 });
      const newer = withWorkers();
      newer.raiseLevel();
      expect(lost(newer, 'left')).toMatchObject({ state: 'left', lostAtMs: undefined, movedJobs: 0 });
    });
  });

  it('keeps a bounded number of records, those gone last', () => {
    const driver = new Driver({ maxOfflineWorkers: 2 });
    for (const workerId of ['w1', 'w2', 'w3', 'w4']) driver.open(aWorker(workerId));
    close(driver, 'w2', 'lost');
    close(driver, 'w1', 'lost');
    driver.open(aWorker('w2'));
    close(driver, 'w3', 'left');
    close(driver, 'w2', 'lost');
    expect(driver.machine.workers().map((worker) => worker.workerId)).toEqual(['w2', 'w3', 'w4']);
    expect(driver.machine.worker('w1')).toBeUndefined();
  });
});
