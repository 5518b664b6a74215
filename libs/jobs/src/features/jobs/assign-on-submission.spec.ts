import type { Command, SubmitJobs } from '../../model/commands/commands.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import type { QueueSettings } from '../../model/records/queues/queue.js';
import { aSpec, aWorker, Driver, refused } from '../../testing/machine.spec-support.js';

const MAIL = { task: { kind: 'handler', handler: 'mail', payload: '' } } as const;

function plain(changes: Partial<JobSpec> = {}): SubmitJobs {
  return { type: 'submitJobs', specs: [aSpec(changes)], idempotencyKey: '' };
}

function withWorker(changes: Partial<JobSpec> = {}): SubmitJobs {
  return { ...plain(changes), proposedWorker: { workerId: 'w1', workerIncarnation: 1 } };
}

function setQueue(changes: Partial<QueueSettings>): Command {
  return { type: 'setQueue', queue: 'default', settings: { ...NO_QUEUE_SETTINGS, ...changes }, ifRevision: undefined };
}

const pause = (queue: string): Command => ({ type: 'pauseQueue', queue, paused: true, reason: '' });

describe('a job that is submitted with a worker', () => {
  let driver: Driver;

  beforeEach(() => {
    driver = new Driver();
    driver.raiseLevel();
    driver.open(aWorker('w1', { capacity: 2 }));
  });

  /** Applies the commands as one log entry, and returns how many jobs it assigned. */
  function assignedBy(...commands: readonly Command[]): number {
    const { events } = driver.apply(...commands.map((command) => driver.envelope(command)));
    return events.filter(({ type }) => type === 'attemptAssigned').length;
  }

  it('is assigned by the entry that creates it', () => {
    expect(driver.eventsOf(() => driver.command(withWorker()))).toMatchObject([
      { type: 'jobSubmitted' },
      { type: 'attemptAssigned', workerId: 'w1', attempt: 1 },
    ]);
    expect(driver.replayed().stateHash()).toBe(driver.machine.stateHash());
  });

  it('needs feature level 13', () => {
    const older = new Driver();
    older.raiseLevel(12);
    expect(older.command(withWorker())).toEqual(refused({ code: 'featureLevelTooLow', needed: 13, level: 12 }));
  });

  it.each<[string, Partial<JobSpec>]>([
    ['of another queue that the worker could run', { queue: 'other' }],
    ['of its own queue that needs another worker', MAIL],
  ])('does not pass a ready job %s', (_case, rival) => {
    driver.submitOne(rival);
    expect(assignedBy(withWorker())).toBe(0);
  });

  it('does not pass a more urgent job that a later command of the entry submits', () => {
    expect(assignedBy(withWorker(), plain({ priority: 5 }))).toBe(0);
  });

  it('is assigned beside ready jobs that are paused, or that share neither its queue nor its worker', () => {
    driver.submitOne({ ...MAIL, queue: 'mail' });
    driver.submitOne({ queue: 'paused' });
    driver.command(pause('paused'));
    expect(assignedBy(withWorker())).toBe(1);
  });

  it('follows a job whose assignment is in the same entry', () => {
    const assignments = [driver.proposal(driver.submitOne(), 'w1')];
    expect(assignedBy(withWorker(), { type: 'assignJobs', assignments })).toBe(2);
  });

  it.each<[string, Command]>([
    ['its queue is paused', pause('default')],
    ['its queue is full', setQueue({ maxRunning: 1 })],
    ['its key is at its limit', setQueue({ maxRunningPerKey: 1 })],
    ['its queue has another placement policy', setQueue({ placement: { policy: 'binPack' } })],
    ['the worker has restarted', { type: 'openAgentSession', worker: aWorker('w1', { incarnation: 2 }), held: [] }],
    ['the worker is full', { type: 'openAgentSession', worker: aWorker('w1', { capacity: 1 }), held: [] }],
  ])('is left to the planner if, by the end of the entry, %s', (_case, change) => {
    expect(assignedBy(withWorker({ limitKey: 'a' }))).toBe(1);
    expect(assignedBy(withWorker({ limitKey: 'a' }), change)).toBe(0);
  });

  it('keeps its delay', () => {
    expect(assignedBy(withWorker({ delayMs: 100 }))).toBe(0);
  });

  it('assigns nothing if the command is resent, repeats an idempotency key, or is a duplicate', () => {
    const submission = { ...plain({ uniqueKey: 'k' }), idempotencyKey: 'key' };
    const amended = { ...withWorker({ uniqueKey: 'k' }), idempotencyKey: 'key' };
    const first = driver.envelope(submission);
    driver.apply(first);
    driver.apply({ ...first, body: amended });
    driver.command(amended);
    driver.command(withWorker({ uniqueKey: 'k' }));
    expect(driver.machine.counts()).toMatchObject({ ready: 1, assigned: 0 });
  });

  it('does not lend its worker to the next job of the entry if it is a duplicate', () => {
    driver.submitOne({ uniqueKey: 'k', delayMs: 100 });
    expect(assignedBy(withWorker({ uniqueKey: 'k' }), plain())).toBe(0);
  });
});
