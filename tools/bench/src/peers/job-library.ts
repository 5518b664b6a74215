/** Where a job library finds its servers and its npm package. */
export interface Place {
  /** The `host:port` of each server that keeps a copy of the jobs. The primary of Redis or Postgres comes first. */
  readonly addresses: readonly string[];
  /** Where Restate accepts the registration of a service. */
  readonly adminAddress?: string;
  /** The folder in which the library's npm package is installed. */
  readonly packages: string;
}

/** A producer and a worker of one job library, both connected. */
export interface JobQueue {
  /** Submits one job with the library's plain call, and resolves when the servers have confirmed it. */
  add(payload: object): Promise<unknown>;
  /** Submits a job for each payload in one call, and resolves when the servers have confirmed them. */
  addBatch(payloads: readonly object[]): Promise<unknown>;
  /** Resolves when the servers have recorded the end of every job. Call it after the handler has run for all jobs. */
  settled(): Promise<void>;
  close(): Promise<void>;
}

/** A job library in the comparison. Synod's client library is one of them. */
export interface JobLibrary {
  /** Connects a producer, and a worker that runs `handler` for each job. */
  open(place: Place, handler: () => Promise<void>): Promise<JobQueue>;
}
