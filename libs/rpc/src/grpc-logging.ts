import { logVerbosity, setLogVerbosity } from '@grpc/grpc-js';

let quiet = false;

/**
 * Turns off grpc-js's own logging, which would mix plain text into an app's JSON log on stderr. Callers get the same
 * failures as errors. Setting GRPC_VERBOSITY turns the logging back on.
 */
export function quietGrpc(): void {
  if (quiet) return;
  quiet = true;
  const wanted = process.env['GRPC_VERBOSITY'] ?? process.env['GRPC_NODE_VERBOSITY'] ?? '';
  if (wanted === '') setLogVerbosity(logVerbosity.NONE);
}
