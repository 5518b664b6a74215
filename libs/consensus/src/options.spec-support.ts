import { DEFAULT_REPLICA_OPTIONS } from './options.js';
import type { ReplicaOptions } from './options.js';

/** The default options, but with election rounds of 100 ms. Times in tests and scenarios are multiples of that. */
export const TEST_OPTIONS: ReplicaOptions = { ...DEFAULT_REPLICA_OPTIONS, electionRoundMs: 100 };
