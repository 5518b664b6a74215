// The part of the preload that needs the client. The package has it as a file of its own, which is loaded with the
// first copy of BullMQ.
import type * as Bullmq from 'bullmq';
import { createBackend } from '../backend.js';
import { Connection } from '../connection.js';
import { withEnvironment } from '../environment.js';
import { DEFAULT_PREFIX } from '../names.js';
import { processState } from '../process-state.js';
import { redirect } from '../redirect.js';
import { watchKeys } from './key-watch.js';
import { preloadInSandboxes } from './sandboxes.js';

let connection: Connection | undefined;

export function moveCopy(library: typeof Bullmq, preloadFile: string): void {
  redirect(library, (name, settings, role) => {
    const { prefix = DEFAULT_PREFIX } = settings as Bullmq.QueueOptions;
    if (name) watchKeys(settings.connection, `${prefix}:${name}:`);
    return createBackend(currentConnection(), name, settings, role);
  });
  preloadInSandboxes(library.Child.prototype, preloadFile);
}

/** Reads the variables only for the first backend, because the program may set them itself, as with dotenv. */
function currentConnection(): Connection {
  const state = processState();
  if (state.options === undefined) {
    connection ??= new Connection(withEnvironment());
    state.hasUsedVariables = true;
  } else if (connection?.options !== state.options) {
    connection = new Connection(state.options);
  }
  return connection;
}
