import { useBullmqCluster } from './bullmq-cluster.spec-support.js';
import { testMove } from './bullmq-move.spec-support.js';

describe('BullMQ on a cluster that requires tokens', () => {
  const { cluster, tokens, open, programs } = useBullmqCluster();

  testMove({ cluster, programs, token: (role) => tokens[role], open }, [
    { flag: '--from', killPoints: ['batchStarted:2', 'batchEnding:2', 'submitBatch:4', 'submitBatch:1'] },
    { flag: '--to', killPoints: ['batchStarted:2', 'bulkCancel:2', 'batchEnding:2'] },
    { flag: '--from', killPoints: ['batchEnding:1', 'batchStarted:2', 'cancel:1'] },
  ]);
});
