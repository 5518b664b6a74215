// npm run chaos: tests real processes under injected faults, with the given arguments. See `npm run chaos -- --help`.
import { join } from 'node:path';
import { runMain } from '../lib/run-main.mjs';
import { ROOT } from '../lib/workspace.mjs';

await runMain(join(ROOT, 'dist/tools/chaos/main.cjs'), { builds: ['chaos', 'coordinator', 'worker-agent'] });
