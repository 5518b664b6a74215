// The entry point with which mutation testing simulates rates per key, unique jobs, snoozes and a queue's cap. It is
// bundled with one deliberate bug inserted.
import { keyLimitsWorld } from '../../simulator/src/scheduler/sharing/key-limits-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(keyLimitsWorld());
