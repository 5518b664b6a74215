import { posix } from 'node:path';

import { GitCheckouts } from '../git/git-checkout.js';
import type { Manifest, ManifestEntry } from '../manifest.js';
import type { PackedBundle } from '../pack.js';
import { parentOf } from '../paths.js';
import type { Finding } from './findings.js';
import { inspectCheckout } from './inspect-checkout.js';
import { type ContentFindings, inspectContents } from './inspect-contents.js';

/** A bundle's entries, its ignored files and the findings about its contents. None of them depends on a job. */
export interface Inspection extends ContentFindings, Pick<PackedBundle, 'entries' | 'ignored'> {}

/** Linux follows at most this many links in one path. */
const MAX_LINKS = 40;

/** Inspects a ready archive. */
export async function inspectArchive(archive: Uint8Array, { entries }: Manifest): Promise<Inspection> {
  const { findings, ifStarted } = await inspectContents(archive);
  return { entries, ignored: [], findings: outsideEnvironments(findings), ifStarted };
}

/** Inspects files that were just packed from `baseDirectory`. Share `checkouts` to read each repository only once. */
export async function inspectPacked(
  bundle: PackedBundle,
  baseDirectory: string,
  checkouts = new GitCheckouts(),
): Promise<Inspection> {
  const { findings, ifStarted } = await inspectContents(bundle.archive);
  const all = [...(await inspectCheckout(bundle, baseDirectory, checkouts)), ...findings];
  return { entries: bundle.entries, ignored: bundle.ignored, findings: outsideEnvironments(all), ifStarted };
}

/** A virtual environment has to go as a whole, so its files aren't named one by one. */
function outsideEnvironments(findings: readonly Finding[]): Finding[] {
  const environments = findings.filter(({ kind }) => kind === 'environment').map(({ path }) => path);
  return findings.filter(
    ({ kind, path }) => kind === 'environment' || !environments.some((directory) => path.startsWith(directory)),
  );
}

export interface BundleUse {
  /** The relative paths that the job starts as programs. */
  readonly programs: readonly string[];
  /** False if the working directory also gets other files, which may replace or complete those of the bundles. */
  readonly isComplete: boolean;
}

/**
 * Returns the findings that depend on a job, for each of its bundles. The bundles are unpacked on top of each other in
 * this order.
 */
export function findingsOfUse(bundles: readonly Inspection[], { programs, isComplete }: BundleUse): Finding[][] {
  const directory = new Map(bundles.flatMap(({ entries }) => entries.map((entry) => [entry.path, entry] as const)));
  const paths = programs.map((program) => posix.normalize(program));
  const started = new Set(paths.map((path) => entryAt(directory, path)));
  const missing = isComplete ? paths.filter((path) => entryAt(directory, path) === undefined) : [];
  return bundles.map(({ entries, ignored, ifStarted }) => {
    const findings: Finding[] = [];
    for (const entry of entries) {
      const { kind, path } = entry;
      if (kind === 'link' && isComplete && entryAt(directory, path) === undefined)
        findings.push({ kind: 'danglingLink', path });
      if (kind !== 'file' || !started.has(entry)) continue;
      if (!entry.executable) findings.push({ kind: 'notExecutable', path });
      findings.push(...ifStarted.filter((finding) => finding.path === path));
    }
    for (const path of missing) {
      if (ignored.some((left) => left === path || (left.endsWith('/') && path.startsWith(left))))
        findings.push({ kind: 'programIgnored', path });
    }
    return findings;
  });
}

/** Returns the file or directory that a path leads to through links, or undefined if there is none. */
function entryAt(directory: ReadonlyMap<string, ManifestEntry>, path: string, links = 0): ManifestEntry | undefined {
  const names = path.split('/').filter((name) => name !== '' && name !== '.');
  let entry: ManifestEntry | undefined = { kind: 'directory', path: '' };
  for (const index of names.keys()) {
    entry = directory.get(names.slice(0, index + 1).join('/'));
    if (entry === undefined || links > MAX_LINKS) return undefined;
    if (entry.kind === 'link')
      return entryAt(directory, posix.join(parentOf(entry.path), entry.target, ...names.slice(index + 1)), links + 1);
  }
  return entry;
}
