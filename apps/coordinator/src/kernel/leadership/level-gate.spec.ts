import { FIRST_FEATURE_LEVEL, MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { stateOf } from '../../testing/basics.spec-support.js';
import { LevelGate } from './level-gate.js';

function setUp() {
  const clock = new VirtualClock();
  const view = { featureLevel: FIRST_FEATURE_LEVEL, memory: { growthOf: () => 100 } };
  const proposed: [command: Command, timeoutMs: number | undefined][] = [];
  const gate = new LevelGate(
    { maxPending: 10, maxPendingBytes: 200 },
    {
      view,
      clock,
      timers: clock,
      propose: (command, { timeoutMs }) => {
        proposed.push([command, timeoutMs]);
        return Promise.resolve<CommandReply>({ type: 'jobsStaged' });
      },
    },
  );
  const reach = (level: number): void => {
    view.featureLevel = level;
    gate.update();
  };
  return { clock, gate, proposed, reach };
}

function submission(idempotencyKey: string): Command {
  return { type: 'submitJobs', specs: [], idempotencyKey };
}

describe('the level gate', () => {
  it('only the raise passes below the serving level, and the others follow in order with their remaining time', () => {
    const { clock, gate, proposed, reach } = setUp();
    const raise: Command = { type: 'setFeatureLevel', level: MIN_SERVING_LEVEL };
    void gate.propose(submission('first'), { sheddable: true, timeoutMs: 1_000 });
    void gate.propose(submission('second'), { sheddable: false });
    void gate.propose(raise, { sheddable: false });
    reach(MIN_SERVING_LEVEL - 1);
    expect(proposed.splice(0)).toEqual([[raise, undefined]]);

    clock.advance(400);
    reach(MIN_SERVING_LEVEL);
    void gate.propose(submission('third'), { sheddable: true, timeoutMs: 1_000 });
    expect(proposed).toEqual([
      [submission('first'), 600],
      [submission('second'), undefined],
      [submission('third'), 1_000],
    ]);
  });

  it('a command whose timeout ends while it waits is refused, and is never proposed', async () => {
    const { clock, gate, proposed, reach } = setUp();
    const outcome = gate.propose(submission('late'), { sheddable: true, timeoutMs: 1_000 });
    clock.advance(1_000);
    reach(MIN_SERVING_LEVEL);
    expect([await stateOf(outcome), proposed]).toEqual(['noLeader', []]);
  });

  it('only sheddable commands are refused when the waiting commands have reached their limit', async () => {
    const { gate, proposed, reach } = setUp();
    for (const key of ['a', 'b']) void gate.propose(submission(key), { sheddable: true });
    expect(await stateOf(gate.propose(submission('c'), { sheddable: true }))).toBe('noLeader');
    void gate.propose(submission('d'), { sheddable: false });
    reach(MIN_SERVING_LEVEL);
    expect(proposed.map(([command]) => command)).toEqual(['a', 'b', 'd'].map(submission));
  });

  it('a shutdown refuses the commands that wait, and those that arrive later', async () => {
    const { gate } = setUp();
    const outcome = gate.propose(submission('before'), { sheddable: false });
    gate.stop();
    expect(await stateOf(outcome)).toBe('shuttingDown');
    expect(await stateOf(gate.propose(submission('after'), { sheddable: false }))).toBe('shuttingDown');
  });
});
