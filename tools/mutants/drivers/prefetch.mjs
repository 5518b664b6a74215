// The entry point with which mutation testing simulates workers that prefetch. It is bundled with one deliberate bug
// inserted.
import { prefetchWorld } from '../../simulator/src/scheduler/prefetch/prefetch-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(prefetchWorld());
