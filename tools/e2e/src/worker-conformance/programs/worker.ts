// The TypeScript worker with the handlers that docs/internals/worker-conformance.md asks for.
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { promisify } from 'node:util';
import { defineHandler, SynodWorker, UnrecoverableError } from '@synod/client';
import { ConformanceError } from './conformance-error.js';
import { durable } from './durable.js';

const echo = defineHandler('echo').handler(({ payload }) => payload);

const fail = defineHandler<{ message: string }>('fail').handler(({ payload }) => {
  throw new ConformanceError(payload.message);
});

const quote = defineHandler<{ secrets: unknown; hex: string }>('quote').handler(({ payload, log, progress }) => {
  const text = Buffer.from(payload.hex, 'hex').toString();
  log(text);
  progress(0.5, text, payload.secrets);
  throw new ConformanceError(text);
});

const THROWN: Readonly<Record<string, unknown>> = {
  cause: new ConformanceError('outer error', { cause: new Error('root cause error') }),
  group: new AggregateError([new Error('first error'), new Error('second error')], 'several'),
  object: Object.assign(new Error('replaced'), { message: { code: 7 } }),
  other: undefined,
};

const throwing = defineHandler<{ kind: string }>('throw').handler(({ payload }) => {
  throw THROWN[payload.kind];
});

const tries = defineHandler('tries').handler((context) => {
  if (context.attempt === 1) context.snooze(0);
  throw new ConformanceError(`${context.failures} ${context.isLastTry}`);
});

const snooze = defineHandler<number[]>('snooze').handler((context) => {
  const delayMs = context.payload[context.attempt - 1];
  if (delayMs !== undefined) context.snooze(delayMs);
});

const retry = defineHandler<(number | 'final')[]>('retry').handler((context) => {
  const delayMs = context.payload[context.attempt - 1];
  if (delayMs === 'final') throw new UnrecoverableError('hopeless');
  context.retry(delayMs, new ConformanceError('busy'));
});

const describe = defineHandler('describe').handler((context) => ({
  jobId: context.jobId,
  attempt: context.attempt,
  failures: context.failures,
  isLastTry: context.isLastTry,
  fencingToken: context.fencingToken,
  results: context.results,
  arrayIndex: context.arrayIndex ?? null,
  arraySize: context.arraySize ?? null,
  item: context.item ?? null,
  params: context.params,
  date: context.date ?? null,
  scheduleId: context.scheduleId ?? null,
  nominalMs: context.nominalMs ?? null,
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

const program = defineHandler<{ command: string[]; action: string }>('program').handler(async (context) => {
  const { payload, attempt, signal } = context;
  const [file = '', ...args] = [...payload.command, String(attempt)];
  if (payload.action === 'block') {
    execFileSync(file, args);
  } else if (payload.action === 'wait') {
    await promisify(execFile)(file, args, { signal });
  } else {
    // The signal aborts when the attempt fails, which ends the program.
    const child = spawn(file, args, { signal }).on('error', () => undefined);
    await once(child.stdout, 'data');
    if (payload.action === 'fail') throw new ConformanceError('the program is left behind');
  }
});

const worker = new SynodWorker({
  workerId: process.env['WORKER_ID'] ?? '',
  capacity: 2,
  // Without its standby thread, the worker has to ask for prefetching.
  ...(process.argv.includes('--without-safeguards') && { disableSafeguards: 'all', prefetch: true }),
  handlers: [echo, fail, quote, throwing, tries, snooze, retry, describe, hold, program, durable],
});
process.once('SIGTERM', () => {
  process.once('SIGTERM', () => void worker.stop({ graceMs: 0 }));
  void worker.stop();
});
Promise.all([worker.start(), worker.stopped]).catch((error: unknown) => {
  process.stderr.write(`${String(error)}\n`);
  process.exitCode = 1;
});
