import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Runs a full garbage collection, after which each `WeakRef` to an unreachable object is empty. */
export async function collectGarbage(): Promise<void> {
  // A WeakRef keeps its target alive until the current turn of the event loop ends.
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
}
