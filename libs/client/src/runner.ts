// The part of a worker that runs handlers and their durable steps, without any I/O. The simulator runs it on simulated
// clocks and connections. This entry point is not part of the published package.
export { AttemptRunner } from './worker/core/runner.js';
export { StoppedHandlers } from './worker/core/stopped-handlers.js';
