import type { KeyLimits } from '../../model/records/queues/queue-key.js';
import { RateDriver } from './key-rates.spec-support.js';

const KEY = { queue: 'default', limitKey: 'a' } as const;
const ONE_A_SECOND = { tokens: 1, perMs: 1_000, burst: 1 };

let driver: RateDriver;

beforeEach(() => {
  driver = new RateDriver();
  driver.set({ maxRunningPerKey: 2 });
});

function setKey(limits: KeyLimits, changes: { queue?: string; limitKey?: string; ifRevision?: number } = {}) {
  return driver.command({ type: 'setQueueKey', ...KEY, limits, ...changes });
}

function pauseKey(changes: { paused?: boolean; forMs?: number; reason?: string; limitKey?: string } = {}) {
  return driver.command({ type: 'pauseQueueKey', ...KEY, paused: true, reason: '', ...changes });
}

function keyRecord(limitKey = 'a') {
  return driver.machine.queueKeys.get('default', limitKey);
}

describe("a key's own limits", () => {
  it.each([
    [1, 'abb'],
    [4, 'aaaabb'],
  ])("let %i of its jobs run where the queue's limit is 2", (maxRunning, started) => {
    driver.submitKeys('aaaaabbb');
    setKey({ maxRunning });
    expect(driver.startAll()).toBe(started);
    expect(keyRecord().block).toBe('keyFull');
  });

  it('limit its rate in a queue without a rate per key', () => {
    setKey({ maxRunning: 9, rate: ONE_A_SECOND });
    driver.submitKeys('aaabb');
    expect(driver.startAll()).toBe('abb');
    expect(keyRecord().block).toBe('keyRateLimited');
    driver.pass(1_000);
    expect(driver.startAll()).toBe('a');
  });

  it("keep its rate and its tokens while the queue's rate per key comes and goes", () => {
    setKey({ maxRunning: 9, rate: { tokens: 3, perMs: 60_000, burst: 3 } });
    driver.set({ maxRunningPerKey: 9, ratePerKey: ONE_A_SECOND });
    driver.submitKeys('aaaabbb');
    expect(driver.startAll()).toBe('aaab');
    driver.set({ maxRunningPerKey: 9 });
    expect(driver.startAll()).toBe('bb');
  });

  it('let the key earn its next token even if the same rate is set again and again', () => {
    setKey({ rate: ONE_A_SECOND });
    driver.submitKeys('aa');
    driver.startAll();
    for (const maxRunning of [5, 6, 7, 8]) {
      driver.pass(250);
      setKey({ maxRunning, rate: ONE_A_SECOND });
    }
    expect(driver.startAll()).toBe('a');
  });

  it("change neither the queue's revision nor its indexes, and leave nothing behind after a reset", () => {
    driver.submitKeys('aaa');
    const before = driver.machine.queue('default')?.revision;
    setKey({ maxRunning: 1, rate: ONE_A_SECOND });
    expect(driver.startAll()).toBe('a');
    expect(driver.machine.queue('default')?.revision).toBe(before);
    driver.command({ type: 'resetQueueKey', ...KEY });
    expect(driver.startAll()).toBe('a');
    expect(driver.storesBuckets).toBe(false);
    expect([...driver.machine.queueKeys.configured('default')]).toEqual([]);
  });

  it('are refused if another revision is expected', () => {
    expect(setKey({ maxRunning: 1 }, { ifRevision: 0 }).type).toBe('queueChanged');
    const { revision } = keyRecord();
    expect(setKey({ maxRunning: 3 }, { ifRevision: 0 })).toMatchObject({ refusal: { code: 'revisionMismatch' } });
    expect(setKey({}, { ifRevision: revision })).toEqual({ type: 'queueChanged', revision: 0 });
  });
});

describe('a paused key', () => {
  it('starts no job until it is resumed, and holds up no other key', () => {
    driver.submitKeys('aab');
    pauseKey({ reason: '429' });
    expect(driver.startAll()).toBe('b');
    expect(keyRecord()).toMatchObject({ paused: true, pauseReason: '429', block: 'keyPaused' });
    pauseKey({ paused: false });
    expect(driver.startAll()).toBe('aa');
  });

  it('resumes by itself at the end of its longest timed pause', () => {
    driver.submitKeys('a');
    for (const forMs of [1_000, 5_000, 2_000]) pauseKey({ forMs });
    driver.pass(4_999);
    expect(driver.startAll()).toBe('');
    driver.pass(1);
    expect(driver.startAll()).toBe('a');
    expect([...driver.machine.queueKeys.configured('default')]).toEqual([]);
  });

  it('stays paused manually when a timed pause ends or its limits are replaced', () => {
    driver.submitKeys('a');
    pauseKey();
    pauseKey({ forMs: 1_000 });
    setKey({});
    driver.pass(1_000);
    expect(driver.startAll()).toBe('');
  });

  it('keeps its remaining time when cluster time is set back', () => {
    pauseKey({ forMs: 1_000 });
    driver.nowMs -= 60_000;
    driver.command({ type: 'resetTime' });
    expect(keyRecord().pausedUntilMs).toBe(driver.machine.timeMs + 1_000);
  });
});

describe('the settings of keys', () => {
  it('need feature level 18', () => {
    driver = new RateDriver(17);
    driver.set({ maxRunningPerKey: 2 });
    expect(pauseKey()).toMatchObject({ refusal: { code: 'featureLevelTooLow', needed: 18 } });
  });

  it('need a queue with maxRunningPerKey, which then has to keep that setting', () => {
    expect(setKey({ maxRunning: 1 }, { queue: 'other' })).toMatchObject({ refusal: { code: 'keysNotTracked' } });
    pauseKey();
    const refused = { refusal: { code: 'keysHaveSettings', count: 1 } };
    expect(driver.set({ fair: true })).toMatchObject(refused);
    expect(driver.command({ type: 'resetQueue', queue: 'default', ifRevision: undefined })).toMatchObject(refused);
    expect(driver.set({ maxRunningPerKey: 5 }).type).toBe('queueChanged');
    expect(keyRecord().paused).toBe(true);
  });

  it('are bounded for the cluster, and one queue leaves room for the others', () => {
    driver = new RateDriver(undefined, { maxKeySettings: 5 });
    driver.set({ maxRunningPerKey: 2 });
    driver.set({ maxRunningPerKey: 2 }, 'other');
    for (const limitKey of 'abcd') pauseKey({ limitKey });
    expect(pauseKey({ limitKey: 'e' })).toMatchObject({ refusal: { limit: 4, queue: 'default' } });
    expect(setKey({ maxRunning: 1 }, { queue: 'other' }).type).toBe('queueChanged');
    expect(setKey({ maxRunning: 1 }, { queue: 'other', limitKey: 'b' })).toMatchObject({
      refusal: { code: 'tooManyKeySettings', limit: 5 },
    });
    expect(setKey({ maxRunning: 1 }).type).toBe('queueChanged');
    expect(pauseKey({ limitKey: 'e', paused: false }).type).toBe('queueChanged');
  });
});
