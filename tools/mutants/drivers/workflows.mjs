// The entry point with which mutation testing simulates the scheduler with workflows, arrays and resources. It is
// bundled with one deliberate bug inserted.
import { workflowsWorld } from '../../simulator/src/scheduler/workflows/workflows-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(workflowsWorld());
