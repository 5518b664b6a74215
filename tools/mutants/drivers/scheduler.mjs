// The entry point for testing a mutant (a deliberately injected bug) in the simulation of coordinators and workers.
// That simulation checks what users can observe: job runs, responses and leases.
import { schedulerWorld } from '../../simulator/src/scheduler/world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(schedulerWorld());
