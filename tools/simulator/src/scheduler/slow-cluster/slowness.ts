import type { SeededRandom, VirtualClock } from '@synod/testkit';
import type { SimulatedCoordinator } from '../cluster/coordinator.js';

/** The faults that make every coordinator slow, with their descriptions. */
export const SLOWNESS = {
  regularPauses: 'every coordinator is paused for 0.7 s of each second, out of step with the others',
  irregularPauses: 'every coordinator runs only briefly, between pauses of up to a second',
  slowDisks: 'every coordinator needs about a second to flush its log',
} as const;

export type Slowness = keyof typeof SLOWNESS;

export function isSlowness(kind: string): kind is Slowness {
  return kind in SLOWNESS;
}

/** Slows a coordinator down. Returns the function that restores its speed. */
export function slowDown(
  kind: Slowness,
  { disk, process }: SimulatedCoordinator,
  time: VirtualClock,
  random: SeededRandom,
): () => void {
  if (kind === 'slowDisks') {
    const { minFlushMs, maxFlushMs } = disk;
    // Every flush is slow. After a single quick flush, a follower could seem fast enough to replace the leader.
    Object.assign(disk, { minFlushMs: 900, maxFlushMs: 1_300 });
    return () => Object.assign(disk, { minFlushMs, maxFlushMs });
  }
  const isRegular = kind === 'regularPauses';
  const pause = (): void => {
    process?.stop();
    cancel = time.after(isRegular ? 700 : random.between(50, 1_000), resume);
  };
  const resume = (): void => {
    process?.resume();
    cancel = time.after(isRegular ? 300 : random.between(5, 250), pause);
  };
  let cancel = time.after(random.between(0, 1_000), pause);
  return () => {
    cancel();
    process?.resume();
  };
}
