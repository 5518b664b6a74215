// A process that holds clients or workers of the soak.
import { serveWorkloads } from '../peers/serve-workloads.js';
import { Application } from './application.js';

serveWorkloads((_name, { addresses }) => new Application(addresses));
