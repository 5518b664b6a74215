import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

// The exact bytes of the log commands added in feature level 5. See golden.spec-support.ts.
export const GOLDEN_LEVEL_5_COMMANDS: readonly GoldenCommand[] = [
  golden({ type: 'release', decidedAtMs: 1000 }, '{"type":"release","decidedAtMs":1000}'),
];
