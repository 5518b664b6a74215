// A worker for the patterns of races. Its first argument is the directory for their trace and their gates.
import { SynodWorker } from '@synod/client';
import { raceHandlers } from '../race-patterns.js';

const [directory = ''] = process.argv.slice(2);

void new SynodWorker({
  workerId: process.env['WORKER_ID'] ?? '',
  capacity: 30,
  handlers: raceHandlers(directory),
}).start();
