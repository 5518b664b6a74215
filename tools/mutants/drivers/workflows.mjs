// Entry point that simulates the scheduler with workflows, arrays and resources. It is bundled with a mutant applied.
import { workflowsWorld } from '../../../apps/simulator/src/scheduler/workflows-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(workflowsWorld());
