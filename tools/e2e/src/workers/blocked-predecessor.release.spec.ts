import { join } from 'node:path';
import { LocalCluster } from '../index.js';
import { nodeCommand } from '../worker-conformance/commands.js';
import { testBlockedPredecessor, type BlockingTestbed } from './blocked-predecessor.spec-support.js';

describe('a handler that blocks for 30 s, which is longer than a silent worker stays online', () => {
  let testbed: BlockingTestbed;

  beforeAll(async () => {
    const cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
    testbed = { cluster, command: nodeCommand(join(__dirname, 'programs/blocking-worker.ts')) };
  });

  afterAll(() => testbed.cluster.stop());

  testBlockedPredecessor(() => testbed, 30_000);
});
