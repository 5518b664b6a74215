// The entry point with which mutation testing simulates the scheduler with runs that have parameters. It is bundled
// with one deliberate bug inserted.
import { parametersWorld } from '../../simulator/src/scheduler/parameters/parameters-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(parametersWorld());
