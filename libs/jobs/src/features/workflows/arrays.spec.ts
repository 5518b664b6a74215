import { aWorker } from '../../testing/machine.spec-support.js';
import type { JobId, JobRecord } from '../../model/records/jobs/job.js';
import { ChildStates } from '../../model/records/workflows/child-states.js';
import { anArray, WorkflowDriver, aWorkflowWorker } from './workflows.spec-support.js';

describe('an array', () => {
  it('of a million is a few kilobytes of checkpoint, and only array tasks with something to report leave a record', () => {
    const driver = new WorkflowDriver();
    const id = driver.submitOne(anArray(1_000_000));
    expect(JSON.stringify([...driver.machine.records()]).length).toBeLessThan(20_000);
    expect(driver.eventsOf(() => driver.run(id, 0)).map(({ type }) => type)).toEqual([
      'attemptAssigned',
      'jobProgressed',
      'jobProgressed',
    ]);
    driver.run(id, 1, 'failed');
    driver.run(id, 2, 'succeeded', '7');
    expect(driver.retired.map(({ part }) => part?.index)).toEqual([1, 2]);
    const lost = driver.assign(driver.part(id, 3), 'w1');
    driver.command({ type: 'loseAttempts', attempts: [lost], reason: '' });
    driver.command({ type: 'cancelJob', jobId: id, reason: '' });
    expect(driver.machine.listJobs({ states: ['cancelled'], queue: '', parent: id }, undefined, 9)).toMatchObject([
      { jobId: lost.jobId },
    ]);
    expect(new ChildStates(1_000_000, driver.job(id).parts?.states).counts).toMatchObject({
      succeeded: 2,
      failed: 1,
      cancelled: 999_997,
    });
  });

  it.each([false, true])(
    'a search for child jobs finds the unfinished tasks of a very large array (oldest first: %s)',
    (oldestFirst) => {
      const driver = new WorkflowDriver();
      const before = driver.submitOne({ queue: 'mail' });
      const id = driver.submitOne({ ...anArray(1_000_000, 2), queue: 'mail' });
      const after = driver.submitOne({ queue: 'mail' });
      for (let count = 0; count < 3; count += 1) driver.submitOne({ queue: 'other' });
      driver.run(id, 0);
      driver.assign(driver.part(id, 1), 'w1');
      const expected = [before, driver.part(id, 1), after, driver.part(id, 2)];
      // The index of the queue lacks those tasks. Without a queue, the search walks all jobs, which include them.
      for (const queue of ['mail', '']) {
        const filter = { states: ['ready', 'assigned'], queue, childJobs: true, oldestFirst } as const;
        const found: JobRecord[] = [];
        let cursor: JobId | undefined;
        do {
          const page = driver.machine.findJobs(filter, cursor, 3, Infinity);
          found.push(...page.jobs.filter(({ spec }) => spec.queue === 'mail'));
          cursor = page.next;
        } while (cursor !== undefined);
        expect(found.map(({ jobId }) => jobId)).toEqual(oldestFirst ? expected : [...expected].reverse());
      }
    },
  );

  it('keeps to maxRunning, ends the rest at maxFailed, and is retried without what succeeded', () => {
    const driver = new WorkflowDriver();
    const id = driver.submitOne(anArray(5, 2, 2));
    driver.run(id, 0, 'failed');
    expect(driver.states(id)).toBe('running: failed ready ready waiting waiting');
    driver.run(id, 1);
    driver.run(id, 3, 'failed');
    expect(driver.states(id)).toBe('failed: failed succeeded cancelled failed cancelled');
    driver.retry(id);
    expect(driver.states(id)).toBe('running: ready succeeded ready waiting waiting');
  });

  it('retries one array task, though others have reached maxFailed and its time has expired', () => {
    const driver = new WorkflowDriver();
    const jobId = driver.submitOne({ ...anArray(2, 1, 1), expiresAtMs: driver.nowMs + 10 });
    driver.pass(20);
    driver.command({ type: 'retryJob', jobId, part: 1, ifRevision: undefined });
    driver.run(jobId, 1);
    expect(driver.states(jobId)).toBe('failed: failed succeeded');
  });

  it('is one job to notifications', () => {
    const driver = new WorkflowDriver();
    const notification = { to: ['mailto:a'], on: ['failed'], queue: '', schedule: '', labels: {} } as const;
    driver.command({ type: 'setNotification', name: 'ops', notification, keepsKey: true });
    const jobId = driver.submitOne(anArray(2));
    for (const index of [0, 1]) driver.run(jobId, index, 'failed');
    expect(driver.machine.notifications.outbox()).toMatchObject([
      { incident: { count: 1, facts: { job: { jobId, message: '2 of 2 failed' } } } },
    ]);
  });

  it('in a full cluster below feature level 12 goes on when there is room', () => {
    const driver = new WorkflowDriver({ maxUnfinishedJobs: 2 }, 11);
    const other = driver.submitOne();
    const id = driver.submitOne(anArray(2));
    driver.command({ type: 'cancelJob', jobId: other, reason: '' });
    expect(driver.states(id)).toBe('running: waiting waiting');
    driver.pass(1_000);
    expect(driver.states(id)).toBe('running: ready waiting');
  });
});

it('a broadcast has one child job per matching worker, which fails when that worker goes offline', () => {
  const driver = new WorkflowDriver();
  for (const worker of [aWorkflowWorker('w2'), aWorkflowWorker('w3'), aWorker('old')]) driver.open(worker);
  const id = driver.submitOne({ broadcast: true, ...anArray(0, 2) });
  expect(() => driver.run(id, 1)).toThrow('workerUnfit');
  for (const workerId of ['w3', 'w2']) driver.command({ type: 'closeWorker', workerId, incarnation: 1, cause: 'lost' });
  driver.run(id, 0);
  expect(driver.states(id)).toBe('failed: succeeded failed failed');
});
