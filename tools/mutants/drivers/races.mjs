// The entry point with which mutation testing simulates races. It is bundled with one deliberate bug inserted.
import { racesWorld } from '../../simulator/src/scheduler/durable/races/races-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(racesWorld());
