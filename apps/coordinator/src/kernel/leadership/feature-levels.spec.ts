import type { PeerStatus } from '@synod/consensus';
import type { Command, CommandReply } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { quiet, settled } from '../../testing/basics.spec-support.js';
import { FeatureLevels } from './feature-levels.js';
import { startLeaderTask, stopLeaderTask } from './leader-tasks.js';

function setUp(ownLevel: number, levels: Readonly<Record<string, number>>) {
  const clock = new VirtualClock();
  const heardAtMs = new Map<string, number>(Object.keys(levels).map((id) => [id, 0]));
  const view = { featureLevel: 3 };
  const proposed: Command[] = [];
  let answer: (command: Command) => Promise<CommandReply> = (command) => {
    if (command.type === 'setFeatureLevel') view.featureLevel = command.level;
    return Promise.resolve({ type: 'featureLevelSet' } as CommandReply);
  };
  const featureLevels = new FeatureLevels({
    view,
    ownLevel,
    logger: quiet,
    timers: clock,
    clock,
    peers: () =>
      Object.entries(levels).map(
        ([nodeId, featureLevel]) =>
          ({ nodeId, featureLevel, heardAtMs: heardAtMs.get(nodeId), learner: false }) as unknown as PeerStatus,
      ),
    propose: (command) => {
      proposed.push(command);
      return answer(command);
    },
  });
  /** Advances the clock. Every peer that is not in `silent` sends a message every 100 ms. */
  const pass = async (ms: number, silent: readonly string[] = []): Promise<void> => {
    for (let passedMs = 0; passedMs < ms; passedMs += 100) {
      for (const id of Object.keys(levels)) if (!silent.includes(id)) heardAtMs.set(id, clock.monotonicMs());
      clock.advance(100);
    }
    await settled();
  };
  const answering = (next: typeof answer): void => {
    answer = next;
  };
  return { featureLevels, proposed, view, pass, answering, clock, heardAtMs };
}

describe('feature levels', () => {
  it('a new leader proposes the highest level that all members support, once', async () => {
    const { featureLevels, proposed, pass } = setUp(19, { c2: 18, c3: 19 });
    startLeaderTask(featureLevels);
    startLeaderTask(featureLevels);
    await pass(10_000);
    expect(proposed).toEqual([{ type: 'setFeatureLevel', level: 18 }]);
  });

  it("an unreachable member blocks only the levels above 18, and the leader's own level caps a raise", async () => {
    const { featureLevels, view, pass, heardAtMs } = setUp(19, { c2: 20, c3: 20 });
    heardAtMs.delete('c3');
    startLeaderTask(featureLevels);
    await pass(200, ['c3']);
    expect(view.featureLevel).toBe(18);
    await pass(10_000, ['c3']);
    expect(view.featureLevel).toBe(18);
    await pass(2_000);
    expect(view.featureLevel).toBe(19);
  });

  it('a member that supports less than level 18 blocks every raise for as long as it is reachable', async () => {
    const { featureLevels, proposed, pass } = setUp(19, { c2: 19, c3: 17 });
    startLeaderTask(featureLevels);
    await pass(10_000);
    expect(proposed).toEqual([]);
    await pass(3_000, ['c3']);
    expect(proposed).toEqual([{ type: 'setFeatureLevel', level: 18 }]);
  });

  it('only one proposal is in flight at a time, and a failed proposal is retried', async () => {
    const { featureLevels, proposed, answering, pass } = setUp(19, { c2: 19 });
    let refuse: (error: Error) => void = () => undefined;
    answering(
      () =>
        new Promise((_resolve, reject) => {
          refuse = reject;
        }),
    );
    startLeaderTask(featureLevels);
    await pass(6_000);
    expect(proposed).toHaveLength(1);
    refuse(new Error('no longer leads'));
    await settled();
    await pass(2_000);
    expect(proposed).toHaveLength(2);
  });

  it('a member that no longer leads proposes nothing', async () => {
    const { featureLevels, proposed, pass } = setUp(19, { c2: 19 });
    startLeaderTask(featureLevels);
    stopLeaderTask(featureLevels);
    await pass(10_000);
    expect(proposed).toEqual([]);
  });
});
