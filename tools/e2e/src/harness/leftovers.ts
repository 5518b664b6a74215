import type { ChildProcess } from 'node:child_process';
import { constants } from 'node:os';

/** Cleanup functions that run when this process exits. They can't run after a SIGKILL. */
const leftovers = new Set<() => void>();

process.once('exit', () => {
  // Clean up in reverse order, so that processes are killed before their directory is removed.
  for (const remove of [...leftovers].reverse()) {
    try {
      remove();
    } catch {
      // One failed cleanup must not prevent the others.
    }
  }
});

/** Registers a synchronous cleanup to run when this process exits. Returns a function that unregisters it. */
export function onProcessExit(remove: () => void): () => void {
  leftovers.add(remove);
  return () => leftovers.delete(remove);
}

/** Kills the child process if it is still running when this process exits. */
export function killOnExit(child: ChildProcess): void {
  const forget = onProcessExit(() => child.kill('SIGKILL'));
  child.once('exit', forget);
  // A child that failed to spawn emits `error` but never `exit`.
  child.once('error', forget);
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Turns termination signals into a normal exit, so that the registered cleanups run. For standalone programs. */
export function cleanUpOnSignals(): void {
  for (const signal of SIGNALS) process.once(signal, () => process.exit(128 + constants.signals[signal]));
}
