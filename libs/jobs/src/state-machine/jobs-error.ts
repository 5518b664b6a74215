import { TypedError } from '@synod/base';

export type JobsErrorFacts =
  /** A stored value that isn't as its shape says. */
  | { readonly code: 'recordDamaged'; readonly problem: string }
  /** Records of a checkpoint that are damaged, missing, or of different slots. `key` is the one where it showed; empty: the whole. */
  | { readonly code: 'imageDamaged'; readonly key: string; readonly problem: string }
  /** A newer program wrote the checkpoint or the log. Nothing is wrong with them: this program must stop. */
  | { readonly code: 'featureLevelUnsupported'; readonly level: number; readonly supported: number };

/** The state machine can't do what it was asked outside the log. */
export class JobsError extends TypedError<JobsErrorFacts> {}

export function levelUnsupported(level: number, supported: number): JobsError {
  return new JobsError(
    { code: 'featureLevelUnsupported', level, supported },
    `The cluster is at feature level ${level}, and this program supports ${supported}: run a newer version.`,
  );
}
