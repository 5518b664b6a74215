// The scheduler with workflows, arrays and resources, bundled with a mutant in it.
import { workflowsWorld } from '../../../apps/simulator/src/scheduler/workflows-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(workflowsWorld());
