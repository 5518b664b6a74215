/* eslint-disable no-restricted-imports -- the preload must load BullMQ and the client late (ADR 0100) */
// The entry point `bullmq/register`, for `node --require`. NODE_OPTIONS reaches npm and every child process, so this
// file loads neither BullMQ nor the client. It runs only in the package, where it is CommonJS.
import { createRequire } from 'node:module';
import { onBullmqLoaded } from './loaded-copies.js';
import type { moveCopy } from './move-copy.js';
import { excuseChildren, warnIfUnused } from './unused.js';

const load = createRequire(import.meta.filename);

warnIfUnused();
onBullmqLoaded((indexFile) => {
  const rest = load('./move-copy.js') as { moveCopy: typeof moveCopy };
  rest.moveCopy(load(indexFile) as Parameters<typeof moveCopy>[0], import.meta.filename);
  excuseChildren();
});
