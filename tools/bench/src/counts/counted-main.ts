// The process that holds either the client or the worker whose calls are counted.
import { serveWorkloads } from '../peers/serve-workloads.js';
import { CountedClient, CountedWorker } from './counted-programs.js';

serveWorkloads<object>((role, place) => (role === 'client' ? new CountedClient(place) : new CountedWorker(place)));
