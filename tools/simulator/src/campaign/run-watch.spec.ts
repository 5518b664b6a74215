import { RunWatch } from './run-watch.js';
import type { RunReading } from './run-watch.js';

const BEGIN: RunReading = { processorMs: 5_000, activeMs: 300, idleMs: 40 };
const later = (change: Partial<RunReading>): RunReading => ({ ...BEGIN, ...change });

describe('a run', () => {
  it('that takes more processor time than its thread may never ends', () => {
    const watch = new RunWatch({ limitMs: 1_000, threads: 2 }, BEGIN);
    expect(watch.check(later({ processorMs: 7_000, activeMs: 2_300 }))).toBeUndefined();
    expect(watch.check(later({ processorMs: 7_001, activeMs: 2_301 }))).toBe('no end after 1 s of processor time');
  });

  it('in a process that is stopped for an hour, or waits an hour for a processor, is not aborted', () => {
    const watch = new RunWatch({ limitMs: 1_000, threads: 1 }, BEGIN);
    for (let hour = 1; hour <= 50; hour += 1) {
      // Simulate a process that waits an hour for a CPU. The time that its event loop counts as busy grows by an hour,
      // while the CPU time that it used barely grows.
      expect(watch.check(later({ processorMs: 5_000 + hour, activeMs: 300 + hour * 3_600_000 }))).toBeUndefined();
    }
    expect(watch.check(later({ activeMs: 50 * 3_600_000 + 300, idleMs: 3_600_000 }))).toBeUndefined();
  });

  it('whose thread is idle at many consecutive checks is stuck', () => {
    const watch = new RunWatch({ limitMs: 1_000, threads: 1 }, BEGIN);
    const results = Array.from({ length: 20 }, (_, index) => watch.check(later({ idleMs: 1_040 + index * 1_000 })));
    expect(results.slice(0, 19).every((result) => result === undefined)).toBe(true);
    expect(results[19]).toBe('the run is idle and will never finish');
  });

  it('that is idle now and then is not aborted, nor is one whose thread has not started', () => {
    const watch = new RunWatch({ limitMs: 1_000, threads: 1 }, BEGIN);
    for (let check = 1; check <= 60; check += 1) {
      const activeMs = 300 + Math.floor(check / 15);
      expect(watch.check(later({ idleMs: 40 + check * 1_000, activeMs }))).toBeUndefined();
    }
    const unborn = new RunWatch({ limitMs: 1_000, threads: 1 }, { ...BEGIN, activeMs: 0, idleMs: 0 });
    for (let check = 1; check <= 60; check += 1) {
      expect(unborn.check({ ...BEGIN, activeMs: 0, idleMs: 0 })).toBeUndefined();
    }
  });
});
