// npm run fuzz: runs the fuzzer of the state machine with the given arguments. See `npm run fuzz -- --help`.
import { join } from 'node:path';
import { runMain } from '../lib/run-main.mjs';
import { ROOT } from '../lib/workspace.mjs';

await runMain(join(ROOT, 'dist/tools/simulator/fuzzer.cjs'), { builds: ['simulator'] });
