// npm run sim: runs the deterministic simulator with the given arguments. See `npm run sim -- --help`.
import { appMain } from './lib/ensure.mjs';
import { runMain } from './lib/run-main.mjs';

await runMain(appMain('simulator'), { builds: ['simulator'] });
