// The main loop of every simulation driver: runs seeds in order until one fails, and prints each outcome as a line of
// JSON.
import { overridePlan } from '../../../apps/simulator/src/common/world.ts';

/**
 * Reads the process's arguments: FIRST LAST [faultFree].
 *
 * `disableInternalChecks` is called before a fault-free run. Such a run stands for an ordinary test, which sees
 * responses, reads, states and the core's own assertions, but neither disks nor values that are chosen and not yet
 * announced. A mutant that only those internal checks catch still counts as quiet.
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
