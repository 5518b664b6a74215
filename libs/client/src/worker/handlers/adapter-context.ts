import type { AbortReason, HandlerContext, RetryMethods } from './context.js';

/**
 * @internal The argument of a handler that only passes its job on to another library (ADR 0100). Such a handler runs no
 * code of the program, so it needs neither an abort signal nor the tracking of its asynchronous work, which are costly.
 */
export interface AdapterContext extends Omit<HandlerContext, 'signal' | keyof RetryMethods>, RetryMethods {
  readonly queue: string;
  readonly priority: number;
  readonly limitKey: string | undefined;
  readonly isPrefetched: boolean;
  /** Why the handler should stop. Undefined if it should not. */
  readonly abortReason: Pick<AbortReason, 'message' | 'code'> | undefined;
  /** Calls `listener` when the handler should stop, which may be at once. It replaces the previous listener. */
  whenAborted(listener: () => void): void;
  /** Whether a line of this size fits into the log without pushing out one that the archive, if any, has not read. */
  hasRoomInLog(bytes: number): boolean;
  /** Resolves when {@link hasRoomInLog} is true. If the archive takes too long, the log stops waiting for it. */
  untilRoomInLog(bytes: number): Promise<void>;
  /** Snoozes a job that the other library has never seen, so that its schedule still counts it as pending. */
  giveBack(delayMs: number): never;
}
