// The process that holds one caller and its worker.
import { serveWorkloads } from '../peers/serve-workloads.js';
import { Caller } from './caller.js';
import { CONNECTIONS } from './connections.js';

serveWorkloads((library, place) => new Caller(CONNECTIONS[library as keyof typeof CONNECTIONS], place));
