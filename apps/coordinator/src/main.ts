import { setFlagsFromString } from 'node:v8';
import { runApp } from '@synod/observability';
import { bootstrap } from './bootstrap.js';

// V8 learns which allocation sites create long-lived objects, and allocates those directly in the old generation. Under
// steady load it mistakes requests that live a few milliseconds for such objects. They and their buffers are then freed
// only by full garbage collections, which pause the leader.
setFlagsFromString('--no-allocation-site-pretenuring');

// With a million jobs, a full garbage collection slows a coordinator for a second or more. By default, after a
// collection that shrinks the heap, V8 leaves so little headroom that the next full collection follows within a minute.
setFlagsFromString('--heap-growing-percent=200');

void runApp({ name: 'coordinator', start: (context) => bootstrap(process.argv.slice(2), process.env, context) });
