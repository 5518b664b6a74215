// The entry point with which mutation testing simulates the runs of schedules taking turns. It is bundled with one
// deliberate bug inserted.
import { turnsWorld } from '../../simulator/src/scheduler/turns/turns-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(turnsWorld());
