import fc from 'fast-check';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { checkpointOf, recordsOf, viewOf } from '../../testing/checkpoint-replicas.spec-support.js';
import { aWorker, Driver } from '../../testing/machine.spec-support.js';
import type { JobId } from '../../model/records/job.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queue.js';
import type { QueueSettings } from '../../model/records/queue.js';

const TWO_A_SECOND = { tokens: 2, perMs: 1_000, burst: 2 };

class RateDriver extends Driver {
  constructor(level?: number) {
    super();
    this.raiseLevel(level);
    this.open(aWorker('w1', { capacity: 1_000 }));
  }

  set(changes: Partial<QueueSettings>) {
    const settings = { ...NO_QUEUE_SETTINGS, ...changes };
    return this.command({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
  }

  /** Submits one job for each letter, with that letter as its key. */
  submitKeys(keys: string): void {
    for (const limitKey of keys) this.submitOne({ limitKey });
  }

  pass(durationMs: number): void {
    this.nowMs += durationMs;
    this.command({ type: 'advanceTime' });
  }

  /** Proposes every ready job, whatever the limits, and returns the keys of the jobs that were assigned. */
  startAll(): string {
    const ready = this.machine.listJobs({ states: ['ready'], queue: '' }, undefined, 1_000);
    const jobIds: JobId[] = ready.map(({ jobId }) => jobId).reverse();
    this.command({ type: 'assignJobs', assignments: jobIds.map((jobId) => this.proposal(jobId, 'w1')) });
    const started = jobIds.map((jobId) => this.job(jobId)).filter(({ state }) => state === 'assigned');
    return started.map(({ spec }) => spec.limitKey ?? '-').join('');
  }

  get storesBuckets(): boolean {
    return [...this.machine.records()].some(({ key }) => key.startsWith('l/'));
  }
}

describe('a rate per key', () => {
  it("doesn't limit jobs without a key", () => {
    const driver = new RateDriver();
    driver.set({ ratePerKey: TWO_A_SECOND });
    for (let count = 0; count < 4; count += 1) driver.submitOne();
    expect(driver.startAll()).toBe('----');
  });

  it('gives each key its burst, and then one start for each new token', () => {
    const driver = new RateDriver();
    driver.submitKeys('aaaabbb');
    driver.set({ ratePerKey: TWO_A_SECOND });
    expect(driver.startAll()).toBe('aabb');
    expect(driver.machine.nextDueMs).toBe(driver.machine.timeMs + 500);
    driver.pass(400);
    expect(driver.startAll()).toBe('');
    driver.pass(100);
    expect(driver.startAll()).toBe('ab');
  });

  it('remembers a key without jobs until its bucket is full, and no longer', () => {
    const driver = new RateDriver();
    driver.set({ ratePerKey: TWO_A_SECOND });
    driver.complete('w1', { limitKey: 'a' });
    driver.submitKeys('aa');
    expect(driver.startAll()).toBe('a');
    driver.pass(500);
    expect(driver.storesBuckets).toBe(true);
    driver.pass(500);
    expect(driver.storesBuckets).toBe(false);
    expect(driver.machine.nextDueMs).toBeUndefined();
  });

  it('is not refilled by a change of the settings, and frees its jobs when it is removed', () => {
    const driver = new RateDriver();
    driver.set({ ratePerKey: TWO_A_SECOND });
    driver.submitKeys('aaaaa');
    driver.startAll();
    driver.set({ ratePerKey: { tokens: 1, perMs: 60_000, burst: 2 }, maxRunningPerKey: 9 });
    expect(driver.startAll()).toBe('');
    driver.command({ type: 'resetQueue', queue: 'default', ifRevision: undefined });
    expect(driver.startAll()).toBe('aaa');
    expect(driver.storesBuckets).toBe(false);
  });

  it('blocks the same jobs on a replica that loads a checkpoint, after any history', () => {
    const rate = fc.record({
      tokens: fc.integer({ min: 1, max: 3 }),
      perMs: fc.constantFrom(100, 700),
      burst: fc.integer({ min: 1, max: 3 }),
    });
    const settings = fc.record(
      { ratePerKey: rate, maxRunningPerKey: fc.nat(4), fair: fc.constant(true as const) },
      { requiredKeys: [] },
    );
    const step = fc.record({
      settings: fc.option(settings, { freq: 2 }),
      keys: fc.constantFrom('', 'a', 'aab', 'bbbc'),
      passMs: fc.nat(300),
      firesTimers: fc.boolean(),
    });
    fc.assert(
      fc.property(fc.array(step), (steps) => {
        const driver = new RateDriver();
        const { machine } = driver;
        for (const each of steps) {
          if (each.settings !== null) driver.set(each.settings);
          driver.startAll();
          if (each.firesTimers) driver.pass(each.passMs);
          else driver.nowMs += each.passMs;
          driver.submitKeys(each.keys);
          machine.checkInvariants();
          const records = recordsOf(checkpointOf(machine.records()));
          const restored = restoreJobsStateMachine({}, machine.appliedSlot, records, machine.stateHash());
          restored.checkInvariants();
          expect(viewOf(restored)).toBe(viewOf(machine));
          expect(restored.nextDueMs).toBe(machine.nextDueMs);
          expect(restored.sharing.isInUse).toBe(machine.sharing.isInUse);
        }
      }),
    );
  });
});

it.each<Partial<QueueSettings>>([{ weight: 1 }, { fair: true }, { ratePerKey: TWO_A_SECOND }, { maxPriority: 0 }])(
  'the queue setting %j needs feature level 11',
  (settings) => {
    expect(new RateDriver(10).set(settings).type).toBe('refused');
    expect(new RateDriver(11).set(settings).type).toBe('queueChanged');
  },
);
