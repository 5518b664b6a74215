import { VirtualClock } from '@synod/testkit';
import { Pacing } from './pacing.js';
import { aSpec, settled, watched } from '../testing/basics.spec-support.js';

const SUBMISSION = { body: { type: 'submitJobs', specs: [aSpec()], idempotencyKey: '' } } as const;
const SLICE = { body: { type: 'stageJobs', stagingId: 's', specs: [aSpec()] } } as const;

describe('long work', () => {
  let clock: VirtualClock;
  let pacing: Pacing;

  beforeEach(() => {
    clock = new VirtualClock();
    pacing = new Pacing({ clock, timers: clock });
  });

  async function restAfter(workMs: number): Promise<number> {
    const pacer = pacing.begin(() => 1 / 4);
    clock.advance(workMs);
    const rest = watched(pacer.rest());
    await settled();
    let restedMs = 0;
    for (; rest.state === 'pending'; restedMs += 1) {
      clock.advance(1);
      await settled();
    }
    return restedMs;
  }

  it('takes only its share of the time while other clients are active, and caps the pause after a slow slice', async () => {
    pacing.applied([SLICE, SUBMISSION]);
    expect([await restAfter(2), await restAfter(500)]).toEqual([6, 45]);
  });

  it('does not pause for its own entries, or for clients that are no longer active', async () => {
    pacing.applied([SLICE, { body: { type: 'advanceTime' } }]);
    expect(await restAfter(2)).toBe(0);
    pacing.applied([SUBMISSION]);
    expect(await restAfter(1_000)).toBe(0);
  });
});
