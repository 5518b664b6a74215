import { rmSync } from 'node:fs';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../index.js';
import { LoadUnderTest, NO_VIOLATIONS } from '../harness/load-under-test.js';

describe('members that come and go under load', () => {
  let cluster: LocalCluster;

  afterEach(async () => {
    LoadUnderTest.abortAll();
    await cluster.stop();
  });

  it('three become five, and three others of them are left in the end: nothing is lost, done twice or refused', async () => {
    cluster = await LocalCluster.start({ coordinators: 3, joining: 2, agents: 0 });
    const load = await LoadUnderTest.start(cluster, { intervalMs: 100 });
    await load.servesAgain();
    await Promise.all(['c4', 'c5'].map((id) => cluster.joinCoordinator(id)));
    await cluster.voters('c1', 'c2', 'c3', 'c4', 'c5');
    const leader = await cluster.leader();
    const leaving = [leader, ...['c1', 'c2', 'c3'].filter((id) => id !== leader)].slice(0, 2);
    for (const id of leaving) {
      expect((await cluster.client.removeMember(id, { deadlineMs: HANG_LIMIT_MS })).wasMember).toBe(true);
      // The removed member notices its removal and exits by itself.
      expect((await cluster.process(id).waitForExit()).code).toBe(0);
      rmSync(cluster.dataOf(id), { recursive: true });
      await load.servesAgain();
    }
    await cluster.voters(...['c1', 'c2', 'c3', 'c4', 'c5'].filter((id) => !leaving.includes(id)));
    expect(await load.finish(3)).toMatchObject(NO_VIOLATIONS);
  });

  it('a member whose disk is lost is replaced; a removal that would cost the quorum is refused', async () => {
    cluster = await LocalCluster.start({ coordinators: 3, joining: 1, agents: 0 });
    const load = await LoadUnderTest.start(cluster, { intervalMs: 100 });
    await load.servesAgain();
    const [lost = '', other = ''] = cluster.coordinatorIds().reverse();
    await cluster.process(lost).end('SIGKILL');
    rmSync(cluster.dataOf(lost), { recursive: true });
    const refused = await cluster.cli(['cluster', 'remove', other]);
    expect([refused.status, refused.stderr]).toEqual([1, expect.stringContaining(`${lost} can't be reached`)]);
    await cluster.joinCoordinator('c4', lost);
    await cluster.voters('c1', 'c2', 'c4');
    expect((await cluster.cli(['cluster', 'remove', other])).status).toBe(0);
    expect((await cluster.cli(['cluster', 'remove', other])).stdout).toContain('is not a member');
    expect(await load.finish(2)).toMatchObject(NO_VIOLATIONS);
  });
});
