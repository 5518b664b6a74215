// The process that holds one job library's producer and worker.
import { LIBRARIES } from './libraries.js';
import type { LibraryName } from './libraries.js';
import { serveWorkloads } from './serve-workloads.js';
import { Workloads } from './workloads.js';

serveWorkloads((library, place) => new Workloads(LIBRARIES[library as LibraryName], place));
