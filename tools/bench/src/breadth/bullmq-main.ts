// The process that makes BullMQ's calls, on Redis or on Synod.
import { serveWorkloads } from '../peers/serve-workloads.js';
import { BullMqApplication } from './bullmq-application.js';
import type { Backend } from './bullmq-application.js';
import { BullMqWorkloads } from './bullmq-workloads.js';

serveWorkloads((backend, place) => new BullMqWorkloads(new BullMqApplication(backend as Backend, place)));
