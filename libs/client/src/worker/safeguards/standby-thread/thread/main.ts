// The entry point of the standby thread. `npm run codegen` bundles it into generated/standby-source.ts, so run that
// after changing this folder or anything that it imports. The thread can use no npm package.
import { workerData } from 'node:worker_threads';
import { standardError } from '@synod/observability/standard-streams';
import { systemTime } from '../../../../system-time.js';
import type { Briefing, ThreadData } from '../messages.js';
import { SharedState } from '../shared-state.js';
import { openGrpcStream } from './grpc-stream.js';
import { Standby } from './standby.js';

const { workerId, incarnation, maxBlockedMs, clockOffsetMs, sharedBuffer, port } = workerData as ThreadData;

const standby = new Standby(
  { workerId, incarnation, maxBlockedMs },
  {
    clock: { monotonicMs: () => process.uptime() * 1_000 - clockOffsetMs, wallMs: () => Date.now() },
    timers: systemTime,
    shared: new SharedState(sharedBuffer),
    open: openGrpcStream,
    post: (event) => port.postMessage(event),
    warn,
  },
);
port.on('message', (briefing: Briefing) => standby.brief(briefing));
standby.start();

/** Writes to the file descriptor, because a thread's `process.stderr` goes through the blocked main thread. */
function warn(message: string): void {
  standardError().write(`(node:${process.pid}) [SYNOD_WORKER_BLOCKED] SynodWarning: ${message}\n`);
}
