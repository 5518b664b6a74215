import { simulateUntilAllIsReached } from './common/reach.spec-support.js';
import { consensusWorld } from './consensus/world.js';
import { simulate } from './index.js';

const world = consensusWorld();

/** A few seeds that together reach all that the world must reach. */
const COVERING_SEEDS = [1, 3, 7, 12, 13, 15, 26, 27, 35, 45, 48];

describe('a run', () => {
  it('is decided by its seed alone', () => {
    const one = simulate(42);
    const other = simulate(42);
    expect(one).toEqual(other);
    expect(simulate(43).digest).not.toBe(one.digest);
  });

  it('is the same when its plan has been through JSON, as plans in files are', () => {
    const plan = world.plan(7);
    const read = JSON.parse(JSON.stringify(plan)) as typeof plan;
    expect(world.simulate(read)).toEqual(world.simulate(plan));
  });

  it('acknowledges commands, serves after the faults, and breaks no invariant in any rare situation', async () => {
    const reserve = Array.from({ length: 200 }, (_, index) => index + 1);
    await simulateUntilAllIsReached(world, [...COVERING_SEEDS, ...reserve], ({ acknowledged }) => acknowledged > 0);
  });

  it('without faults has none, and still works', () => {
    const report = simulate(5, {}, { onlyFaults: [] });
    expect(report.failure).toBeUndefined();
    expect(report.faults).toEqual({});
    expect(report.acknowledged).toBeGreaterThan(100);
  });

  it('has only the faults that are named, and ends them at the given time', () => {
    const plan = world.keepFaults(world.plan(9), ['crashLeader', 'loss']);
    expect(new Set(plan.injections.map(({ kind }) => kind))).toEqual(new Set(['crashLeader']));
    expect(plan.link).toMatchObject({ duplicateRate: 0, reorderRate: 0, replayRate: 0 });
    const report = simulate(9, {}, { untilMs: 1_500, onlyFaults: ['crashLeader'] });
    expect(report.failure).toBeUndefined();
    expect(report.simulatedMs).toBeLessThan(25_000);
  });
});
