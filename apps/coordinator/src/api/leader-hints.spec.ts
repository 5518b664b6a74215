import { VirtualClock } from '@synod/testkit';
import { LeaderHints, type Adviser } from './leader-hints.js';

function hintsOfC1(leader: string | undefined) {
  const clock = new VirtualClock();
  const leadership = { leader, serving: leader === 'c1', onChange: () => undefined };
  let load = 0;
  const hints = new LeaderHints({ leadership, nodeId: 'c1', clock, timers: clock, sampleLoad: () => load });
  hints.start(() => undefined);
  const runAt = (newLoad: number, durationMs: number): void => {
    load = newLoad;
    clock.advance(durationMs);
  };
  return { clock, hints, runAt };
}

/** Returns the hints in this many replies. */
function hintsIn(replies: number, advise: Adviser): string[] {
  return Array.from({ length: replies }, advise).filter((hint) => hint !== undefined);
}

it('a follower sends a caller to the leader after 100 replies, and repeats that only after a pause', () => {
  const { clock, hints } = hintsOfC1('c2');
  const advise = hints.adviser();
  expect(hintsIn(99, advise)).toEqual([]);
  expect(hintsIn(1, advise)).toEqual(['LEADER_HINT_FIND']);
  clock.advance(1_000);
  expect(hintsIn(1_000, advise)).toEqual([]);
  clock.advance(1_000);
  expect(hintsIn(1, advise)).toEqual(['LEADER_HINT_FIND']);
  expect(hints.invitesCallers).toBe(false);
});

it('a follower sends only ten of a thousand busy callers to the leader in a second', () => {
  const { clock, hints } = hintsOfC1('c2');
  const advisers = Array.from({ length: 1_000 }, () => hints.adviser());
  let moved = 0;
  for (let round = 0; round < 20; round += 1) {
    for (const advise of advisers) moved += hintsIn(round === 0 ? 100 : 1, advise).length;
    clock.advance(50);
  }
  expect(moved).toBe(10);
});

it('a follower gives no hint without a leader, or to a caller that may not move', () => {
  const staying = hintsOfC1('c2').hints.adviser(() => false);
  expect(hintsIn(200, staying)).toEqual([]);
  expect(hintsIn(200, hintsOfC1(undefined).hints.adviser())).toEqual([]);
});

it.each([
  ['has capacity to spare invites callers', 0.5, true, []],
  ['is well used keeps its callers, and invites no more', 0.8, false, []],
  ['is saturated sends its callers away', 1, false, ['LEADER_HINT_LEAVE']],
])('a leader that %s', (_claim, load, invites, expected) => {
  const { hints, runAt } = hintsOfC1('c1');
  runAt(load, 10_000);
  expect(hints.invitesCallers).toBe(invites);
  expect(hintsIn(100, hints.adviser())).toEqual(expected);
});

it('a leader that is saturated for one second keeps its callers', () => {
  const { hints, runAt } = hintsOfC1('c1');
  runAt(0.5, 10_000);
  runAt(1, 1_000);
  expect(hintsIn(100, hints.adviser())).toEqual([]);
});
