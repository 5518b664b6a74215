import { createHook } from 'node:async_hooks';
import { Violation } from '../../common/violation.js';

/** The kinds of Node's asynchronous resources that finish in an order which the code alone decides. */
const ORDERLY_TYPES: ReadonlySet<string> = new Set([
  'PROMISE',
  'Immediate',
  'TickObject',
  'Microtask',
  // The asynchronous contexts of a worker and of its handlers.
  'SynodWorker',
  'SynodAttempt',
  // Only the synchronous form is used, for secrets, whose values decide nothing.
  'RANDOMBYTESREQUEST',
]);
/** Matches a frame of Synod's code, as opposed to the test runner's. */
const OWN_FRAME = /\/(apps|libs|tools)\/[\w-]+\/src\/(?!.*real-work-watch\.ts)/;
/** `gzipSync`, and the test runner when it loads a module, create resources too, but are done when they return. */
const SYNCHRONOUS_FRAME = /\bsyncBufferWrapper|\brequireModule/;

/**
 * Reports each real timer, file operation or job of the thread pool that starts while the simulated time is running.
 * Such work ends after a number of simulated events that no seed decides. Comparing two runs finds that only by luck,
 * because one machine tends to take the same time twice. Returns a function that ends the watch.
 */
export function watchRealWork(isTimeHeld: () => boolean, report: (violation: Violation) => void): () => void {
  const hook = createHook({
    init(_id, type) {
      if (ORDERLY_TYPES.has(type) || isTimeHeld()) return;
      const stack = fullStack();
      if (!OWN_FRAME.test(stack) || SYNCHRONOUS_FRAME.test(stack)) return;
      report(new Violation('real work starts only while the simulated time stands still', `${type}: ${stack}`));
    },
  }).enable();
  return () => void hook.disable();
}

function fullStack(): string {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = Infinity;
  const { stack = '' } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack;
}
