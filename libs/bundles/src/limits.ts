import { BundleError, type FileSize, quotePath } from './errors.js';
import type { Manifest } from './manifest.js';

const KIB = 1024;
const MIB = 1024 * KIB;
const GIB = 1024 * MIB;

export interface BundleLimits {
  /** The size of the gzipped archive. Every coordinator keeps that many bytes in its replicated state. */
  readonly maxArchiveBytes: number;
  /** The sum of the files' sizes. Every attempt gets a copy of that size. */
  readonly maxUnpackedBytes: number;
  /** The number of files, links and directories. */
  readonly maxFiles: number;
}

export const BUNDLE_LIMITS: BundleLimits = {
  maxArchiveBytes: 8 * MIB,
  maxUnpackedBytes: 64 * MIB,
  maxFiles: 10_000,
};

const LARGEST_FILES_NAMED = 5;

/** The refusal for a bundle that exceeds `limit`. It names the largest of `files`. */
export function tooLarge(limit: keyof BundleLimits, limits: BundleLimits, files: readonly FileSize[]): BundleError {
  const largest = largestOf(files);
  const sentences = [describeExcess(limit, limits, files)];
  if (largest.length > 0) sentences.push(nameLargest(largest));
  sentences.push('Name fewer files, list some in a .gitignore, or let the agent download large ones with "fetch".');
  return new BundleError({ code: 'BUNDLE_TOO_LARGE', limit, largest }, sentences.join(' '));
}

/** A sentence that names a bundle's largest files. Empty if the bundle has no files. */
export function describeLargestFiles({ entries }: Manifest): string {
  const largest = largestOf(entries.filter((entry) => entry.kind === 'file'));
  return largest.length === 0 ? '' : nameLargest(largest);
}

function largestOf(files: readonly FileSize[]): FileSize[] {
  return files
    .toSorted((left, right) => right.sizeBytes - left.sizeBytes)
    .slice(0, LARGEST_FILES_NAMED)
    .map(({ path, sizeBytes }) => ({ path, sizeBytes }));
}

function nameLargest(largest: readonly FileSize[]): string {
  const names = largest.map((file) => `${quotePath(file.path)} (${formatSize(file.sizeBytes)})`);
  return `The largest files are ${names.join(', ')}.`;
}

function describeExcess(limit: keyof BundleLimits, limits: BundleLimits, files: readonly FileSize[]): string {
  switch (limit) {
    case 'maxArchiveBytes':
      return `The files exceed the limit of ${formatSize(limits.maxArchiveBytes)} when compressed.`;
    case 'maxUnpackedBytes':
      return `The files exceed the limit of ${formatSize(limits.maxUnpackedBytes)} when unpacked.`;
    case 'maxFiles': {
      const fullest = fullestDirectory(files);
      const where = fullest === undefined ? '' : `, many of them in ${quotePath(fullest)}`;
      return `There are more than ${limits.maxFiles} files and directories${where}.`;
    }
  }
}

/** The deepest directory that holds more than half of the files. */
function fullestDirectory(files: readonly FileSize[]): string | undefined {
  // The paths in a directory are adjacent when sorted, so a directory with most of them contains the middle one.
  const paths = files.map((file) => file.path).sort();
  const middle = paths[Math.floor(paths.length / 2)] ?? '';
  let fullest: string | undefined;
  for (let end = middle.indexOf('/'); end !== -1; end = middle.indexOf('/', end + 1)) {
    const directory = middle.slice(0, end + 1);
    if (paths.filter((path) => path.startsWith(directory)).length * 2 <= paths.length) break;
    fullest = directory;
  }
  return fullest;
}

/** A size for people, such as `12 B`, `3.4 KiB` or `8 MiB`. */
export function formatSize(bytes: number): string {
  if (bytes < KIB) return `${bytes} B`;
  if (bytes < MIB) return `${Number((bytes / KIB).toFixed(1))} KiB`;
  if (bytes < GIB) return `${Number((bytes / MIB).toFixed(1))} MiB`;
  return `${Number((bytes / GIB).toFixed(1))} GiB`;
}
