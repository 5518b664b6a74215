import { untilPasses } from '../../index.js';
import { StoredCluster } from './stored-cluster.spec-support.js';

/** The lowest feature level at which a coordinator serves. */
const SERVING_LEVEL = 18;

let stored: StoredCluster;

afterEach(() => stored.stop());

it.each(['0.1', '0.7', '0.8-pinned-13'])(
  'the cluster %s serves at level 18 while one member is missing, and reaches the highest level when it returns',
  async (name) => {
    stored = await StoredCluster.unpack(name);
    const { cluster, recording } = stored;
    const present = ['c1', 'c2'];
    const presentLevels = async () =>
      (await cluster.status()).members.filter(({ id }) => present.includes(id)).map(({ featureLevel }) => featureLevel);

    await stored.start(present);
    await untilPasses('level 18', async () => expect(await presentLevels()).toEqual([SERVING_LEVEL, SERVING_LEVEL]));
    for (const id of present) await stored.expectReads(id, recording.reads);
    await stored.expectJobsToFinishOnce();
    expect(await presentLevels()).toEqual([SERVING_LEVEL, SERVING_LEVEL]);

    await stored.start(['c3']);
    await stored.expectHighestLevel();
    await stored.expectEqualHashes();
  },
);
