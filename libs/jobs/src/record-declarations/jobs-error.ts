import { TypedError } from '@synod/base';

export type JobsErrorFacts =
  /** A stored value does not match its declared shape. */
  | { readonly code: 'recordDamaged'; readonly problem: string }
  /**
   * Checkpoint records are damaged, missing or from different slots. `key` names the bad record, or is empty if no
   * single record is at fault.
   */
  | { readonly code: 'imageDamaged'; readonly key: string; readonly problem: string }
  /** A newer program wrote the checkpoint or the log. The data is intact, but this program must stop. */
  | { readonly code: 'featureLevelUnsupported'; readonly level: number; readonly supported: number };

/**
 * The error for damaged stored data or an unsupported feature level. It is not thrown for an invalid command: the state
 * machine returns a refusal as that command's reply.
 */
export class JobsError extends TypedError<JobsErrorFacts> {}

export function levelUnsupported(level: number, supported: number): JobsError {
  return new JobsError(
    { code: 'featureLevelUnsupported', level, supported },
    `The cluster is at feature level ${level}, and this program supports ${supported}: run a newer version.`,
  );
}
