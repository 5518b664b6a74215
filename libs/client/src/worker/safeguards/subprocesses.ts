import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

/** Learns of all subprocesses of this process, except those of `spawnSync` and its relatives. */
export interface SubprocessListener {
  /** Called in the asynchronous scope of the code that creates the subprocess, before that code gets the object. */
  subprocessCreated?(child: ChildProcess): void;
  /** Called when the subprocess has exited, or could not be started. */
  subprocessEnded(child: ChildProcess): void;
}

const listeners = new Set<SubprocessListener>();

/** All safeguards of all workers share one subscription, and one `exit` listener for each subprocess. */
export function addSubprocessListener(listener: SubprocessListener): void {
  if (listeners.size === 0) subscribe('child_process', observe);
  listeners.add(listener);
}

export function removeSubprocessListener(listener: SubprocessListener): void {
  if (listeners.delete(listener) && listeners.size === 0) unsubscribe('child_process', observe);
}

function observe(message: unknown): void {
  const child = (message as { process: ChildProcess }).process;
  for (const listener of listeners) listener.subprocessCreated?.(child);
  const announceEnd = (): void => {
    for (const listener of listeners) listener.subprocessEnded(child);
  };
  // The program keeps its whole limit of listeners.
  const limit = child.getMaxListeners();
  if (limit > 0) child.setMaxListeners(limit + 1);
  child.once('exit', announceEnd);
  // Node announces a subprocess just before starting it. One that could not be started gets no id, and never exits.
  queueMicrotask(() => {
    if (child.pid === undefined) announceEnd();
  });
}
