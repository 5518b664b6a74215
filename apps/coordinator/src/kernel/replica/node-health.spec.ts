import type { DiskHealth, DiskLevel } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { quiet, settled, stateOf } from '../../testing/basics.spec-support.js';
import { DiskWatch } from './disk-watch.js';
import { NodeHealth } from './node-health.js';
import { replay } from './replay.js';

describe('node health', () => {
  function setUp() {
    const clock = new VirtualClock();
    const disk: { flushMs: number; level: DiskLevel } = { flushMs: 0, level: 'ok' };
    const warn = jest.fn();
    const health = new NodeHealth({
      clock,
      logger: { ...quiet, warn },
      oldestFlushMs: () => disk.flushMs,
      diskLevel: () => disk.level,
    });
    const tick = (ms = 10) => {
      clock.advance(ms);
      return health.check();
    };
    return { warn, disk, tick };
  }

  it('P17: a flush that hangs, and P15: a disk that is full, make a node unfit for as long as they last', () => {
    const { disk, tick } = setUp();
    expect(tick()).toMatchObject({ happy: true, reason: '' });
    disk.flushMs = 1_001;
    expect(tick()).toMatchObject({ happy: false, reason: 'disk', isSlow: true });
    disk.flushMs = 0;
    expect(tick().happy).toBe(true);
    disk.level = 'low';
    expect(tick()).toMatchObject({ happy: false, reason: 'disk' });
    disk.level = 'full';
    expect(tick()).toMatchObject({ happy: false, reason: 'diskFull', mayWrite: false });
    disk.level = 'ok';
    expect(tick()).toMatchObject({ happy: true, reason: '' });
  });

  it('a process that stalled for over half a second is healthy again after running for 200 ms', () => {
    const { tick } = setUp();
    tick();
    expect(tick(500).happy).toBe(true);
    expect(tick(501)).toMatchObject({ happy: false, reason: 'eventLoop', isSlow: true });
    expect([tick(50).happy, tick(149).happy]).toEqual([false, false]);
    expect(tick(1).happy).toBe(true);
  });

  it('the lag is small after one stall, large while stalls recur, and fades when they end', () => {
    const { tick } = setUp();
    const runFor = (ms: number) => Array.from({ length: ms / 50 }, () => tick(50).lagMs).at(-1);
    expect(runFor(1_000)).toBe(0);
    expect(tick(700).lagMs).toBeLessThan(100);
    for (let second = 0; second < 20; second += 1) {
      runFor(300);
      tick(700);
    }
    expect(runFor(300)).toBeGreaterThan(400);
    expect(runFor(15_000)).toBe(25);
    expect(runFor(5 * 60_000)).toBe(0);
  });

  it('the lag of a hung disk outgrows that of any throttled process tenfold', () => {
    const { tick, disk } = setUp();
    for (; disk.flushMs < 30_000; disk.flushMs += 50) tick(50);
    expect(tick().lagMs).toBeGreaterThan(20_000);
  });

  it('a flush that outlasts a stall is held against the disk only for the time that the process ran', () => {
    const { tick, disk } = setUp();
    tick();
    disk.flushMs = 3_000;
    expect(tick(3_000).reason).toBe('eventLoop');
    disk.flushMs = 4_001;
    expect(tick().reason).toBe('disk');
  });

  it('recurring stalls are logged once a minute, and a much longer one at once', () => {
    const { tick, warn } = setUp();
    for (let second = 0; second < 90; second += 1) tick(1_000);
    expect(warn).toHaveBeenCalledTimes(2);
    tick(5_000);
    expect(warn).toHaveBeenLastCalledWith({ gapMs: 5_000 }, expect.not.stringContaining('leadership'));
  });
});

describe('disk watch', () => {
  it('polls never overlap, and an error keeps the last known level', async () => {
    const clock = new VirtualClock();
    const polls: { resolve: (health: DiskHealth) => void; reject: (error: Error) => void }[] = [];
    const diskHealth = () =>
      new Promise<DiskHealth>((resolve, reject) => {
        polls.push({ resolve, reject });
      });
    const logged: string[] = [];
    const log = (_fields: unknown, message: string) => logged.push(message);
    const logger = { ...quiet, info: log, error: log };
    let ballasts = 0;
    const watch = new DiskWatch('d', {
      timers: clock,
      logger,
      diskHealth,
      createBallast: () => {
        ballasts += 1;
        return Promise.reject(new Error('EIO'));
      },
    });
    const started = watch.start();
    polls[0]?.resolve({ freeBytes: 1, totalBytes: 2, level: 'full', happy: false });
    await started;
    expect(watch.level).toBe('full');
    expect([ballasts, logged.length]).toEqual([0, 1]);
    clock.advance(60_000);
    expect(polls).toHaveLength(2);
    polls[1]?.reject(new Error('EIO'));
    await settled();
    expect([watch.level, watch.freeBytes]).toEqual(['full', 1]);
    clock.advance(2_000);
    polls[2]?.resolve({ freeBytes: 2, totalBytes: 2, level: 'ok', happy: true });
    await settled();
    expect(watch.level).toBe('ok');
    expect(logged).toHaveLength(2);
    clock.advance(120_000);
    await settled();
    expect(ballasts).toBe(1);
    watch.stop();
    clock.advance(60_000);
    expect(polls.length).toBeGreaterThan(2);
    const after = polls.length;
    clock.advance(60_000);
    expect(polls).toHaveLength(after);
  });
});

describe('replay', () => {
  const entryAt = (slot: number) => ({ slot, ballot: { round: 1, priority: 0, nodeId: 'c1' }, entry: noop });
  const noop = { kind: 'noop' } as const;

  it('every chosen slot after the checkpoint is applied once, in order, with a pause after each chunk', async () => {
    const applied: number[] = [];
    const chunks: number[] = [];
    const read = (from: number, through: number) =>
      [from, from + 1, from + 2].filter((slot) => slot <= through).map(entryAt);
    await replay(
      { read },
      2,
      7,
      (slot) => applied.push(slot),
      () => {
        chunks.push(applied.length);
        return Promise.resolve();
      },
    );
    expect([applied, chunks]).toEqual([
      [3, 4, 5, 6, 7],
      [3, 5],
    ]);
  });

  it('I5: a chosen slot that is not there, or a hole before it, stops the start', async () => {
    for (const found of [[], [entryAt(2)]]) {
      const broken = replay(
        { read: () => found },
        0,
        2,
        () => undefined,
        () => Promise.resolve(),
      );
      expect(await stateOf(broken)).not.toBe('resolved');
    }
  });
});
