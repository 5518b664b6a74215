import { TURN_RULES } from '../checkers/schedules/turns.js';
import { BROKEN_MODULES } from './broken-modules.spec-support.js';
import { schedulerWorld } from './world.js';

describe('a broken component is found', () => {
  const found: readonly [name: string, firstSeed: number, invariant: string][] = [
    ['a guard that lets no lease lapse', 29, 'oneLiveHolder: no two live holders'],
    ['a leader that acknowledges heartbeats without a quorum (P8)', 5, 'P8 no lease is extended by a deposed leader'],
    ['a leader that counts workers as lost after half the time', 26, 'oneLiveHolder: no two live holders'],
    ['reports that count whatever their token', 27, 'a report with an old token is refused'],
    [
      'a state machine that forgets idempotency keys',
      1,
      "a user's idempotency key gives its first answer for its whole lifetime",
    ],
    ['reads that ask no quorum (P7)', 1, 'no client is answered by anything but success or try again'],
    ['atMostOnce that is run again', 1, 'atMostOnce never starts twice'],
    ['a leader that passes over a nominal time', 1, 'no nominal time is lost'],
    ['firings that overlap', 1, TURN_RULES.overlap],
    ['a replica that passes over a cancellation', 1, 'I11 equal applied slot, equal state hash'],
  ];

  it('each that there is has a test', () => {
    expect(found.map(([name]) => name).sort()).toEqual(Object.keys(BROKEN_MODULES).sort());
  });

  it.each(found)('%s', async (name, firstSeed, invariant) => {
    const broken = schedulerWorld(BROKEN_MODULES[name]);
    for (let seed = firstSeed; seed < firstSeed + 12; seed += 1) {
      const { failure } = await broken.simulate(broken.plan(seed));
      if (failure === undefined) continue;
      if (seed > firstSeed) process.stderr.write(`slower than needed: begin "${name}" at seed ${seed}\n`);
      expect(failure.invariant).toBe(invariant);
      return;
    }
    throw new Error(`${name} survived`);
  });
});
