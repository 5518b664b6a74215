import type { Handler } from '@synod/client';
import type { DurableContext } from './program.js';

/**
 * Wraps a handler so that its errors have no stack frames. The worker reports a handler's stack to the cluster, where its
 * size affects the run, and the frames depend on where the simulator is installed and on who has called it.
 */
export function withoutFrames(handle: (context: DurableContext) => Promise<object | void>): Handler {
  return async (context) => {
    try {
      // The runner always sets the durable methods.
      return await handle(context as DurableContext);
    } catch (error) {
      removeFrames(error);
      throw error;
    }
  };
}

function removeFrames(error: unknown): void {
  if (!(error instanceof Error)) return;
  error.stack = `${error.name}: ${error.message}`;
  removeFrames(error.cause);
  if (error instanceof AggregateError) error.errors.forEach(removeFrames);
}
