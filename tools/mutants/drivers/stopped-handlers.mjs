// The entry point with which mutation testing simulates handlers that ignore their signals. It is bundled with one
// deliberate bug inserted.
import { stoppedHandlersWorld } from '../../simulator/src/scheduler/stopped-handlers/stopped-handlers-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(stoppedHandlersWorld());
