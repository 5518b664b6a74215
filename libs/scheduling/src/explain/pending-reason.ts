/** One reason why a job can't start yet. */
export interface PendingReason {
  readonly code:
    | 'delay'
    | 'backOff'
    | 'overlap'
    | 'queuePaused'
    | 'queueFull'
    | 'rateLimited'
    | 'keyFull'
    | 'noWorkers'
    | 'workersUnfit'
    | 'workersClosed'
    | 'workersFull'
    | 'workersUnheard'
    | 'resourcesTaken'
    | 'needs'
    | 'arrayFull'
    | 'ahead';
  /** A human-readable description of the reason. */
  readonly message: string;
  /** What the user can do to clear the reason. */
  readonly remedy: string;
  /** The time at which the reason clears by itself, if known. */
  readonly untilMs: number | undefined;
}
