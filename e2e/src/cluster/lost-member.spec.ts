import { rmSync } from 'node:fs';
import { LocalCluster, until, untilPasses } from '../index.js';
import { LoadUnderTest, NO_VIOLATIONS } from '../harness/load-under-test.js';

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
    expect(await load.finish(2)).toMatchObject(NO_VIOLATIONS);
  });

  it('after the log was trimmed past it: it fetches a snapshot under load, and catches up with the others', async () => {
    const coordinatorArgs = ['--log-kept-slots', '100'];
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, coordinatorArgs });
    const load = await LoadUnderTest.start(cluster);
    await load.servesAgain();
    const leader = await cluster.leader();
    const stoppedId = cluster.coordinatorIds().find((id) => id !== leader) ?? '';
    await cluster.process(stoppedId).end('SIGKILL');
    // The killed member can't have applied the log beyond this position.
    const before = Math.max(...(await cluster.status()).members.map(({ appliedSlot }) => appliedSlot));
    await until('the others to trim their logs past it', async () => {
      const others = (await cluster.status()).members.filter(({ id }) => id !== stoppedId);
      return others.every(({ trimmedThroughSlot }) => trimmedThroughSlot > before) ? true : undefined;
    });
    await cluster.startCoordinator(stoppedId);
    await cluster.allHealthy();
    const back = await until(`${stoppedId} to answer`, async () =>
      (await cluster.status()).members.find(({ id, role }) => id === stoppedId && role !== 'unreachable'),
    );
    // The member must have caught up from a snapshot, because the other members had deleted the log entries it missed.
    expect(back.trimmedThroughSlot).toBeGreaterThan(before);
    expect(await load.finish()).toMatchObject(NO_VIOLATIONS);
  });
});
