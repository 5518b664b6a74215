// The entry point with which mutation testing simulates changes to named limits. It is bundled with one deliberate bug
// inserted.
import { namedLimitsWorld } from '../../simulator/src/scheduler/limits/named-limits-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(namedLimitsWorld());
