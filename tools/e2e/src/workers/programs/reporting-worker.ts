// A worker with default options and one slot. Each job tells the test that it has started, and waits for the answer.
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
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

// SIGUSR2 creates the file in the first argument, and blocks the event loop until the test removes it.
process.on('SIGUSR2', () => {
  const [, , file = ''] = process.argv;
  const neverChanged = new Int32Array(new SharedArrayBuffer(4));
  writeFileSync(file, '');
  while (existsSync(file)) Atomics.wait(neverChanged, 0, 0, 20);
});

void new SynodWorker({ workerId: process.env['WORKER_ID'] ?? '', capacity: 1, handlers: [report] }).start();
