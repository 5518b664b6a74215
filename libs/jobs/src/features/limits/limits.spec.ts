import { restoreJobsStateMachine } from '../../index.js';
import type { Command } from '../../model/commands/commands.js';
import type { JobId } from '../../model/records/jobs/job.js';
import type { JobsOptions } from '../../model/records/options.js';
import { MAX_LIMITS_PER_QUEUE } from '../../model/records/queues/limit.js';
import type { LimitSettings } from '../../model/records/queues/limit.js';
import { aSpec } from '../../testing/machine.spec-support.js';
import { RateDriver } from '../queues/key-rates.spec-support.js';

const name = 'customer';
const ONE_A_SECOND = { tokens: 1, perMs: 1_000, burst: 1 };

class LimitDriver extends RateDriver {
  constructor(options: Partial<JobsOptions> = {}) {
    super(undefined, options);
  }

  setLimit(changes: Partial<LimitSettings>, limit = name) {
    const settings = { queues: ['mail', 'webhooks'], maxRunning: 0, maxRunningPerKey: 0, ...changes };
    return this.command({ type: 'setLimit', name: limit, settings });
  }

  /** Submits one job for each letter, with that letter as its key. A dash stands for no key. */
  submitTo(queue: string, keys: string): JobId[] {
    return [...keys].map((limitKey) => this.submitOne({ queue, ...(limitKey !== '-' && { limitKey }) }));
  }

  pauseKey(limitKey: string, changes: { paused?: boolean; forMs?: number } = {}) {
    return this.command({ type: 'pauseLimitKey', name, limitKey, paused: true, reason: '', ...changes });
  }

  end(jobId: JobId | undefined): void {
    this.finish('w1', this.attemptOf(jobId as JobId));
  }
}

let driver: LimitDriver;

beforeEach(() => {
  driver = new LimitDriver();
});

describe('a named limit', () => {
  it('counts the running jobs of each key across its queues, and leaves other queues and jobs without a key alone', () => {
    driver.setLimit({ maxRunningPerKey: 2 });
    const [first] = driver.submitTo('mail', 'a');
    driver.submitTo('webhooks', 'aaab---');
    driver.submitTo('other', 'aaa');
    expect(driver.startAll()).toBe('aab---aaa');
    driver.end(first);
    expect(driver.startAll()).toBe('a');
  });

  it('counts all running jobs of its queues against maxRunning', () => {
    driver.setLimit({ maxRunning: 3 });
    const [first] = driver.submitTo('mail', 'a-');
    driver.submitTo('webhooks', 'bcd');
    expect(driver.startAll()).toBe('a-b');
    expect(driver.machine.queueBlock('webhooks')).toBe('limitFull');
    driver.end(first);
    expect(driver.startAll()).toBe('c');
  });

  it.each([
    ['rate', 'a', 'a'],
    ['ratePerKey', 'ab', 'ab'],
  ])('has one %s for all its queues', (setting, atOnce, afterOneSecond) => {
    driver.setLimit({ [setting]: ONE_A_SECOND });
    driver.submitTo('mail', 'a');
    driver.submitTo('webhooks', 'aabb');
    expect(driver.startAll()).toBe(atOnce);
    driver.pass(1_000);
    expect(driver.startAll()).toBe(afterOneSecond);
  });

  it('starts a job only with room in every limit, and takes no token from the others while the job waits', () => {
    driver.set({ ratePerKey: { ...ONE_A_SECOND, perMs: 60_000, burst: 2 } }, 'mail');
    driver.setLimit({ maxRunningPerKey: 1 });
    driver.setLimit({ queues: ['mail'], rate: { ...ONE_A_SECOND, perMs: 60_000, burst: 2 } }, 'smtp');
    const [holder] = driver.submitTo('webhooks', 'a');
    driver.submitTo('mail', 'a');
    expect(driver.startAll()).toBe('a');
    expect(driver.machine.limits.get('smtp')?.tokens).toBe(2);
    driver.end(holder);
    expect(driver.startAll()).toBe('a');
    expect(driver.machine.limits.get('smtp')?.tokens).toBe(1);
  });

  it("lets a key's later job start while its earlier job waits in a paused queue", () => {
    driver.setLimit({ maxRunning: 1, maxRunningPerKey: 1 });
    driver.command({ type: 'pauseQueue', queue: 'mail', paused: true, reason: '' });
    driver.submitTo('mail', 'a');
    const [later] = driver.submitTo('webhooks', 'a');
    driver.startAll();
    expect(driver.job(later as JobId).state).toBe('assigned');
  });

  it('counts the running jobs of a queue as soon as it joins, and no longer once it has left', () => {
    driver.setLimit({ queues: ['mail'], maxRunningPerKey: 2 });
    driver.submitTo('webhooks', 'aa');
    expect(driver.startAll()).toBe('aa');
    driver.submitTo('mail', 'aaa');
    driver.setLimit({ maxRunningPerKey: 2 });
    expect(driver.startAll()).toBe('');
    driver.setLimit({ queues: ['mail'], maxRunningPerKey: 2 });
    expect(driver.startAll()).toBe('aa');
  });

  it('keeps its counts and its other queues working while one queue is re-indexed', () => {
    driver = new LimitDriver({ maxJobsPerSlice: 1 });
    driver.setLimit({ maxRunningPerKey: 1 });
    driver.submitTo('mail', 'bbb');
    const [holder] = driver.submitTo('mail', 'a');
    driver.startAll();
    driver.set({ fair: true }, 'mail');
    expect(driver.machine.queueBlock('mail')).toBe('queueReindexing');
    driver.submitTo('webhooks', 'ac');
    expect(driver.startAll()).toBe('c');
    driver.end(holder);
    expect(driver.startAll()).toBe('a');
  });

  it('stops all its queues while it is paused, until the later of its two pauses ends', () => {
    driver.setLimit({});
    driver.submitTo('mail', 'a');
    driver.submitTo('webhooks', '-');
    driver.command({ type: 'pauseLimit', name, paused: true, reason: '', forMs: 5_000 });
    driver.command({ type: 'pauseLimit', name, paused: true, reason: '', forMs: 1_000 });
    driver.pass(4_000);
    expect(driver.startAll()).toBe('');
    expect(driver.machine.queueBlock('mail')).toBe('limitPaused');
    driver.pass(1_000);
    expect(driver.startAll()).toBe('a-');
  });

  it('keeps its queues and the settings of its keys when it is reset', () => {
    driver.setLimit({ maxRunning: 1 });
    driver.command({ type: 'pauseLimit', name, paused: true, reason: '' });
    driver.pauseKey('a');
    driver.submitTo('mail', 'abb');
    driver.command({ type: 'resetLimit', name });
    expect(driver.startAll()).toBe('bb');
  });

  it('is deleted with the settings of its keys only by force, and then leaves nothing behind', () => {
    driver.setLimit({ ratePerKey: ONE_A_SECOND });
    driver.pauseKey('a', { forMs: 5_000 });
    driver.submitTo('mail', 'abb');
    expect(driver.startAll()).toBe('b');
    expect(driver.command({ type: 'deleteLimit', name, force: false })).toMatchObject({
      refusal: { code: 'limitHasKeySettings', count: 1 },
    });
    driver.command({ type: 'deleteLimit', name, force: true });
    expect(driver.startAll()).toBe('ab');
    expect(driver.machine.queues().map(({ queue }) => queue)).toEqual(['mail']);
    expect([...driver.machine.records()].filter(({ key }) => /^(q|qk|l)\//.test(key))).toEqual([]);
  });

  it('is not pruned while it is paused', () => {
    const apply = { set: 'shop', force: false, pausesQueue: true };
    const settings = { queues: ['mail'], maxRunning: 1, maxRunningPerKey: 0 };
    driver.command({ type: 'setLimit', name, settings, apply });
    expect(driver.command({ type: 'deleteLimit', name, force: false, apply })).toMatchObject({
      refusal: { code: 'limitIsPaused', name },
    });
    expect(driver.machine.limits.get(name)).toMatchObject({ paused: true, settings });
  });

  it('refuses a queue that is already in as many limits as it can be', () => {
    for (let count = 0; count < MAX_LIMITS_PER_QUEUE; count += 1) driver.setLimit({ queues: ['mail'] }, `l${count}`);
    expect(driver.setLimit({})).toMatchObject({ refusal: { code: 'queueInTooManyLimits', queue: 'mail' } });
    expect(driver.machine.limits.get(name)).toBeUndefined();
    expect(driver.setLimit({ maxRunning: 1 }, 'l0').type).toBe('queueChanged');
  });

  it.each<Command>([
    { type: 'pauseLimit', name, paused: true, reason: '' },
    { type: 'pauseLimitKey', name, limitKey: 'a', paused: true, reason: '' },
    { type: 'resetLimit', name },
    { type: 'deleteLimit', name, force: true },
  ])('that does not exist is not created by $type', (command) => {
    expect(driver.command(command)).toMatchObject({ refusal: { code: 'limitUnknown', name } });
  });

  it('is independent of a queue that has the same name', () => {
    driver.setLimit({ queues: ['mail'], maxRunning: 1 }, 'webhooks');
    driver.set({ maxRunning: 2 }, 'webhooks');
    driver.submitTo('mail', 'aa');
    driver.submitTo('webhooks', 'bbb');
    expect(driver.startAll()).toBe('abb');
  });

  it('offers the same jobs after it is restored from a checkpoint', () => {
    driver.setLimit({ maxRunningPerKey: 2, ratePerKey: { ...ONE_A_SECOND, burst: 3 } });
    driver.pauseKey('b', { forMs: 5_000 });
    driver.submitTo('mail', 'a');
    driver.startAll();
    driver.submitTo('webhooks', 'aabc');
    const { machine } = driver;
    const restored = restoreJobsStateMachine({}, machine.appliedSlot, machine.records(), machine.stateHash());
    restored.checkInvariants();
    expect(restored.limits.all()).toEqual(machine.limits.all());
    expect(restored.queues()).toEqual(machine.queues());
    expect(restored.readyCount()).toBe(2);
  });

  it('keeps the time that its timed pauses had left, and refills its rates, when the time is reset', () => {
    driver.pass(3_600_000);
    driver.setLimit({ rate: { ...ONE_A_SECOND, burst: 2 }, ratePerKey: ONE_A_SECOND });
    driver.submitTo('mail', 'aabc');
    driver.pauseKey('c', { forMs: 5_000 });
    expect(driver.startAll()).toBe('ab');
    driver.nowMs -= 3_600_000;
    driver.command({ type: 'resetTime' });
    driver.pass(0);
    driver.pass(0);
    expect(driver.startAll()).toBe('a');
    driver.pass(5_000);
    expect(driver.startAll()).toBe('c');
  });
});

describe('one key of a named limit', () => {
  it('can be paused in all queues at once, even if the limit has no limit per key', () => {
    driver.setLimit({});
    driver.submitTo('mail', 'ab');
    driver.submitTo('webhooks', 'ab');
    driver.pauseKey('a');
    expect(driver.startAll()).toBe('bb');
    expect(driver.machine.queueKeys.block('mail', 'a')).toEqual({ code: 'keyPaused', limit: name });
    driver.pauseKey('a', { paused: false });
    expect(driver.startAll()).toBe('aa');
  });

  it("can have a higher limit than the others, but not beyond its queue's own limit", () => {
    driver.setLimit({ maxRunningPerKey: 1 });
    driver.set({ maxRunningPerKey: 1 }, 'mail');
    driver.command({ type: 'setLimitKey', name, limitKey: 'a', limits: { maxRunning: 3 } });
    driver.submitTo('mail', 'aab');
    driver.submitTo('webhooks', 'baaa');
    expect(driver.startAll()).toBe('abaa');
  });

  it('has all its jobs offered while nothing limits it, so that none waits behind jobs without a worker', () => {
    driver.setLimit({ maxRunning: 50 });
    driver.submit(...Array.from({ length: 1_500 }, () => aSpec({ queue: 'mail', limitKey: 'a' })));
    expect(driver.machine.readyCount()).toBe(1_500);
  });

  it('is paused and resumed in slices in a queue where it has too many jobs to move at once', () => {
    driver = new LimitDriver({ maxJobsPerSlice: 1 });
    const finishIndexing = () => {
      while (driver.machine.queueBlock('mail') === 'queueReindexing') driver.pass(0);
    };
    driver.setLimit({});
    driver.submitTo('mail', `${'a'.repeat(40)}b`);
    driver.submitTo('webhooks', 'ac');
    driver.pauseKey('a', { forMs: 1_000 });
    expect(driver.machine.queueBlock('mail')).toBe('queueReindexing');
    expect(driver.startAll()).toBe('c');
    finishIndexing();
    expect(driver.startAll()).toBe('b');
    driver.pass(1_000);
    finishIndexing();
    expect(driver.startAll()).toBe('a'.repeat(41));
  });
});
