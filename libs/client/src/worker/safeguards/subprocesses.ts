import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { currentScope, type AttemptScope } from '../core/attempt-scope.js';

/**
 * Listens for a subprocess's exit without using up its limit of listeners. Every worker of a process observes every
 * subprocess, so a program with a worker for each queue would otherwise get Node's warning of a leak.
 */
export function onExit(child: ChildProcess, listener: (code: number | null, signal: string | null) => void): void {
  const limit = child.getMaxListeners();
  if (limit > 0) child.setMaxListeners(limit + 1);
  child.once('exit', listener);
}

/** Keeps track of the subprocesses that each attempt has started. */
export class Subprocesses {
  private readonly byAttempt = new WeakMap<AttemptScope, Set<ChildProcess>>();

  startObserving(): void {
    subscribe('child_process', this.observe);
  }

  stopObserving(): void {
    unsubscribe('child_process', this.observe);
  }

  /** Returns one of the attempt's subprocesses that is still running, if there is any. */
  findRunning(attempt: AttemptScope): ChildProcess | undefined {
    const [child] = this.byAttempt.get(attempt) ?? [];
    return child;
  }

  private readonly observe = (message: unknown): void => {
    const attempt = currentScope();
    if (attempt === undefined) return;
    const child = (message as { process: ChildProcess }).process;
    const children = this.byAttempt.get(attempt) ?? new Set();
    this.byAttempt.set(attempt, children.add(child));
    onExit(child, () => children.delete(child));
    // Node announces a subprocess just before starting it. One that could not be started gets no id, and never exits.
    queueMicrotask(() => {
      if (child.pid === undefined) children.delete(child);
    });
  };
}
