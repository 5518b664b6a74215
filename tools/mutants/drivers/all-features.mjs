// The entry point with which mutation testing simulates all features at once. It is bundled with one deliberate bug
// inserted.
import { allFeaturesWorld } from '../../simulator/src/scheduler/all-features/all-features-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(allFeaturesWorld());
