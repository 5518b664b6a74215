import { TypedError } from '@synod/base';
import type { AttemptRef } from '@synod/jobs';

export type PreparationFacts =
  /** A file in the job's `fetch` could not be downloaded, or is not what the job describes. */
  | { readonly code: 'fetchFailed'; readonly url: string }
  /** No coordinator delivered an intact copy of the bundle. */
  | { readonly code: 'bundleUnavailable'; readonly sha256: string }
  /** The cluster refused a bundle to this attempt, because the attempt is no longer current. */
  | { readonly code: 'attemptNotHeld'; readonly ref: AttemptRef }
  /** A file in the cache is missing, or doesn't have its hash any more. */
  | { readonly code: 'cacheDamaged'; readonly path: string };

export class PreparationError extends TypedError<PreparationFacts> {}

export function cacheDamaged(path: string, cause?: unknown): PreparationError {
  return new PreparationError({ code: 'cacheDamaged', path }, `the cached file ${path} is damaged`, { cause });
}
