// The entry point of the standby thread. `npm run codegen` bundles it into generated/standby-source.ts, so run that
// after changing this folder or anything that it imports. The thread can use no npm package.
import { AsyncLocalStorage } from 'node:async_hooks';
import { parentPort, type MessagePort } from 'node:worker_threads';
import { standardError } from '@synod/observability/standard-streams';
import { workerTimers } from '../../../../system-time.js';
import type { Briefing, ThreadData, ThreadEvent } from '../messages.js';
import { sharedClockMs } from '../shared-clock.js';
import { SharedState } from '../shared-state.js';
import { openGrpcStream, type GrpcCall } from './grpc-stream.js';
import { Standby } from './standby.js';

/** The port of the worker for which the current code runs. */
const currentPort = new AsyncLocalStorage<MessagePort>();
/** Some builds of Node 20 and 22 raise an uncaught error twice, and `currentPort` is empty the second time. */
let reportedError: Error | undefined;

parentPort?.on('message', (data: ThreadData) => currentPort.run(data.port, () => watch(data)));

// An error in one worker's timers or connections must not cost the other workers their heartbeats.
process.on('uncaughtException', (error) => {
  if (error === reportedError) return;
  const port = currentPort.getStore();
  if (port === undefined) throw error;
  reportedError = error;
  stopWatching(port, error);
});

function stopWatching(port: MessagePort, error: unknown): void {
  port.postMessage({ type: 'failed', error: String(error) } satisfies ThreadEvent);
  port.close();
}

/** On Bun, `currentPort` is empty for an uncaught error in a stream's listener, so such an error is caught here. */
function catchingErrors(call: GrpcCall, port: MessagePort): GrpcCall {
  function onMessage(message: Buffer): void {
    try {
      call.onMessage(message);
    } catch (error) {
      stopWatching(port, error);
    }
  }
  return { ...call, onMessage };
}

function watch({ workerId, incarnation, maxBlockedMs, clockOffsetMs, sharedBuffer, port }: ThreadData): void {
  const mainThreadMs = sharedClockMs() - clockOffsetMs;
  const uptimeOffsetMs = process.uptime() * 1_000 - mainThreadMs;
  const standby = new Standby(
    { workerId, incarnation, maxBlockedMs },
    {
      clock: { monotonicMs: () => process.uptime() * 1_000 - uptimeOffsetMs, wallMs: () => Date.now() },
      timers: workerTimers,
      shared: new SharedState(sharedBuffer),
      open: (call) => openGrpcStream(catchingErrors(call, port)),
      post: (event) => port.postMessage(event),
      warn,
    },
  );
  port.on('message', (briefing: Briefing) => standby.brief(briefing));
  port.on('close', () => standby.stop());
  standby.start();
}

/** Writes to the file descriptor, because a thread's `process.stderr` goes through the blocked main thread. */
function warn(message: string): void {
  standardError().write(`(node:${process.pid}) [SYNOD_WORKER_BLOCKED] SynodWarning: ${message}\n`);
}
