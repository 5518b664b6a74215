import { overridePlan } from '../common/world.js';
import { schedulerWorld } from './world.js';

const world = schedulerWorld();

describe('the simulated scheduler', () => {
  // This test doesn't check that a seed always gives the same run. The simulator checks that whenever it runs a series
  // of seeds.
  it('acknowledges hundreds of commands under several leaders, and every job ends', async () => {
    const report = await world.simulate(world.plan(11));
    expect(report.failure).toBeUndefined();
    expect(report.acknowledged).toBeGreaterThan(500);
    expect(report.leaderChanges).toBeGreaterThanOrEqual(3);
    expect(report.readsAnswered).toBeGreaterThan(20);
    expect(report.events['jobRunAgainAfterLoss']).toBeGreaterThan(0);
  });

  it('an injection that is left out changes nothing of what was drawn for the others', () => {
    const whole = world.plan(5);
    const cut = overridePlan(world, 5, { onlyInjections: [1, 3] });
    expect(cut.injections).toEqual([whole.injections[1], whole.injections[3]]);
    expect({ ...cut, injections: [] }).toEqual({ ...whole, injections: [] });
  });

  it('a plan survives JSON, so that it can be kept and shrunk', () => {
    for (let seed = 1; seed <= 50; seed += 1) {
      const plan = world.plan(seed);
      expect(JSON.parse(JSON.stringify(plan))).toEqual(plan);
      for (const { kind } of plan.injections) expect(world.faultKinds).toContain(kind);
    }
  });

  it('every fault has a description, and every seed draws from all of them', () => {
    const drawn = new Set<string>();
    for (let seed = 1; seed <= 200; seed += 1) for (const { kind } of world.plan(seed).injections) drawn.add(kind);
    const noise = ['loss', 'duplication', 'reordering', 'replay', 'clockRate'];
    expect([...drawn, ...noise].sort()).toEqual([...world.faultKinds].sort());
    expect(Object.keys(world.faultDescriptions).sort()).toEqual([...world.faultKinds].sort());
  });
});
