import { createHash } from 'node:crypto';

import { BundleError, type FileSize, pathRefused } from './errors.js';
import { type BundleLimits, tooLarge } from './limits.js';
import { checkLinkTarget, parentOf } from './paths.js';

/** A `path` is relative to the bundle's root, and has `/` between its names and none at its end. */
export type ManifestEntry =
  | { readonly kind: 'directory'; readonly path: string }
  | { readonly kind: 'link'; readonly path: string; readonly target: string }
  | {
      readonly kind: 'file';
      readonly path: string;
      readonly executable: boolean;
      readonly sizeBytes: number;
      readonly sha256: string;
    };

/** What a bundle holds. */
export interface Manifest {
  /** The bundle's id, as 64 lower-case hex digits. Times, owners, order and compression don't affect it. */
  readonly sha256: string;
  /** Sorted by path, so a directory comes before its contents. Every parent directory has an entry. */
  readonly entries: readonly ManifestEntry[];
  /** The sum of the files' sizes. */
  readonly unpackedBytes: number;
}

/** Collects entries with normalized paths, and refuses those that conflict or exceed a limit. */
export class ManifestBuilder {
  private readonly entries = new Map<string, ManifestEntry>();
  private unpackedBytes = 0;

  constructor(private readonly limits: BundleLimits) {}

  /** Throws if there is no room for a file. Call it before reading the file's content. */
  checkRoomFor(file: FileSize): void {
    if (this.unpackedBytes + file.sizeBytes > this.limits.maxUnpackedBytes) {
      throw tooLarge('maxUnpackedBytes', this.limits, [...filesIn(this.entries.values()), file]);
    }
  }

  add(entry: ManifestEntry): void {
    if (entry.path === '') {
      if (entry.kind === 'directory') return;
      throw pathRefused('.', 'must be a directory.');
    }
    const earlier = this.entries.get(entry.path);
    if (earlier?.kind === 'directory' && entry.kind === 'directory') return;
    if (earlier !== undefined) {
      const isUsedAsDirectory = earlier.kind === 'directory' || entry.kind === 'directory';
      const problem = isUsedAsDirectory ? 'is a directory, and also a file or a link' : 'appears twice';
      throw pathRefused(entry.path, `${problem}. Each path may appear only once.`);
    }
    if (entry.kind === 'link') checkLinkTarget(entry.path, entry.target);
    if (entry.kind === 'file') this.unpackedBytes += entry.sizeBytes;

    this.add({ kind: 'directory', path: parentOf(entry.path) });
    this.entries.set(entry.path, entry);
    if (this.entries.size > this.limits.maxFiles) {
      throw tooLarge('maxFiles', this.limits, filesIn(this.entries.values()));
    }
  }

  finish(): Manifest {
    if (this.entries.size === 0) {
      throw new BundleError({ code: 'BUNDLE_EMPTY' }, 'There are no files to send. Name at least one.');
    }
    const entries = sortByPath([...this.entries.values()]);
    const hash = createHash('sha256');
    for (const entry of entries) hash.update(canonicalForm(entry));
    return { sha256: hash.digest('hex'), entries, unpackedBytes: this.unpackedBytes };
  }
}

export function filesIn(entries: Iterable<ManifestEntry>): FileSize[] {
  return [...entries].filter((entry) => entry.kind === 'file');
}

/** Sorts by the paths' UTF-8 bytes, an order that every language can reproduce. */
export function sortByPath<Entry extends { readonly path: string }>(entries: readonly Entry[]): Entry[] {
  return entries
    .map((entry) => ({ entry, key: Buffer.from(entry.path) }))
    .sort((left, right) => Buffer.compare(left.key, right.key))
    .map(({ entry }) => entry);
}

/** Stored jobs refer to bundles by the hash of this text, so it must never change. */
export function canonicalForm(entry: ManifestEntry): string {
  switch (entry.kind) {
    case 'directory':
      return `directory\0${entry.path}\0\0`;
    case 'link':
      return `link\0${entry.path}\0${entry.target}\0`;
    case 'file':
      return `${entry.executable ? 'executable' : 'file'}\0${entry.path}\0${entry.sha256}\0`;
  }
}
