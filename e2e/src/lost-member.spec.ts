import { rmSync } from 'node:fs';
import { LocalCluster, until, untilPasses } from './index.js';
import { LoadUnderTest, NOTHING_AMISS } from './harness/load-under-test.js';

describe('cluster (3 coordinators) and a member that comes back', () => {
  let cluster: LocalCluster;

  afterEach(async () => {
    LoadUnderTest.abortAll();
    await cluster.stop();
  });

  it('with an empty directory under its old id: refused, with a clear line and status 3, while the others go on', async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
    const load = await LoadUnderTest.start(cluster);
    await load.servesAgain();
    await cluster.process('c2').end('SIGKILL');
    rmSync(cluster.dataOf('c2'), { recursive: true });
    // Try twice: a coordinator that lost its data must not regain membership just by restarting again.
    for (const _attempt of [1, 2]) {
      await expect(cluster.startCoordinator('c2')).rejects.toThrow(
        /\(3\).* c2 with another data directory.*--replaces c2/,
      );
    }
    await load.servesAgain();
    await untilPasses('all members but c2 to answer', async () => {
      const { members } = await cluster.status();
      expect(members.filter(({ role }) => role === 'unreachable').map(({ id }) => id)).toEqual(['c2']);
    });
    expect(await load.finish(2)).toMatchObject(NOTHING_AMISS);
  });

  it('after the log was trimmed past it: it fetches a snapshot under load, and stands where the others stand', async () => {
    const coordinatorArgs = ['--log-kept-slots', '100'];
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, coordinatorArgs });
    const load = await LoadUnderTest.start(cluster);
    await load.servesAgain();
    const leader = await cluster.leader();
    const away = cluster.coordinatorIds().find((id) => id !== leader) ?? '';
    await cluster.process(away).end('SIGKILL');
    // An upper bound on the slots that the killed member has applied.
    const before = Math.max(...(await cluster.status()).members.map(({ appliedSlot }) => appliedSlot));
    await until('the others to trim their logs past it', async () => {
      const others = (await cluster.status()).members.filter(({ id }) => id !== away);
      return others.every(({ trimmedThroughSlot }) => trimmedThroughSlot > before) ? true : undefined;
    });
    await cluster.startCoordinator(away);
    await cluster.allWell();
    const back = await until(`${away} to answer`, async () =>
      (await cluster.status()).members.find(({ id, role }) => id === away && role !== 'unreachable'),
    );
    // The member must have caught up by snapshot, because the others had trimmed these slots from their logs.
    expect(back.trimmedThroughSlot).toBeGreaterThan(before);
    expect(await load.finish()).toMatchObject(NOTHING_AMISS);
  });
});
