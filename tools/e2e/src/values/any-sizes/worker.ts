import { SynodWorker } from '@synod/client';
import { HANDLERS } from './containers.js';

void new SynodWorker({ handlers: HANDLERS, workerId: process.env['WORKER_ID'] ?? '' }).start();
