/**
 * Settings for `jest.useFakeTimers`, for a test whose clients and servers talk over real sockets inside the test's own process.
 *
 * The clock advances by itself, but by at most one millisecond per turn of the event loop, and it never catches up. A deadline of one
 * second therefore allows at least a thousand turns, however slow the machine is and however long the process stalls.
 *
 * Only the global timers and clocks are replaced. `node:timers`, socket timeouts and other processes stay on real time.
 */
export const STEPPED_TIME: {
  readonly advanceTimers: number;
  readonly doNotFake: ('nextTick' | 'queueMicrotask' | 'setImmediate' | 'clearImmediate')[];
} = {
  advanceTimers: 1,
  doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate'],
};
