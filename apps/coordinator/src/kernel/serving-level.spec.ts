import { FIRST_FEATURE_LEVEL, MAX_FEATURE_LEVEL, MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command } from '@synod/jobs';
import { openMemoryCheckpointStore, openMemoryLogStore } from '@synod/storage';
import { seedGroup } from '../features/backup/restore-backup.js';
import { aSpec, watched } from '../testing/basics.spec-support.js';
import { TestGroup } from '../testing/group.spec-support.js';
import { newMachine } from './replica/replication.js';

const SUBMISSION: Command = { type: 'submitJobs', specs: [aSpec()], idempotencyKey: '' };
const OLD_LEVEL = MIN_SERVING_LEVEL - 1;

describe('the serving level', () => {
  let group: TestGroup;

  beforeEach(() => {
    group = new TestGroup(3);
  });

  afterEach(() => {
    group.stop();
  });

  function start(id: string, featureLevel = MAX_FEATURE_LEVEL) {
    group.featureLevel = featureLevel;
    return group.startNode(id);
  }

  function untilLevel(level: number): Promise<void> {
    return group.until(`level ${level}`, () => group.all.every(({ kernel }) => kernel.view.featureLevel === level));
  }

  function levelAndHashOf(id: string): [number, string] {
    const { state } = group.node(id).replication;
    return [state.view.featureLevel, state.stateHash()];
  }

  it('a new cluster serves with one member down, and reaches the highest level when that member starts', async () => {
    const nodes = [await start('c1'), await start('c2')];
    const replies = await group.outcome('the first jobs', Promise.all(nodes.map((node) => node.propose(SUBMISSION))));
    expect(replies.map(({ type }) => type)).toEqual(['jobsSubmitted', 'jobsSubmitted']);
    await group.pass(5_000, 10);
    expect(levelAndHashOf('c1')[0]).toBe(MIN_SERVING_LEVEL);

    await start('c3');
    await untilLevel(MAX_FEATURE_LEVEL);
    expect(group.node('c3').kernel.view.counts().ready).toBe(2);
    expect(group.deaths).toEqual([]);
  });

  it('nothing is served while an old member blocks the raise, and what has waited is served after it', async () => {
    const leaderTask = { runsWhileHeld: true, onLeadershipGained: jest.fn() };
    group.moreFeatures = () => [{ leaderTasks: [leaderTask] }];
    const nodes = [await start('c1'), await start('c2')];
    await start('c3', OLD_LEVEL);
    const requests = nodes.flatMap((node) => [node.propose(SUBMISSION), node.kernel.reads.pass(60_000)]);
    const anyAnswer = watched(Promise.race(requests));
    const hastyRead = watched(group.node('c1').kernel.reads.pass(3_000));
    await group.pass(5_000, 10);
    expect(group.all.some(({ replication }) => replication.host.serving)).toBe(true);
    expect([anyAnswer.state, hastyRead.state, group.leader()]).toEqual(['pending', 'noLeader', undefined]);
    expect(leaderTask.onLeadershipGained).not.toHaveBeenCalled();

    group.crash('c3');
    await group.outcome('the answers', Promise.all(requests));
    expect(leaderTask.onLeadershipGained).toHaveBeenCalledTimes(1);
    expect(group.theLeader().kernel.view.counts().ready).toBe(2);
  });

  it('a member that restarts below the serving level stays there until the log raises it', async () => {
    await start('c1');
    await start('c2', OLD_LEVEL);
    await group.until('a leader', () => group.all.some(({ replication }) => replication.host.serving));
    group.stop();

    const alone = await start('c1');
    await group.pass(3_000, 10);
    expect(alone.kernel.view.featureLevel).toBe(FIRST_FEATURE_LEVEL);

    await start('c2');
    await untilLevel(MIN_SERVING_LEVEL);
    await group.pass(100);
    expect(levelAndHashOf('c1')).toEqual(levelAndHashOf('c2'));
  });

  it.each([
    ['restored', undefined],
    ['recovered to the state before a slot', { beforeSlot: 1, lostAfterMs: 0 }],
  ])(
    'a cluster that was %s from an old state raises its level through the log while it is held',
    async (_how, omission) => {
      group = new TestGroup(1);
      const { identity } = (await start('c1')).log;
      group.stop();
      const disk = group.diskOf('c1');
      const log = await openMemoryLogStore({ disk: disk.log, identityIfNew: () => identity });
      const checkpoint = openMemoryCheckpointStore({ disk: disk.checkpoint });
      await seedGroup({ log, checkpoint }, newMachine(MAX_FEATURE_LEVEL), group.clock.wallMs(), omission);
      await Promise.all([log.close(), checkpoint.close()]);

      const { kernel } = await start('c1');
      expect(kernel.view.featureLevel).toBe(FIRST_FEATURE_LEVEL);
      await group.outcome('a read', kernel.reads.pass(60_000));
      expect(kernel.view).toMatchObject({ featureLevel: MAX_FEATURE_LEVEL, hold: expect.any(Object) as object });
    },
  );

  it('a rolling upgrade from the serving level raises it once all members support more and are reachable', async () => {
    group = await TestGroup.start(3, MIN_SERVING_LEVEL);
    for (const id of ['c1', 'c2']) {
      group.crash(id);
      await start(id);
    }
    await group.pass(3_000, 10);
    group.crash('c3');
    await group.pass(5_000, 10);
    expect(group.theLeader().kernel.view.featureLevel).toBe(MIN_SERVING_LEVEL);
    await start('c3');
    await untilLevel(MAX_FEATURE_LEVEL);
  });

  it('an old member that returns after the raise stops, and has lost nothing when it is upgraded', async () => {
    const first = await start('c1');
    await start('c2');
    await group.outcome('a job', first.propose(SUBMISSION));

    await start('c3', OLD_LEVEL);
    await group.until('the old member to stop', () => group.running('c3') === undefined);
    await group.outcome('another job', first.propose(SUBMISSION));
    expect(group.deaths).toEqual([expect.stringMatching(/^c3: .*feature level 18/)]);

    const upgraded = await start('c3');
    await untilLevel(MAX_FEATURE_LEVEL);
    expect(upgraded.kernel.view.counts().ready).toBe(2);
  });
});
