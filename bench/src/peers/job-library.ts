/** The address of a library's server, and the folder where its npm package is installed. */
export interface Place {
  /** `host:port` */
  readonly address: string;
  readonly packages: string;
}

/** The submitting side of a job library. */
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

/** A job queue library, used in its fastest configuration: with batches, and with as much concurrency as helps. */
export interface JobLibrary {
  submit(place: Place): Promise<JobSource>;
  /** Runs no-op jobs until the process exits. `onEnded` is called with the number of jobs that have just finished. */
  serve(place: Place, onEnded: (jobs: number) => void): Promise<void>;
}
