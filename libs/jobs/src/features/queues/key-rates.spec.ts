import type { QueueSettings } from '../../model/records/queues/queue.js';
import { RateDriver } from './key-rates.spec-support.js';

const TWO_A_SECOND = { tokens: 2, perMs: 1_000, burst: 2 };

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

  it("returns all of a key's tokens at the end of a fixed window, which begins with that key's first start", () => {
    const driver = new RateDriver();
    driver.set({ ratePerKey: { ...TWO_A_SECOND, fixedWindow: true } });
    driver.submitKeys('a');
    expect(driver.startAll()).toBe('a');
    driver.pass(600);
    driver.submitKeys('aaaabbb');
    expect(driver.startAll()).toBe('abb');
    driver.pass(400);
    expect(driver.startAll()).toBe('aa');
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
});

it.each<Partial<QueueSettings>>([{ weight: 1 }, { fair: true }, { ratePerKey: TWO_A_SECOND }, { maxPriority: 0 }])(
  'the queue setting %j needs feature level 11',
  (settings) => {
    expect(new RateDriver(10).set(settings).type).toBe('refused');
    expect(new RateDriver(11).set(settings).type).toBe('queueChanged');
  },
);
