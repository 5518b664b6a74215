/**
 * Where to find a third-party job queue that the benchmark compares with Synod: its server's address, and the folder
 * with its npm package.
 */
export interface Place {
  /** The address of the job queue's server, as `host:port`. */
  readonly address: string;
  readonly packages: string;
}

/** A client that submits jobs to a third-party job queue, for comparison with Synod. */
export interface JobSource {
  /** Adds this many jobs in one call, and resolves when the server has confirmed them. */
  add(jobs: number): Promise<unknown>;
  /**
   * Resolves when the server has recorded all jobs as finished. Needed only for a library whose worker reports a job as
   * finished before the server has recorded that.
   */
  readonly settled?: () => Promise<void>;
  close(): Promise<unknown>;
}

/**
 * A third-party job queue library that the benchmark compares with Synod. It is used in its fastest configuration: with
 * batches and high concurrency.
 */
export interface JobLibrary {
  submit(place: Place): Promise<JobSource>;
  /** Runs no-op jobs until the process exits. `onEnded` is called with the number of jobs that have just finished. */
  serve(place: Place, onEnded: (jobs: number) => void): Promise<void>;
}
