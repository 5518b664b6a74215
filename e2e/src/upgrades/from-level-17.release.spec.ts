import { SynodClient } from '@synod/client';
import { earlierApps } from '../harness/earlier.js';
import type { LocalCluster } from '../index.js';
import { checkLimitKeys, storeBullmqJobs, testBullmqAfterUpgrade } from './bullmq.spec-support.js';
import { expectEditsKeepNesting, expectNestedWorkflowsRefused } from './nested-workflows.spec-support.js';
import { prepareRaces, testRacesAfterUpgrade, type PreparedRaces } from './races.spec-support.js';
import { testUpgradeFrom } from './recent-release.spec-support.js';

const released = earlierApps('d3a5709135f5eb3df7ed876cb468921adbbdfe4d');

(released === undefined ? describe.skip : describe)('an upgrade from feature level 17', () => {
  let upgraded: LocalCluster;

  let races: PreparedRaces;
  testUpgradeFrom({
    released: released ?? '',
    level: 17,
    consumed: {
      id: { booked: [1], states: ['succeeded'] },
      key: { booked: [1, 2, 3], states: ['succeeded', 'succeeded', 'succeeded'] },
    },
    beforeUpgrade: async (cluster) => {
      await checkLimitKeys(cluster, released ?? '');
      await storeBullmqJobs(cluster, released ?? '');
      await expectLimitKeyFilterRefused(cluster);
      races = await prepareRaces(cluster, released ?? '');
    },
    whileMixed: async (cluster, upgradedId) => {
      upgraded = cluster;
      await expectKeySettingsRefused(cluster, upgradedId);
      await expectNestedWorkflowsRefused(cluster, upgradedId);
    },
  });
  testBullmqAfterUpgrade(released ?? '');
  testRacesAfterUpgrade(released ?? '', () => races);

  it("the release's command line edits a schedule with a nested workflow without loss, or is refused", () =>
    expectEditsKeepNesting(upgraded, released ?? ''));
});

/** A coordinator that ignored the filter would cancel the jobs of all customers. */
async function expectLimitKeyFilterRefused(cluster: LocalCluster): Promise<void> {
  const { client } = cluster;
  const { jobId } = await client.submit({ queue: 'customers', handler: { handler: 'invoice' }, limitKey: 'globex' });
  const filter = { queue: 'customers', limitKey: 'acme' };
  await expect(client.bulk.cancel({ filter })).rejects.toMatchObject({ facts: { reason: 'FEATURE_LEVEL_TOO_LOW' } });
  const overHttp = await fetch(`${cluster.httpOf('c1')}/v1/jobs:cancel`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ filter }),
  });
  expect(overHttp.status).toBe(400);
  expect(await client.get(jobId)).toMatchObject({ state: 'ready' });
  await client.cancel(jobId);
}

/** Both versions refuse to change a key, and leave its queue alone. Only the upgraded coordinator can list keys. */
async function expectKeySettingsRefused(cluster: LocalCluster, upgradedId: string): Promise<void> {
  const tooOld = {
    code: 'failedPrecondition',
    facts: { reason: 'FEATURE_LEVEL_TOO_LOW' },
    message: expect.stringMatching(/upgrade all coordinators|update all members/) as string,
  };
  await cluster.client.queues.set('tiers', { maxRunningPerKey: 1 });
  const before = await cluster.client.queues.get('tiers');
  for (const id of cluster.coordinatorIds()) {
    const client = new SynodClient({ addresses: [cluster.addressOf(id)] });
    const { queues } = client;
    try {
      await expect(queues.setKey('tiers', 'acme', { maxRunning: 2 })).rejects.toMatchObject(tooOld);
      await expect(queues.pauseKey('tiers', 'acme')).rejects.toMatchObject(tooOld);
      await expect(queues.resumeKey('tiers', 'acme')).rejects.toMatchObject(tooOld);
      await expect(queues.resetKey('tiers', 'acme')).rejects.toMatchObject(tooOld);
      if (id === upgradedId) expect((await queues.keys('tiers')).configured).toEqual([]);
      else await expect(queues.keys('tiers')).rejects.toMatchObject(tooOld);
    } finally {
      client.close();
    }
  }
  expect(await cluster.client.queues.get('tiers')).toEqual(before);
}
