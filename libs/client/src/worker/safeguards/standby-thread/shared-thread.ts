import { Worker, type MessagePort } from 'node:worker_threads';
import { STANDBY_SOURCE } from '../../../generated/standby-source.js';
import { warnAs } from '../warning.js';
import type { ThreadData } from './messages.js';

interface SharedThread {
  readonly thread: Worker;
  /** What to call if the thread crashes, by the port of each worker that the thread watches. */
  readonly users: Map<MessagePort, () => void>;
}

/** The thread that the next worker joins. */
let current: SharedThread | undefined;

/**
 * Has the process's standby thread watch a worker, and starts that thread if there is none. Returns the function with
 * which the worker leaves. The thread ends when its last worker has left, and never keeps the process alive.
 * Throws if the thread can't start.
 */
export function joinSharedThread(data: ThreadData, onCrash: () => void): () => void {
  current ??= startThread();
  const { thread, users } = current;
  thread.postMessage(data, [data.port]);
  users.set(data.port, onCrash);
  return () => {
    users.delete(data.port);
    if (users.size > 0) return;
    forget(thread);
    void thread.terminate();
  };
}

function startThread(): SharedThread {
  // Without the program's flags and NODE_OPTIONS, the thread loads none of the program's preloaded modules.
  const thread = new Worker(STANDBY_SOURCE, { eval: true, execArgv: [], env: {} });
  const users: SharedThread['users'] = new Map();
  thread.on('error', (error) => {
    forget(thread);
    warnOfFailure(error);
    for (const onCrash of users.values()) onCrash();
  });
  thread.unref();
  return { thread, users };
}

function forget(thread: Worker): void {
  if (current?.thread === thread) current = undefined;
}

export function warnOfFailure(error: unknown): void {
  warnAs(
    'standby-thread',
    'SYNOD_NO_STANDBY_THREAD',
    '',
    `The worker's standby thread can't run (${String(error)}), so a handler that blocks the event loop for longer than its job's lostAfterMs loses the job. Allow worker threads, or turn this safeguard off.`,
  );
}
