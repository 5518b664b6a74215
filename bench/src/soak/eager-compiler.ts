// The soak preloads this program into each Node process. V8 optimizes a function after 400 calls, and again after 3,000.
// For a function that runs every few seconds, that takes hours, during which the compiled code grows like a leak.
import { setFlagsFromString } from 'node:v8';

setFlagsFromString('--invocation-count-for-maglev=20');
setFlagsFromString('--invocation-count-for-turbofan=100');
