import { neededFeatureLevel } from '../../model/commands/commands.js';
import { CheckpointedReplica } from '../../testing/checkpoint-replicas.spec-support.js';
import { anEnd, aSpec, aWorker, Driver } from '../../testing/machine.spec-support.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import type { QueueSettings } from '../../model/records/queues/queue.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import { offerLabels } from '../../model/records/workers/resources.js';
import { featureLabels } from './worker-features.js';

const GIVEN_BACK = anEnd('lost', { errorType: 'notStarted' });

/** Returns a cluster whose only worker has a capacity of 1 and is full. */
function full({ level = 11, features = ['prefetch'] } = {}): Driver {
  const driver = new Driver();
  driver.raiseLevel(level);
  const labels = { ...featureLabels(features), ...offerLabels({ cpu: 8 }), [CHILD_JOBS_LABEL]: '' };
  driver.open(aWorker('w1', { capacity: 1, labels, handlers: ['resize'] }));
  driver.assign(driver.submitOne(), 'w1');
  return driver;
}

function prefetch(driver: Driver, jobId: JobId): string {
  const reply = driver.command({ type: 'assignJobs', assignments: [driver.proposal(jobId, 'w1', { prefetch: true })] });
  return reply.type === 'jobsAssigned' ? (reply.refusals[0] ?? 'assigned') : reply.type;
}

function firstReady(driver: Driver): JobId {
  return [...driver.machine.readyClasses()][0]?.first().jobId ?? '';
}

describe('a full worker', () => {
  it('prefetches four times its capacity, and is not shown as more than full', () => {
    const driver = full();
    const outcomes = Array.from({ length: 5 }, () => prefetch(driver, driver.submitOne()));
    expect(outcomes).toEqual(['assigned', 'assigned', 'assigned', 'assigned', 'workerFull']);
    expect(driver.machine.worker('w1')).toMatchObject({ capacity: 1, activeAttempts: 1, surplusAttempts: 4 });
    const marks = driver.machine.activeAttempts('w1').map(({ prefetched }) => prefetched);
    expect(marks).toEqual([undefined, true, true, true, true]);
  });

  it.each([
    [1, 1],
    [2, 1],
    [3, 0],
  ])('when %d of its three attempts are ending, shows the planner %d as active', (ending, active) => {
    const driver = full();
    prefetch(driver, driver.submitOne());
    prefetch(driver, driver.submitOne());
    const { machine } = driver;
    const attempts = machine.activeAttempts('w1').slice(0, ending);
    const ends = attempts.map((attempt) => ({ ...attempt, startedAtMs: 1, finishedAtMs: 2, end: anEnd('succeeded') }));
    expect(machine.refills.asIfEnded(ends, () => machine.worker('w1')?.activeAttempts)).toBe(active);
  });

  it('gets no job that was not proposed for prefetching', () => {
    const driver = full();
    expect(() => driver.assign(driver.submitOne(), 'w1')).toThrow('workerFull');
  });

  it('prefetches nothing unless it has announced the feature', () => {
    const driver = full({ features: [] });
    expect(prefetch(driver, driver.submitOne())).toBe('workerFull');
  });

  it('prefetches nothing below feature level 10', () => {
    const driver = full({ level: 9 });
    const jobId = driver.submitOne();
    const assignments = [driver.proposal(jobId, 'w1', { prefetch: true })];
    expect(neededFeatureLevel({ type: 'assignJobs', assignments })).toBe(10);
    expect(driver.machine.prefetching.suits(jobId)).toBe(false);
    expect(prefetch(driver, jobId)).toBe('refused');
  });

  it.each([
    [10, 'workerFull'],
    [11, 'assigned'],
  ])('prefetches a handler job only from feature level 11 (level %d: %s)', (level, outcome) => {
    const driver = full({ level });
    const jobId = driver.submitOne({ task: { kind: 'handler', handler: 'resize', payload: '' } });
    expect(prefetch(driver, jobId)).toBe(outcome);
  });

  it('prefetches jobs whose unique key allows duplicates, even if they share it', () => {
    const driver = full({ level: 16 });
    const jobIds = [1, 2].map(() => driver.submitOne({ uniqueKey: 'index', onDuplicate: 'allow' }));
    expect(jobIds.map((jobId) => prefetch(driver, jobId))).toEqual(['assigned', 'assigned']);
  });

  it('prefetches 64 jobs whatever its capacity if it runs only handlers', () => {
    const driver = new Driver();
    driver.raiseLevel();
    const labels = featureLabels(['prefetch']);
    driver.open(aWorker('w1', { capacity: 1, labels, runsExec: false, handlers: ['resize'] }));
    const task = { kind: 'handler', handler: 'resize', payload: '' } as const;
    for (let count = 0; count < 70; count += 1) prefetch(driver, driver.submitOne({ task }));
    expect(driver.machine.worker('w1')).toMatchObject({ activeAttempts: 1, surplusAttempts: 64 });
  });

  it.each<Partial<JobSpec>>([
    { mode: 'atMostOnce' },
    { maxLostAttempts: 1 },
    { resources: { cpu: 1 } },
    { limitKey: 'customer' },
    { uniqueKey: 'index' },
    { scheduleToStartTimeoutMs: 60_000 },
    { placement: 'consistentHash' },
    { array: { size: 5, maxRunning: 3, maxFailed: 0 } },
    { array: { size: 5, maxRunning: 0, maxFailed: 1 } },
    { broadcast: true },
  ])('prefetches no job with %j', (changes) => {
    const driver = full();
    driver.submitOne(changes);
    expect(prefetch(driver, firstReady(driver))).toBe('workerFull');
  });

  it.each<Partial<QueueSettings>>([
    { maxRunning: 100 },
    { weight: 2 },
    { fair: true },
    { rate: { tokens: 100, perMs: 1_000, burst: 100 } },
    { placement: { policy: 'binPack' } },
  ])('prefetches no job of a queue with %j', (changes) => {
    const driver = full();
    const settings = { ...NO_QUEUE_SETTINGS, ...changes };
    driver.command({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
    expect(prefetch(driver, driver.submitOne())).toBe('workerFull');
  });

  it('prefetches no workflow step below feature level 19', () => {
    const driver = full();
    driver.submitOne({ task: { kind: 'workflow', steps: [{ name: 'a', needs: {}, job: aSpec() }] } });
    expect(prefetch(driver, firstReady(driver))).toBe('workerFull');
  });

  it('prefetches the tasks of an array without limits', () => {
    const driver = full();
    driver.submitOne({ array: { size: 5, maxRunning: 0, maxFailed: 0 } });
    expect(prefetch(driver, firstReady(driver))).toBe('assigned');
  });
});

describe('a prefetched attempt', () => {
  function prefetched() {
    const driver = full();
    const jobId = driver.submitOne({ maxLostAttempts: 2 });
    prefetch(driver, jobId);
    return { driver, jobId, ref: driver.attemptOf(jobId) };
  }

  it('that is given back is no loss, and its job is not prefetched again', () => {
    const { driver, jobId, ref } = prefetched();
    driver.report('w1', ref, { end: GIVEN_BACK });
    expect(driver.job(jobId)).toMatchObject({ state: 'ready', lostAttempts: 0, drainedAttempts: 0 });
    expect(prefetch(driver, jobId)).toBe('workerFull');
  });

  it('is restored from a checkpoint', () => {
    const { driver, jobId } = prefetched();
    const replica = new CheckpointedReplica(driver.replayed());
    replica.flush();
    const { machine } = replica.restored({}, (records) => records);
    expect(machine.activeAttempt(jobId)?.prefetched).toBe(true);
    expect(machine.worker('w1')).toEqual(driver.machine.worker('w1'));
  });

  it('is no loss when its worker leaves', () => {
    const { driver, jobId } = prefetched();
    driver.command({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'left' });
    expect(driver.job(jobId)).toMatchObject({ state: 'ready', lostAttempts: 0 });
  });

  it('is a loss when its worker dies, because it may have started', () => {
    const { driver, jobId } = prefetched();
    driver.command({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'lost' });
    expect(driver.job(jobId)).toMatchObject({ state: 'ready', lostAttempts: 1 });
  });

  it('is a loss once it has started', () => {
    const { driver, jobId, ref } = prefetched();
    driver.start('w1', ref);
    driver.report('w1', ref, { end: GIVEN_BACK });
    expect(driver.job(jobId).lostAttempts).toBe(1);
  });
});

describe('a job that is submitted with a full worker that should prefetch it', () => {
  function assignedCount(driver: Driver, changes: Partial<JobSpec> = {}): number {
    const proposedWorker = { workerId: 'w1', workerIncarnation: 1, prefetch: true } as const;
    const submit = () =>
      driver.command({ type: 'submitJobs', specs: [aSpec(changes)], idempotencyKey: '', proposedWorker });
    return driver.eventsOf(submit).filter(({ type }) => type === 'attemptAssigned').length;
  }

  it('is prefetched by the entry that creates it, up to the worker’s limit', () => {
    const driver = full({ level: 13 });
    expect(Array.from({ length: 5 }, () => assignedCount(driver))).toEqual([1, 1, 1, 1, 0]);
  });

  it('is left to the planner if it may not be prefetched', () => {
    expect(assignedCount(full({ level: 13 }), { mode: 'atMostOnce' })).toBe(0);
  });

  it('does not pass a ready job that waits for the worker', () => {
    const driver = full({ level: 13 });
    driver.submitOne({ queue: 'other', mode: 'atMostOnce' });
    expect(assignedCount(driver)).toBe(0);
  });
});
