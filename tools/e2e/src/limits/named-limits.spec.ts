import { tokenCluster } from '../harness/token-cluster.js';
import { untilPasses, type LocalCluster } from '../index.js';
import { findPython } from '../worker-conformance/commands.js';
import { testLimitAccess } from './limit-access.spec-support.js';
import { PartnerServer } from './partner-server.js';
import { Shop, SHOP_QUEUES } from './shop.js';

const python = findPython();

describe('named limits on a cluster (3 coordinators) that requires tokens', () => {
  let cluster: LocalCluster;
  beforeAll(async () => {
    cluster = await tokenCluster(3, 1);
    await cluster.startAll();
  });
  afterAll(() => cluster.stop());

  testLimitAccess(() => cluster);

  (python === undefined ? describe.skip : describe)('with Celery, BullMQ and a workflow (needs Python)', () => {
    let partner: PartnerServer;
    let shop: Shop;
    beforeAll(async () => {
      await cluster.client.limits.set('customer', { queues: SHOP_QUEUES, maxRunningPerKey: 2 });
      partner = await PartnerServer.start();
      shop = await Shop.start(cluster, partner, python ?? '');
    });
    afterAll(async () => {
      partner.stop();
      await shop.stop();
    });

    /** Waits until the cluster has these counts for a customer, and the partner holds a request of each running job. */
    function untilJobs(customer: string, counts: { readonly running: number; readonly ready: number }): Promise<void> {
      return untilPasses(`${customer}'s jobs to be ${JSON.stringify(counts)}`, async () => {
        expect(await cluster.client.limits.getKey('customer', customer)).toMatchObject(counts);
        expect(partner.openQueues(customer)).toHaveLength(counts.running);
      });
    }

    /** Checks why acme's jobs wait, and that some do so in each queue. */
    async function expectAcmeBlocked(blockedBy: string): Promise<void> {
      const key = await cluster.client.limits.getKey('customer', 'acme');
      expect(key).toMatchObject({ blockedBy, blockingLimit: 'customer' });
      expect(key.queues?.filter(({ ready }) => ready > 0).map(({ queue }) => queue)).toEqual(SHOP_QUEUES);
    }

    /**
     * Runs a job of globex in each queue. These jobs are younger than acme's waiting jobs, so their starts also show
     * that the leader has passed over those.
     */
    async function serveGlobex(): Promise<void> {
      for (const queue of SHOP_QUEUES) {
        await shop.send('globex', queue, 1);
        await untilJobs('globex', { running: 1, ready: 0 });
        partner.release('globex');
      }
      await untilJobs('globex', { running: 0, ready: 0 });
    }

    async function killLeader(): Promise<string> {
      const leader = await cluster.leader();
      await cluster.process(leader).end('SIGKILL');
      return leader;
    }

    it('keeps a customer to one limit and one pause in three queues while the leader is killed twice', async () => {
      // A step takes one place, and a subtask of Celery's takes the other.
      const rows = await shop.send('acme', 'reports', 1);
      await untilJobs('acme', { running: 1, ready: 0 });
      rows.push(...(await shop.send('acme', 'mail', 3)));
      await untilJobs('acme', { running: 2, ready: 2 });
      rows.push(...(await shop.send('acme', 'webhooks', 2)), ...(await shop.send('acme', 'reports', 2)));
      await untilJobs('acme', { running: 2, ready: 6 });
      expect(partner.openQueues('acme')).toEqual(['reports', 'mail']);
      await expectAcmeBlocked('keyFull');

      // A job ends as the leader dies. The next leader gives out that one place.
      const firstLeader = await killLeader();
      partner.release('acme', 'mail');
      await untilJobs('acme', { running: 2, ready: 5 });
      await serveGlobex();
      await expectAcmeBlocked('keyFull');
      expect(partner.requested('acme')).toHaveLength(3);
      await cluster.startMember(firstLeader);
      await cluster.allHealthy();

      // The pause outlasts its leader, and nothing of acme's starts although both places become free.
      await cluster.client.limits.pauseKey('customer', 'acme');
      partner.release('acme');
      await killLeader();
      partner.release('acme');
      await untilJobs('acme', { running: 0, ready: 5 });
      await serveGlobex();
      await expectAcmeBlocked('keyPaused');
      expect(partner.requested('acme')).toHaveLength(3);

      // The backlog drains, and uses both places for as long as it can.
      await cluster.client.limits.resumeKey('customer', 'acme');
      for (let left = 5; left > 0; left--) {
        const running = Math.min(2, left);
        await untilJobs('acme', { running, ready: left - running });
        partner.release('acme');
      }

      expect(partner.peak('acme')).toBe(2);
      expect(partner.requested('acme').sort()).toEqual(rows.sort());
      await untilPasses('the ends of all jobs', async () => {
        const states = new Set<string>();
        for (const queue of SHOP_QUEUES)
          for await (const { state } of cluster.client.list({ queue })) states.add(state);
        expect([...states]).toEqual(['succeeded']);
      });
    });
  });
});
