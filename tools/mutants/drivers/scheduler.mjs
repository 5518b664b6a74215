// The entry point with which mutation testing simulates one of the scheduler's worlds. It is bundled with one deliberate
// bug inserted, and with the world's name in place of `process.env.WORLD`.
import { worldOf } from '../../simulator/src/worlds.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(worldOf(process.env.WORLD));
