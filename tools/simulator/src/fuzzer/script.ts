import type { JobsOptions } from '@synod/jobs';

/** Something that a user, a worker or the leader does. Its type, in `actions/`, says what the input means. */
export interface Action {
  readonly type: string;
  readonly input: object;
}

/** Actions that start at the same time, so that their commands share log entries. */
export interface Step {
  /**
   * The slot of the step's first entry. Empty entries fill any gap before it, so jobs keep their ids when earlier steps
   * are removed.
   */
  readonly slot: number;
  /** The leader's clock. It may be behind that of the previous step. */
  readonly atMs: number;
  /** The coordinator that proposes the commands. The default is the first. */
  readonly coordinator?: string;
  /** The access token of the caller. Without the field, the caller is trusted. */
  readonly tokenId?: string;
  /** The worker that the leader proposes for the submission of a single job, and for the slots that reports free. */
  readonly proposedWorker?: string;
  readonly actions: readonly Action[];
}

/** Everything that is needed to run a log again. It is plain JSON. */
export interface Script {
  /** The commit of the release that the log is compared with, if there is one. */
  readonly releaseCommit?: string | undefined;
  readonly options: Partial<JobsOptions>;
  readonly steps: readonly Step[];
}
