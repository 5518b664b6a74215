// The soak preloads this program into each Node process, to turn off V8's two optimizing compilers. They reach the
// functions that run every few seconds only after hours, and until then their code grows in the heap like a leak.
import { setFlagsFromString } from 'node:v8';

setFlagsFromString('--no-maglev');
setFlagsFromString('--no-opt');
