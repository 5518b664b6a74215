// Usage: bullmq-worker QUEUE [FATAL_JOB]
// A BullMQ worker that prints what it starts and completes. It kills itself within its job number FATAL_JOB.
import { writeSync } from 'node:fs';
import { useSynod } from '@synod/client/bullmq';
import { Worker, type Job } from 'bullmq';

const [queue = '', fatalJob] = process.argv.slice(2);
let startedJobs = 0;

function run({ id }: Job): Promise<void> {
  writeSync(1, `started ${id}\n`);
  startedJobs += 1;
  if (startedJobs === Number(fatalJob)) process.kill(process.pid, 'SIGKILL');
  return Promise.resolve();
}

useSynod();
// By default, BullMQ fails a job that happens to be on two killed workers.
const worker = new Worker(queue, run, { connection: {}, concurrency: 200, maxStalledCount: 100 });
worker.on('completed', ({ id }) => writeSync(1, `completed ${id}\n`));
