import type { FencingToken, JobRecord, JobState } from './job.js';

/** Says whether the holder of a fencing token may still write. */
export interface FenceCheck {
  /** True if the token belongs to the job's newest attempt and that attempt has not finished. */
  readonly current: boolean;
  /**
   * The token of the newest attempt, or undefined before the first. A resource may refuse tokens below the highest that
   * it has seen.
   */
  readonly newestToken: FencingToken | undefined;
  readonly jobState: JobState;
}

/** Checks a token against a job record. The result is linearizable if the record came from a linearizable read. */
export function checkFence({ state, attempts }: JobRecord, token: FencingToken): FenceCheck {
  const newest = attempts.at(-1);
  const current =
    newest !== undefined &&
    newest.end === undefined &&
    newest.fencingToken.generation === token.generation &&
    newest.fencingToken.counter === token.counter;
  return { current, newestToken: newest?.fencingToken, jobState: state };
}
