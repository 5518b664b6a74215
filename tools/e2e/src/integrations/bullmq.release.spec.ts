import { Queue } from 'bullmq';
import { testBulkCalls } from './bullmq-bulk.spec-support.js';
import { useBullmqCluster } from './bullmq-cluster.spec-support.js';
import { testMove } from './bullmq-move.spec-support.js';
import { testPreload } from './bullmq-preload.spec-support.js';

describe('BullMQ on a cluster that requires tokens', () => {
  const { cluster, tokens, useRole, open, programs } = useBullmqCluster();
  let testCount = 0;

  beforeEach(() => {
    testCount += 1;
  });

  testMove({ cluster, programs, token: (role) => tokens[role], open });

  testBulkCalls({
    client: () => cluster().client,
    newQueue(suffix = '') {
      useRole('operator');
      return open(new Queue(`bulk-${testCount}${suffix}`, { connection: {} }));
    },
  });

  testPreload({ cluster, programs });
});
