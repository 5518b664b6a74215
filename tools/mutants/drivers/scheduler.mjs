// Entry point that simulates coordinators and workers. It is bundled with a mutant applied. The simulation checks what
// users can observe: job runs, responses and leases.
import { schedulerWorld } from '../../../apps/simulator/src/scheduler/world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(schedulerWorld());
