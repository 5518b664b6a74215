// Entry point that simulates coordinators, agents and guards, bundled with a mutant applied. Its checker tests what
// users can observe: runs, responses and leases.
import { schedulerWorld } from '../../../apps/simulator/src/scheduler/world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(schedulerWorld());
