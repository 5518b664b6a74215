import type { SimulatedHost } from '../cluster/host.js';
import type { InjectFault, FaultContext } from './context.js';
import { anyone, leaders } from './targets.js';

type ClockKind = 'wrongClock' | 'wrongLeaderClock';

export const CLOCK_FAULTS: Readonly<Record<ClockKind, InjectFault>> = {
  wrongClock: (context) => setWrong(context, anyone(context)),
  wrongLeaderClock: (context) => {
    const [leader] = leaders(context);
    return leader === undefined ? undefined : setWrong(context, leader);
  },
};

/** Moves a host's wall clock forward or back, by a small or large amount. Returns a function that corrects it. */
function setWrong({ random, plan }: FaultContext, { ownClock }: SimulatedHost): () => void {
  const before = ownClock.wallOffsetMs;
  const { maxClockSkewMs } = plan.options;
  const byMs = Math.round(maxClockSkewMs * random.pick([0.9, 1.5, 3, 100]));
  ownClock.wallOffsetMs += random.chance(0.5) ? byMs : -byMs;
  return () => (ownClock.wallOffsetMs = before);
}
