import { commandsOf } from '@synod/consensus';
import { decodeCommands } from '@synod/contracts';
import { BUNDLES_LEVEL } from '@synod/jobs';
import type { Command, CommandReply } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { TestGroup } from '../../testing/group.spec-support.js';
import type { TestNode } from '../../testing/group.spec-support.js';

const submit = (payload: string, idempotencyKey = ''): Command => ({
  type: 'submitJobs',
  specs: [aSpec({ task: { kind: 'handler', handler: 'noop', payload } })],
  idempotencyKey,
});

const jobIdOf = (reply: CommandReply | undefined): string =>
  reply?.type === 'jobsSubmitted' ? (reply.jobIds[0] ?? '') : '';

/** The number of submissions in each item of a coordinator's log that has any. */
function bundleSizesAt(node: TestNode): number[] {
  return node.log
    .recover()
    .accepted.flatMap(({ entry }) => commandsOf(entry))
    .map((bytes) => decodeCommands(bytes).filter(({ body }) => body.type === 'submitJobs').length)
    .filter((size) => size > 0);
}

describe('submissions that are sent together', () => {
  let group: TestGroup;
  let follower: TestNode;

  async function startAt(level: number): Promise<void> {
    group = await TestGroup.start(3, level);
    await group.until('the level', () => group.all.every((node) => node.kernel.view.featureLevel === level));
    [follower] = group.followers() as [TestNode];
  }

  const proposeAll = (commands: readonly Command[]) => Promise.all(commands.map((it) => follower.propose(it)));

  afterEach(() => {
    group.stop();
    expect(group.deaths).toEqual([]);
  });

  it.each([
    { level: BUNDLES_LEVEL - 1, sizes: [1, 1, 1, 1] },
    { level: BUNDLES_LEVEL, sizes: [4] },
  ])('at level $level are logged as $sizes, and each is decided on its own', async ({ level, sizes }) => {
    await startAt(level);
    const commands = [submit('AAAA', 'a'), submit('AAAA', 'a'), submit('BBBB', 'a'), submit('CCCC', 'c')];
    const [first, repeated, conflicting, other] = await group.outcome('the replies', proposeAll(commands));
    expect(bundleSizesAt(follower)).toEqual(sizes);
    expect(repeated).toMatchObject({ jobIds: [jobIdOf(first)], replayed: true });
    expect(conflicting).toMatchObject({ refusal: { code: 'idempotencyKeyReused' } });
    expect(follower.kernel.view.job(jobIdOf(first))?.spec.task).toMatchObject({ payload: 'AAAA' });
    expect(follower.kernel.view.job(jobIdOf(other))?.spec.task).toMatchObject({ payload: 'CCCC' });
  });

  it('keep their order around a large submission and a command of another type', async () => {
    await startAt(BUNDLES_LEVEL);
    const small = submit('AAAA');
    const cancel: Command = { type: 'cancelJob', jobId: 'j', reason: '' };
    const commands = [small, small, submit('A'.repeat(100_000)), small, cancel, small, small];
    const replies = await group.outcome('the replies', proposeAll(commands));
    expect(bundleSizesAt(follower)).toEqual([2, 1, 1, 2]);
    const jobIds = replies.map(jobIdOf).filter((jobId) => jobId !== '');
    expect(jobIds).toEqual([...new Set(jobIds)].sort());
    expect(jobIds).toHaveLength(6);
  });

  it('are split into several bundles if they would overfill a log entry', async () => {
    await startAt(BUNDLES_LEVEL);
    const commands = Array.from({ length: 100 }, (_, index): Command => {
      const labels = { escaped: String(index).padEnd(10_000, '\u0001') };
      return { type: 'submitJobs', specs: [aSpec({ labels })], idempotencyKey: '' };
    });
    const replies = await group.outcome('the replies', proposeAll(commands));
    expect(new Set(replies.map(jobIdOf)).size).toBe(100);
    expect(Math.max(...bundleSizesAt(follower))).toBeGreaterThan(1);
    expect(follower.replication.gateway.depth).toEqual({ pending: 0, unsent: 0, bytes: 0 });
  });

  it('take effect once if the leader dies before it answers, and are replayed after a restart', async () => {
    await startAt(BUNDLES_LEVEL);
    const leaderId = group.theLeader().id;
    const answers = proposeAll([submit('AAAA'), submit('BBBB'), submit('CCCC')]);
    await group.until('an accepted bundle', () => group.followers().every((node) => bundleSizesAt(node).length > 0));
    group.crash(leaderId);
    const jobIds = (await group.outcome('the replies', answers)).map(jobIdOf);
    await group.startNode(leaderId);
    await group.until('equal states', () => {
      return new Set(group.all.map((node) => node.replication.state.stateHash())).size === 1;
    });
    expect(new Set(jobIds).size).toBe(3);
    for (const node of group.all) expect(node.kernel.view.readyCount()).toBe(3);
  });
});
