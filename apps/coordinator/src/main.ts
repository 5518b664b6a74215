import { setFlagsFromString } from 'node:v8';
import { runApp } from '@synod/observability';
import { bootstrap } from './bootstrap.js';

// V8 learns which objects live long and allocates their like in the old generation at once. Under an even load it takes requests of
// a few milliseconds for such objects; their garbage then waits, with every buffer in it, for full collections that hold the leader up.
setFlagsFromString('--no-allocation-site-pretenuring');

// With a million jobs a full collection slows a coordinator for a second or more. After one that was to give memory back, V8 would leave
// so little room that the next one follows within a minute.
setFlagsFromString('--heap-growing-percent=200');

void runApp({ name: 'coordinator', start: (context) => bootstrap(process.argv.slice(2), process.env, context) });
