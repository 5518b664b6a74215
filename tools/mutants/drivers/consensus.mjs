// Entry point that simulates the consensus core alone. It is bundled with a mutant applied.
import { Checker } from '../../../apps/simulator/src/consensus/cluster/checker.ts';
import { DurabilityChecker } from '../../../apps/simulator/src/consensus/cluster/durability.ts';
import { consensusWorld } from '../../../apps/simulator/src/consensus/world.ts';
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
