/**
 * Wraps `run` so that only one run is in progress at a time. Callers that arrive during a run share the next run, so a
 * result is never older than the call that asked for it.
 */
export function shareRuns<T>(run: () => Promise<T>): () => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  let next: Promise<T> | undefined;
  return () => {
    next ??= last.then(() => {
      next = undefined;
      const current = run();
      last = current.catch(() => undefined);
      return current;
    });
    return next;
  };
}
