import { setFlagsFromString } from 'node:v8';
import { runApp } from '@synod/observability';
import { bootstrap } from './bootstrap.js';
import { processMemory } from './kernel/memory/process-memory.js';

const PLENTY_OF_MEMORY_BYTES = 4 * 2 ** 30;

// Turn off V8's pretenuring, which allocates objects that it expects to live long directly in the old generation. Under
// steady load, V8 wrongly does that for short-lived requests. Their memory can then be freed only by full garbage
// collections, which pause the leader.
setFlagsFromString('--no-allocation-site-pretenuring');

// Let the heap grow more between full garbage collections, to make them rare. Running workflows and their child jobs
// are on the heap, and with many of them each collection slows the coordinator noticeably. With little
// memory, that much garbage would take the room of the state.
const hasPlentyOfMemory = processMemory().memoryBytes >= PLENTY_OF_MEMORY_BYTES;
setFlagsFromString(`--heap-growing-percent=${hasPlentyOfMemory ? 200 : 50}`);

void runApp({ name: 'coordinator', start: (context) => bootstrap(process.argv.slice(2), process.env, context) });
