import type * as Bullmq from 'bullmq';
import { installHooks } from './hooks.js';
import { processState } from './process-state.js';
import { markRedirected } from './redis/copies.js';

/** Makes one copy of BullMQ 6 create its backends with `factory`, and prepares its classes for them. */
export function redirect(library: typeof Bullmq, factory: Bullmq.BackendFactory): void {
  installHooks(library);
  markRedirected(library);
  library.setDefaultBackendFactory(factory);
  processState().hasSeenBullmq = true;
}
