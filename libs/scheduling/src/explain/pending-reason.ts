/** One reason why a job can't start yet. */
export interface PendingReason {
  readonly code:
    | 'delay'
    | 'backOff'
    | 'snooze'
    | 'overlap'
    | 'uniqueKey'
    | 'signal'
    | 'sleep'
    | 'call'
    | 'message'
    | 'stepBackOff'
    | 'handlerRunning'
    | 'valueStore'
    | 'valueStoreUnavailable'
    | 'scheduleRun'
    | 'scheduleRunStalled'
    | 'queuePaused'
    | 'queueReindexing'
    | 'queueFull'
    | 'rateLimited'
    | 'limitPaused'
    | 'limitFull'
    | 'limitRateLimited'
    | 'keyPaused'
    | 'keyFull'
    | 'keyRateLimited'
    | 'noWorkers'
    | 'workersUnfit'
    | 'workersClosed'
    | 'workersFull'
    | 'workersUnheard'
    | 'resourcesTaken'
    | 'workerHeld'
    | 'isolation'
    | 'pod'
    | 'needs'
    | 'arrayFull'
    | 'clusterFull'
    | 'clusterFrozen'
    | 'ahead';
  /** A human-readable explanation of why the job can't start yet. */
  readonly message: string;
  /** Advice on what the user can do to let the job start. */
  readonly remedy: string;
  /**
   * The time at which this obstacle to starting the job will end by itself, in Unix milliseconds. Undefined if unknown.
   */
  readonly untilMs: number | undefined;
  /** For a workflow or array, the child job that this reason holds back, such as `ID.load`. */
  readonly childJob?: string;
  /** For a step that waits for the run of a schedule, that day's run if there is one. */
  readonly awaitedJobId?: string;
}
