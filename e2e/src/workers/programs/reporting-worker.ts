// A worker with default options and one slot. Each job tells the test that it has started, and waits for the answer.
import { once } from 'node:events';
import { connect } from 'node:net';
import { defineHandler, SynodWorker } from '@synod/client';

const report = defineHandler<{ port: number; text: string }>('report').handler(async ({ jobId, attempt, payload }) => {
  const socket = connect(payload.port, '127.0.0.1');
  try {
    socket.write(`${jobId} ${attempt} ${payload.text}\n`);
    await once(socket, 'data');
  } finally {
    socket.destroy();
  }
});

void new SynodWorker({ workerId: process.env['WORKER_ID'] ?? '', capacity: 1, handlers: [report] }).start();
