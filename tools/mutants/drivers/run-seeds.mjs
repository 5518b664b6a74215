// The main loop of every simulation driver: runs seeds in order until one fails, and prints each outcome as a line of
// JSON.
import { overridePlan } from '../../../apps/simulator/src/common/world.ts';

/**
 * Runs a simulation for the range of seeds in the process's arguments: FIRST LAST [faultFree].
 *
 * A fault-free run checks that an ordinary test would miss the mutant. An ordinary test sees responses, reads, states
 * and the core's own assertions. It can't inspect disks, or values that are chosen but not yet announced.
 * `disableInternalChecks` is therefore called before a fault-free run, to turn off the checks that inspect those.
 */
export async function runSeeds(world, disableInternalChecks = () => undefined) {
  const [first, last, kind] = process.argv.slice(2);
  const faultFree = kind === 'faultFree';
  if (faultFree) disableInternalChecks();
  for (let seed = Number(first); seed <= Number(last); seed += 1) {
    const { failure } = await world.simulate(overridePlan(world, seed, faultFree ? { onlyFaults: [] } : {}));
    process.stdout.write(`${JSON.stringify({ seed, failure: failure ?? null })}\n`);
    if (failure !== undefined) break;
  }
}
