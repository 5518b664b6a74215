// The entry point with which mutation testing simulates the consensus library alone. It is bundled with one deliberate
// bug inserted.
import { Checker } from '../../simulator/src/consensus/cluster/checker.ts';
import { DurabilityChecker } from '../../simulator/src/consensus/cluster/durability.ts';
import { consensusWorld } from '../../simulator/src/consensus/world.ts';
import { runSeeds } from './run-seeds.mjs';

function disableInternalChecks() {
  disableMethods(Checker, ['onSend', 'onApply', 'onInstalled']);
  disableMethods(DurabilityChecker, ['onCheckpoint', 'onTrim', 'expectGoodCopies']);
}

function disableMethods({ name, prototype }, methods) {
  for (const method of methods) {
    if (typeof prototype[method] !== 'function') throw new Error(`${name} of the simulator has no ${method}`);
    prototype[method] = () => undefined;
  }
}

void runSeeds(consensusWorld(), disableInternalChecks);
