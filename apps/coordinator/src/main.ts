import { setFlagsFromString } from 'node:v8';
import { runApp } from '@synod/observability';
import { bootstrap } from './bootstrap.js';

// Turn off V8's pretenuring, which allocates objects that it expects to live long directly in the old generation. Under
// steady load, V8 wrongly does that for short-lived requests. Their memory can then be freed only by full garbage
// collections, which pause the leader.
setFlagsFromString('--no-allocation-site-pretenuring');

// Let the heap grow more between full garbage collections, to make them rare. Running workflows and their child jobs
// are on the heap, and with many of them each collection slows the coordinator noticeably.
setFlagsFromString('--heap-growing-percent=200');

void runApp({ name: 'coordinator', start: (context) => bootstrap(process.argv.slice(2), process.env, context) });
