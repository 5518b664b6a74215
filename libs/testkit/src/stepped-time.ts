/**
 * Settings for `jest.useFakeTimers` that keep timeouts from firing just because the machine is slow. They are for tests
 * whose clients and servers run in the test's own process and talk over real sockets.
 *
 * The fake clock advances automatically, but by at most one millisecond per turn of the event loop. So a deadline of
 * one second allows at least a thousand turns, however long they take in real time.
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
