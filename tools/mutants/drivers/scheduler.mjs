// The entry point with which mutation testing simulates one of the scheduler's worlds. It is bundled with one deliberate
// bug inserted, and with the world's name in place of `process.env.WORLD`.
import { WriteIdentityChecker } from '../../simulator/src/checkers/keys/writes.ts';
import { worldOf } from '../../simulator/src/worlds.ts';
import { disableMethods, runSeeds } from './run-seeds.mjs';

/** Turns off the checker that reads a write's tries from the log, because an ordinary test can't see them. */
function disableInternalChecks() {
  disableMethods(WriteIdentityChecker, ['learnCommand']);
}

void runSeeds(worldOf(process.env.WORLD), disableInternalChecks);
