import { checkpointOf, CheckpointedReplica, recordsOf, viewOf } from '../testing/checkpoint-replicas.spec-support.js';
import { aNode, anEnd, aSpec, aWorker, DriverWithoutCheckpoints, START_MS } from '../testing/machine.spec-support.js';
import { MAX_CLIENT_SESSIONS, MAX_KEPT_ATTEMPTS } from '../model/records/options.js';
import type { JobsOptions } from '../model/records/options.js';
import { NO_QUEUE_SETTINGS } from '../model/records/queues/queue.js';
import { readOne } from '../record-declarations/shape.js';
import type { CheckedJobsStateMachine } from '../state-machine/state-machine.js';
import { createJobsStateMachine, restoreJobsStateMachine } from '../state-machine/state-machine.js';
import { checkpointKey } from '../model/rows/checkpoint-keys.js';
import { stateCounters } from '../model/jobs-state.js';

/**
 * Takes the checkpoint records that changed since the last call, and returns their values by key. A deleted record has
 * the value undefined.
 */
function taken(machine: CheckedJobsStateMachine): Map<string, unknown> {
  return new Map(machine.takeChanges().map(({ key, value }) => [key, value]));
}

/** Restores a new machine from a checkpoint of `machine`. */
function restored(machine: CheckedJobsStateMachine, options: Partial<JobsOptions> = {}): CheckedJobsStateMachine {
  const records = recordsOf(checkpointOf(machine.records()));
  const other = restoreJobsStateMachine(options, machine.appliedSlot, records, machine.stateHash());
  other.checkInvariants();
  expect(viewOf(other)).toBe(viewOf(machine));
  return other;
}

describe('changes of the state', () => {
  it('are those of the pages in which something changed, whatever the size of the state', () => {
    const driver = new DriverWithoutCheckpoints();
    driver.open(aWorker('w1'));
    const jobIds = driver.submit(...Array.from({ length: 1_000 }, () => aSpec()));
    expect(driver.machine.changedCount).toBeGreaterThanOrEqual(1_000);
    expect(driver.machine.takeChanges().filter(({ key }) => key.startsWith('j/'))).toHaveLength(32);
    driver.assign(jobIds[300] as string, 'w1');
    expect(driver.machine.changedCount).toBeLessThan(50);
    expect([...taken(driver.machine).keys()]).toEqual([checkpointKey('j', 10), checkpointKey('s', 1), 'c']);
  });

  it('are of the slot at which they were taken, whenever they are read', () => {
    const readAt = (later: boolean) => {
      const driver = new DriverWithoutCheckpoints();
      driver.open(aWorker('w1'));
      const settings = { ...NO_QUEUE_SETTINGS, rate: { tokens: 1, perMs: 10, burst: 5 } };
      driver.command({ type: 'setQueue', queue: 'q', settings, ifRevision: undefined });
      driver.command({ type: 'registerNode', node: aNode('n1') });
      const jobIds = driver.submit(...Array.from({ length: 70 }, () => aSpec({ queue: 'q' })));
      const running = driver.assign(jobIds[3] as string, 'w1');
      const changes = driver.machine.takeChanges();
      const read = () => JSON.stringify(changes.map(({ key, value }) => [key, value]));
      const atOnce = later ? '' : read();
      driver.finish('w1', running);
      driver.assign(jobIds[40] as string, 'w1');
      driver.command({ type: 'cancelJob', jobId: jobIds[50] as string, reason: 'late' });
      driver.command({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'left' });
      return later ? read() : atOnce;
    };
    expect(readAt(true)).toBe(readAt(false));
  });

  it('omit a job that was added and removed, and delete a page whose last job was removed', () => {
    const driver = new DriverWithoutCheckpoints({ maxFinishedJobs: 0 });
    driver.open(aWorker('w1'));
    const early = driver.submitOne();
    driver.machine.takeChanges();
    driver.finish('w1', driver.assign(early, 'w1'));
    driver.complete('w1');
    const changes = taken(driver.machine);
    expect([changes.has(checkpointKey('j', 1)), changes.get(checkpointKey('j', 1))]).toEqual([true, undefined]);
    driver.complete('w1');
    expect(taken(driver.machine).has(checkpointKey('j', 1))).toBe(false);
  });

  it('include a worker and a node that were dropped and came back', () => {
    const driver = new DriverWithoutCheckpoints({ maxOfflineWorkers: 0, maxNodes: 1 });
    const close = { type: 'closeWorker', workerId: 'w1', incarnation: 9, cause: 'left' } as const;
    driver.open(aWorker('w1'));
    driver.command({ type: 'registerNode', node: aNode('n1') });
    driver.machine.takeChanges();
    driver.command(close);
    driver.open(aWorker('w1', { incarnation: 2 }));
    driver.command({ type: 'registerNode', node: aNode('n2') });
    driver.command({ type: 'registerNode', node: aNode('n1') });
    const changes = taken(driver.machine);
    expect(changes.get(checkpointKey('w', 1))).toEqual([1, expect.anything()]);
    expect(changes.get(checkpointKey('n', 1))).toEqual([1, expect.anything()]);
    // Closing the session removes the worker, so its checkpoint page must be reported as deleted. If a worker then
    // comes and goes between two checkpoints, the deletion must not be reported again.
    driver.command(close);
    const gone = taken(driver.machine);
    expect([gone.has(checkpointKey('w', 1)), gone.get(checkpointKey('w', 1))]).toEqual([true, undefined]);
    driver.open(aWorker('w1'));
    driver.command(close);
    expect(taken(driver.machine).has(checkpointKey('w', 1))).toBe(false);
    restored(driver.machine, driver.options);
  });

  it('include the slot of an entry that changed nothing', () => {
    const driver = new DriverWithoutCheckpoints();
    driver.submitOne();
    driver.machine.takeChanges();
    expect(driver.machine.changedCount).toBe(0);
    driver.apply();
    expect(driver.machine.changedCount).toBe(1);
    const [change] = driver.machine.takeChanges();
    expect(change?.key).toBe('c');
    expect(readOne(stateCounters, change?.value)).toMatchObject({ slot: 2, timeMs: START_MS, featureLevel: 3 });
  });

  it('that nobody takes hold no more than the state', () => {
    const driver = new DriverWithoutCheckpoints({ maxFinishedJobs: 2 });
    driver.open(aWorker('w1'));
    for (let round = 0; round < 30; round += 1) driver.complete('w1');
    // The few commands above must leave little for the next checkpoint to write. The limit of 8 covers four changed
    // objects (one session, one worker and two jobs), the checkpoint records that hold them, and the record of
    // counters.
    expect(driver.machine.changedCount).toBeLessThanOrEqual(8);
  });

  it('of an empty machine are none', () => {
    const machine = createJobsStateMachine();
    expect(machine.changedCount).toBe(0);
    expect(machine.takeChanges()).toEqual([]);
    expect([...machine.records()]).toEqual([]);
  });
});

describe('a restored state', () => {
  it('has its records in order of keys, jobs by creation', () => {
    const driver = new DriverWithoutCheckpoints();
    driver.submit(...Array.from({ length: 40 }, () => aSpec()));
    driver.open(aWorker('w2'));
    driver.open(aWorker('w1'));
    driver.command({ type: 'registerNode', node: aNode('n1') });
    driver.command({ type: 'submitJobs', specs: [aSpec()], idempotencyKey: 'k' });
    const keys = Array.from(driver.machine.records(), ({ key }) => key);
    expect(keys).toEqual(keys.slice().sort());
    expect(new Set(keys.map((key) => key.slice(0, 1)))).toEqual(new Set(['c', 'j', 'k', 'n', 's', 'w']));
  });

  it('keeps active attempts in order of assignment, also on a worker that restarted with less capacity', () => {
    const driver = new DriverWithoutCheckpoints();
    driver.open(aWorker('w1', { capacity: 3 }));
    const [first, second, third] = driver.submit(aSpec(), aSpec(), aSpec()) as [string, string, string];
    const held = [third, first, second].map((jobId) => driver.assign(jobId, 'w1'));
    driver.open(aWorker('w1', { capacity: 1, incarnation: 2 }), held);
    const machine = restored(driver.machine);
    const jobIds = machine.activeAttempts('w1').map(({ jobId }) => jobId);
    expect(jobIds).toEqual([third, first, second]);
    const lost = driver.envelope({ type: 'closeWorker', workerId: 'w1', incarnation: 2, cause: 'lost' });
    expect(machine.apply(machine.appliedSlot + 1, [lost])).toEqual(driver.apply(lost));
  });

  it('keeps the last attempts with their numbers', () => {
    const driver = new DriverWithoutCheckpoints();
    driver.open(aWorker('w1'));
    const jobId = driver.submitOne({ maxLostAttempts: 100 });
    for (let round = 0; round < MAX_KEPT_ATTEMPTS + 3; round += 1) {
      driver.report('w1', driver.assign(jobId, 'w1'), { end: anEnd('lost') });
    }
    driver.assign(jobId, 'w1');
    expect(restored(driver.machine).job(jobId)?.attempts).toHaveLength(MAX_KEPT_ATTEMPTS);
  });

  it('evicts the session that is unused for longest, as the original does', () => {
    const driver = new DriverWithoutCheckpoints();
    const command = { type: 'cancelJob', jobId: 'nobody', reason: '' } as const;
    const from = (at: number, sequence = 1) => {
      const origin = { nodeId: `c${at}`, incarnation: 1, sequence, acknowledgedBelow: 1 };
      return driver.envelope(command, { origin });
    };
    const all = Array.from({ length: MAX_CLIENT_SESSIONS }, (_, at) => from((at * 7) % MAX_CLIENT_SESSIONS));
    for (let at = 0; at < all.length; at += 256) driver.apply(...all.slice(at, at + 256));
    driver.apply(from(0, 2));
    const replica = new CheckpointedReplica(driver.machine);
    replica.flush();
    const other = replica.restored({}, (records) => records.reverse());
    for (const envelope of [from(5_000), from(0, 2), from(1, 2), from(7), from(6_000)]) {
      expect(other.machine.apply(other.machine.appliedSlot + 1, [envelope])).toEqual(driver.apply(envelope));
      expect(other.machine.stateHash()).toBe(driver.machine.stateHash());
    }
    other.flush();
    expect(other.seen.get('gone s')).toBeGreaterThan(1);
  });
});
