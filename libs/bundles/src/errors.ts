import { TypedError } from '@synod/base';

export interface FileSize {
  readonly path: string;
  readonly sizeBytes: number;
}

export type BundleErrorFacts =
  | {
      readonly code: 'BUNDLE_TOO_LARGE';
      readonly limit: 'maxArchiveBytes' | 'maxUnpackedBytes' | 'maxFiles';
      /** The largest files that were seen before the limit was reached, largest first. */
      readonly largest: readonly FileSize[];
    }
  /** A path or a link leads out of the directory, or the entry is of a kind that a bundle can't hold. */
  | { readonly code: 'BUNDLE_PATH_REFUSED'; readonly path: string }
  | { readonly code: 'BUNDLE_PATH_UNREADABLE'; readonly path: string }
  /** A `.gitignore` leaves out everything in a directory that was named. */
  | { readonly code: 'BUNDLE_PATH_IGNORED'; readonly path: string }
  /** A directory has files with credentials that were not named. A path that ends with `/` is a directory of them. */
  | { readonly code: 'BUNDLE_HAS_CREDENTIALS'; readonly paths: readonly string[] }
  | { readonly code: 'BUNDLE_EMPTY' }
  | { readonly code: 'BUNDLE_MALFORMED' }
  | { readonly code: 'BUNDLE_HASH_MISMATCH'; readonly expected: string; readonly actual: string };

/** The files or the archive can't be a bundle. Trying again with the same input doesn't help. */
export class BundleError extends TypedError<BundleErrorFacts> {}

/** `reason` continues a sentence that starts with the path. */
export function pathRefused(path: string, reason: string): BundleError {
  return new BundleError({ code: 'BUNDLE_PATH_REFUSED', path }, `${quotePath(path)} ${reason}`);
}

export function malformed(reason: string, cause?: unknown): BundleError {
  return new BundleError(
    { code: 'BUNDLE_MALFORMED' },
    `The archive is not a complete gzipped tar file: ${reason}. Create one with "tar -czf".`,
    { cause },
  );
}

const MAX_QUOTED_LENGTH = 200;

/** Quotes a path for a message. The path may come from an archive, so it is shortened and escaped. */
export function quotePath(path: string): string {
  return JSON.stringify(path.length > MAX_QUOTED_LENGTH ? `${path.slice(0, MAX_QUOTED_LENGTH)}...` : path);
}

const MAX_NAMED_PATHS = 10;

/** Lists the first paths for a message, and counts the others. */
export function listPaths(paths: readonly string[]): string {
  // A path may have any character.
  const named = paths
    .slice(0, MAX_NAMED_PATHS)
    .map((path) => (/[\p{Cc}\s,]/u.test(path) ? JSON.stringify(path) : path));
  const more = paths.length - named.length;
  return more === 0 ? named.join(', ') : `${named.join(', ')} and ${more} more`;
}
