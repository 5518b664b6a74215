import type { FencingToken, JobRecord, JobState } from '../../model/records/jobs/job.js';

/** Says whether the holder of a fencing token may still write. */
export interface FenceCheck {
  /** True if the token belongs to the job's newest attempt and that attempt has not finished. */
  readonly current: boolean;
  /**
   * The fencing token of the job's newest attempt. Undefined if the job has had no attempt yet. An external system can
   * block outdated attempts by refusing any token lower than the highest that it has seen.
   */
  readonly newestToken: FencingToken | undefined;
  readonly jobState: JobState;
}

/**
 * Checks whether a fencing token belongs to the job's running attempt. An outdated job record gives an outdated answer,
 * so the caller must get the record with a linearizable (guaranteed up-to-date) read.
 */
export function checkFence({ state, attempts }: JobRecord, token: FencingToken): FenceCheck {
  const newest = attempts.at(-1);
  const current =
    newest !== undefined &&
    newest.end === undefined &&
    newest.fencingToken.generation === token.generation &&
    newest.fencingToken.counter === token.counter;
  return { current, newestToken: newest?.fencingToken, jobState: state };
}
