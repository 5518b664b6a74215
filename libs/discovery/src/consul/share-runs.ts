/**
 * Wraps the async function `run` so that its executions never overlap. All callers that arrive during one execution
 * wait for the next execution and share its result. So each caller gets a result that was computed after it called.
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
