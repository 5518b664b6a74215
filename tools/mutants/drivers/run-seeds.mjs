// The main loop of every simulation driver: runs seeds in order until one fails, and prints each outcome as a line of
// JSON.
import { overridePlan } from '../../simulator/src/common/world.ts';

/**
 * Runs a simulation for each seed in the range given on the command line: FIRST LAST [faultFree].
 *
 * A run with `faultFree` imitates an ordinary test, to show that such a test would miss the injected bug. An ordinary
 * test can't inspect disks or internal Paxos state, but some of the simulator's checks do. `disableInternalChecks` is
 * called before such a run to turn those checks off.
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

/** Makes these methods of a checker's class do nothing. */
export function disableMethods({ name, prototype }, methods) {
  for (const method of methods) {
    if (typeof prototype[method] !== 'function') throw new Error(`${name} of the simulator has no ${method}`);
    prototype[method] = () => undefined;
  }
}
