// npm run sim: runs the deterministic simulator with the given arguments. See `npm run sim -- --help`.
import { join } from 'node:path';
import { runMain } from '../lib/run-main.mjs';
import { ROOT } from '../lib/workspace.mjs';

await runMain(join(ROOT, 'dist/tools/simulator/main.cjs'), { builds: ['simulator'] });
