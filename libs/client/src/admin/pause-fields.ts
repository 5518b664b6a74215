import { refuseUnset } from '../arguments/check-arguments.js';
import type { CallOptions } from '../connection/calls.js';
import { checked } from '../convert/checks.js';

export interface PauseOptions extends CallOptions {
  /** A human-readable reason for the pause. */
  readonly reason?: string;
  /** If set, the pause ends by itself after this many milliseconds. */
  readonly forMs?: number;
}

/**
 * Returns the fields that the requests to pause a queue, a named limit or a limit key have in common.
 * @throws SynodClientError `invalidArgument`
 * @internal
 */
export function pauseFields(options: PauseOptions): { readonly reason: string; readonly forMs?: number } {
  refuseUnset(options, { forMs: 'pause without an end' });
  const { reason = '', forMs } = options;
  checked('PauseQueueRequest', { forMs });
  return { reason, ...(forMs !== undefined && { forMs }) };
}
