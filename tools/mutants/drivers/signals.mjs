// The entry point with which mutation testing simulates the scheduler with steps that wait for signals. It is bundled
// with one deliberate bug inserted.
import { signalsWorld } from '../../simulator/src/scheduler/signals/signals-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(signalsWorld());
