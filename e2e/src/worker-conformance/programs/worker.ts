// The TypeScript worker with the handlers that docs/internals/worker-conformance.md asks for.
import { once } from 'node:events';
import { connect } from 'node:net';
import { defineHandler, SynodWorker } from '@synod/client';

class ConformanceError extends Error {
  override readonly name = 'ConformanceError';
}

const echo = defineHandler('echo').handler(({ payload }) => payload);

const fail = defineHandler<{ message: string }>('fail').handler(({ payload }) => {
  throw new ConformanceError(payload.message);
});

const snooze = defineHandler<number[]>('snooze').handler((context) => {
  const delayMs = context.payload[context.attempt - 1];
  if (delayMs !== undefined) context.snooze(delayMs);
});

const describe = defineHandler('describe').handler((context) => ({
  jobId: context.jobId,
  attempt: context.attempt,
  fencingToken: context.fencingToken,
  results: context.results,
  arrayIndex: context.arrayIndex ?? null,
  arraySize: context.arraySize ?? null,
  item: context.item ?? null,
  params: context.params,
  date: context.date ?? null,
}));

const hold = defineHandler<{ port: number; stubborn: boolean }>('hold').handler(async (context) => {
  const { payload, attempt, signal } = context;
  context.log('holding');
  context.progress(0.5, 'halfway');
  const socket = connect(payload.port, '127.0.0.1');
  try {
    socket.write(`${attempt}\n`);
    await once(socket, 'data', payload.stubborn ? {} : { signal });
  } finally {
    socket.destroy();
  }
});

const worker = new SynodWorker({
  workerId: process.env['WORKER_ID'] ?? '',
  capacity: 2,
  handlers: [echo, fail, snooze, describe, hold],
});
process.once('SIGTERM', () => void worker.stop());
Promise.all([worker.start(), worker.stopped]).catch((error: unknown) => {
  process.stderr.write(`${String(error)}\n`);
  process.exitCode = 1;
});
