// The process that holds one library's caller and worker.
import { serveWorkloads } from '../peers/serve-workloads.js';
import { dbos } from './dbos.js';
import { restate } from './restate.js';
import { synod } from './synod.js';
import { temporal } from './temporal.js';
import { DurableWorkloads } from './workloads.js';

const LIBRARIES = { synod, dbos, restate, temporal };

serveWorkloads((library, place) => new DurableWorkloads(LIBRARIES[library as keyof typeof LIBRARIES], place));
