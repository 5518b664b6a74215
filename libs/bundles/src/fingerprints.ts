import { createHash } from 'node:crypto';

import { canonicalForm, type Manifest } from './manifest.js';

/** How many hexadecimal digits of a file's hash are kept. That is enough to notice a change. */
const FINGERPRINT_DIGITS = 8;

/**
 * Maps the path of each file and link in the bundles to a text that changes with its content, executable bit or
 * target. Coordinators and clients compare these texts, so they must never change.
 */
export function fingerprintsOf(bundles: readonly Manifest[]): Map<string, string> {
  const versions = new Map<string, Set<string>>();
  for (const entry of bundles.flatMap(({ entries }) => entries)) {
    if (entry.kind === 'directory') continue;
    const hash = createHash('sha256').update(canonicalForm(entry)).digest('hex');
    versions.set(entry.path, (versions.get(entry.path) ?? new Set<string>()).add(hash.slice(0, FINGERPRINT_DIGITS)));
  }
  return new Map([...versions].map(([path, hashes]) => [path, [...hashes].sort().join()]));
}
