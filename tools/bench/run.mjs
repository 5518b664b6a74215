// npm run bench: builds the apps and runs the benchmarks with the given arguments. See `npm run bench -- --help`.
import { join } from 'node:path';
import { runMain } from '../lib/run-main.mjs';
import { ROOT } from '../lib/workspace.mjs';

await runMain(join(ROOT, 'dist/tools/bench/main.cjs'), { builds: ['bench', 'coordinator', 'worker-agent', 'cli'] });
