import type { ConnectionOptions } from './connection.js';

/** What `useSynod` and the preload know of each other. */
interface ProcessState {
  /** Whether any copy of BullMQ has been moved or refused. */
  hasSeenBullmq?: boolean;
  /** Whether the preload has created a backend from the variables alone. */
  hasUsedVariables?: boolean;
  /** The options of the latest `useSynod` call for the default copy. The preload uses them for the others. */
  options?: ConnectionOptions;
}

/** The symbol is global, because the two are separate bundles, and may come from different copies of this package. */
const PROCESS_STATE = Symbol.for('synod.bullmq.processState');

export function processState(): ProcessState {
  return ((globalThis as { [PROCESS_STATE]?: ProcessState })[PROCESS_STATE] ??= {});
}
