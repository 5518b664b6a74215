// The entry point with which mutation testing simulates writes whose old tries arrive late. It is bundled with one
// deliberate bug inserted.
import { writesWorld } from '../../simulator/src/scheduler/writes/writes-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(writesWorld());
