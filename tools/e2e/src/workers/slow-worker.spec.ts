import { LocalCluster, untilPasses, WorkerPair } from '../index.js';

/** A worker's share of the work is measured over this many recent attempts. A smaller sample would be too noisy. */
const RECENT_ATTEMPTS = 60;
/** The number of attempts over which the slow worker's share of the work must stay low, once it has dropped. */
const STEADY_ATTEMPTS = 120;

/** These tests don't check timing. `npm run bench -- recovery` measures how soon work shifts between the workers. */
describe('cluster (1 coordinator) with two equal workers', () => {
  let cluster: LocalCluster;
  let pair: WorkerPair;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
    pair = new WorkerPair(cluster.addresses);
  });

  afterAll(async () => {
    await pair.stop();
    await cluster.stop();
  });

  it('one slowed fourfold: its share falls below 30 % and stays there, and comes back after its recovery', async () => {
    await pair.start();
    await pair.untilShareBetween(0.4, 0.6, RECENT_ATTEMPTS);

    pair.setSlowdown(4);
    await pair.untilShareBetween(0, 0.3, RECENT_ATTEMPTS);
    // Retry, because a stall of the whole machine slows both workers and spoils that measurement.
    await untilPasses('a share that stays low', async () => {
      expect(await pair.nextShare(STEADY_ATTEMPTS)).toBeLessThan(0.3);
    });

    pair.setSlowdown(1);
    await pair.untilShareBetween(0.4, 0.6, RECENT_ATTEMPTS);
    await untilPasses('a share that stays equal', async () => {
      const share = await pair.nextShare(STEADY_ATTEMPTS);
      expect(share).toBeGreaterThan(0.35);
      expect(share).toBeLessThan(0.65);
    });
    expect(pair.load.failures).toEqual([]);
  });
});
