import { CLUSTER_NAMES, StoredCluster } from './stored-cluster.spec-support.js';

let stored: StoredCluster;

afterEach(() => stored.stop());

it.each(CLUSTER_NAMES)(
  'the killed cluster %s reaches the highest level, gives the reads of its release, and finishes its jobs once',
  async (name) => {
    stored = await StoredCluster.unpack(name);
    await stored.expectToOpenWhole();
  },
);
