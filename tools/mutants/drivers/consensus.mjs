// The entry point with which mutation testing simulates the consensus library alone. It is bundled with one deliberate
// bug inserted.
import { Checker } from '../../simulator/src/consensus/cluster/checker.ts';
import { DurabilityChecker } from '../../simulator/src/consensus/cluster/durability.ts';
import { consensusWorld } from '../../simulator/src/consensus/world.ts';
import { disableMethods, runSeeds } from './run-seeds.mjs';

function disableInternalChecks() {
  disableMethods(Checker, ['onSend', 'onApply', 'onInstalled']);
  disableMethods(DurabilityChecker, ['onCheckpoint', 'onTrim', 'expectGoodCopies']);
}

void runSeeds(consensusWorld(), disableInternalChecks);
