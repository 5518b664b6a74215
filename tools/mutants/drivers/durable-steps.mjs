// The entry point with which mutation testing simulates durable steps. It is bundled with one deliberate bug
// inserted.
import { durableStepsWorld } from '../../simulator/src/scheduler/durable/durable-steps-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(durableStepsWorld());
