import { overridePlan } from '../common/world.js';
import { schedulerWorld } from './world.js';

const world = schedulerWorld();

describe('the simulated scheduler', () => {
  it('another seed gives another run', async () => {
    const short = { untilMs: 2_000 };
    const one = await world.simulate(overridePlan(world, 7, short));
    const other = await world.simulate(overridePlan(world, 8, short));
    expect(one.digest).not.toBe(other.digest);
  });

  it('without faults nothing is lost, no lease lapses, nobody is in doubt, and one leader serves', async () => {
    const report = await world.simulate(overridePlan(world, 3, { onlyFaults: [], untilMs: 6_000 }));
    expect(report.failure).toBeUndefined();
    expect(report.leaderChanges).toBe(1);
    expect(report.faults).toEqual({});
    const { declaredLost, leaseLapsed, sessionRenewedInDoubt, staleReportRefused } = report.events;
    expect([declaredLost, leaseLapsed, sessionRenewedInDoubt, staleReportRefused]).toEqual([
      undefined,
      undefined,
      undefined,
      undefined,
    ]);
  });
});
