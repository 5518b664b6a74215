// The entry point with which mutation testing simulates changes to the limits and pauses of keys. It is bundled with
// one deliberate bug inserted.
import { keySettingsWorld } from '../../simulator/src/scheduler/limits/key-settings-world.ts';
import { runSeeds } from './run-seeds.mjs';

void runSeeds(keySettingsWorld());
