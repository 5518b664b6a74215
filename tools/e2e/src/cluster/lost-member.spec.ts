import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster, until, untilPasses } from '../index.js';
import { LoadUnderTest, NO_VIOLATIONS } from '../harness/load-under-test.js';
import { damageLog, tearNextCommit } from '../harness/log-faults.js';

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

describe.each([1, 3])('cluster (N=%i) and faults in the log', (size) => {
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: size, agents: 0 });
  });

  afterAll(() => cluster.stop());

  /** Submits a job that stays ready. The label is repeated, so that a sector's stamp can't interrupt every copy. */
  async function submit(label: string): Promise<string> {
    const { jobId } = await cluster.client.submit({
      handler: { handler: 'nobody' },
      labels: { label: label.repeat(2) },
    });
    return jobId;
  }

  async function untilLogged(id: string, text: string): Promise<void> {
    await until(`${id} to log "${text}"`, () => cluster.process(id).stderr.includes(text) || undefined);
  }

  const killAll = () => Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));

  it('all members lose power during a write: they start by themselves, and keep what was acknowledged', async () => {
    const jobId = await submit('before-the-cut');
    await killAll();
    for (const id of cluster.coordinatorIds()) await tearNextCommit(cluster.dataOf(id));
    await Promise.all(cluster.coordinatorIds().map((id) => cluster.startCoordinator(id)));
    for (const id of cluster.coordinatorIds()) await untilLogged(id, 'the last commit of the log was torn');
    await submit('after-the-cut');
    expect((await cluster.client.get(jobId)).state).toBe('ready');
    expect(new Set(await cluster.convergedHashes(size)).size).toBe(1);
  });

  if (size === 3) {
    it('a member with a damaged entry names it, and repairs its log from the others', async () => {
      const jobId = await submit('to-be-damaged');
      await cluster.convergedHashes(size);
      await cluster.process('c2').end('SIGKILL');
      expect(damageLog(cluster.dataOf('c2'), 'to-be-damaged')).toBe(true);
      await cluster.startCoordinator('c2');
      await untilLogged('c2', 'records of the log are damaged');
      await submit('after-the-damage');
      await cluster.allHealthy();
      expect(new Set(await cluster.convergedHashes(size)).size).toBe(1);

      // Without its checkpoint and without the others, the member can have the job only from its own log.
      await cluster.process('c2').end('SIGTERM');
      await killAll();
      rmSync(join(cluster.dataOf('c2'), 'image'), { recursive: true });
      await cluster.startMember('c2', ['--recover']);
      expect((await cluster.client.get(jobId)).state).toBe('ready');
    });
  } else {
    it('a lone member with a damaged entry names it and the way out, and that way works', async () => {
      const kept = await submit('to-be-kept');
      const lost = await submit('to-be-damaged');
      await killAll();
      // The checkpoint may include the entry already, and then the damage would be harmless.
      rmSync(join(cluster.dataOf('c1'), 'image'), { recursive: true });
      expect(damageLog(cluster.dataOf('c1'), 'to-be-damaged')).toBe(true);
      await expect(cluster.startCoordinator('c1')).rejects.toThrow(
        /\(1\).*000000000001\.segment.*damaged entries.*synod cluster recover --accept-loss/s,
      );

      await expect(cluster.startMember('c1', ['--recover'])).rejects.toThrow('--accept-loss');
      await cluster.startMember('c1', ['--recover', '--accept-loss']);
      expect((await cluster.client.get(kept)).state).toBe('ready');
      await expect(cluster.client.get(lost)).rejects.toMatchObject({ code: 'notFound' });
    });

    it('a lone member whose log is refused goes on from its checkpoint, but only if a loss is accepted', async () => {
      const jobId = await submit('in-the-checkpoint');
      await cluster.process('c1').end('SIGTERM');
      rmSync(join(cluster.dataOf('c1'), 'log/segments/000000000001.segment'));
      const wayOut = /is damaged.*synod cluster recover --accept-loss/s;
      await expect(cluster.startCoordinator('c1')).rejects.toThrow(wayOut);
      await expect(cluster.startMember('c1', ['--recover'])).rejects.toThrow(wayOut);

      await cluster.startMember('c1', ['--recover', '--accept-loss']);
      expect((await cluster.client.get(jobId)).state).toBe('ready');
      await submit('after-the-recovery');
    });

    it('a member without a log and without a checkpoint is never recovered as an empty cluster', async () => {
      await killAll();
      rmSync(join(cluster.dataOf('c1'), 'log/segments'), { recursive: true });
      rmSync(join(cluster.dataOf('c1'), 'image'), { recursive: true });
      await expect(cluster.startMember('c1', ['--recover', '--accept-loss'])).rejects.toThrow('has lost its state');
    });
  }
});
