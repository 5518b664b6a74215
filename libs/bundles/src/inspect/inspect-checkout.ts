import { realpath } from 'node:fs/promises';
import { join, posix } from 'node:path';

import type { GitCheckout, GitCheckouts } from '../git/git-checkout.js';
import type { PackedBundle } from '../pack.js';
import { parentOf } from '../paths.js';
import type { Finding } from './findings.js';

/** Where a path of the bundle is in a working tree. */
interface Location {
  readonly checkout: GitCheckout;
  readonly path: string;
}

type Locate = (path: string) => Promise<Location | undefined>;

/** Compares a bundle with what git knows about the directory that it was packed from. */
export async function inspectCheckout(
  bundle: PackedBundle,
  baseDirectory: string,
  checkouts: GitCheckouts,
): Promise<Finding[]> {
  const locateDirectory = directoryLocator(baseDirectory, checkouts);
  const locate: Locate = async (path) => {
    const parent = await locateDirectory(parentOf(path));
    return parent && { checkout: parent.checkout, path: posix.join(parent.path, posix.basename(path)) };
  };
  return [...(await findLeftOut(bundle, locateDirectory)), ...(await findAmongSent(bundle, locate))];
}

/** A bundle may span several working trees, and a directory that was named may be a link. */
function directoryLocator(baseDirectory: string, checkouts: GitCheckouts): Locate {
  const known = new Map<string, Location | undefined>();
  return async (directory) => {
    if (!known.has(directory)) {
      const realPath = await realpath(join(baseDirectory, directory)).catch(() => undefined);
      const checkout = realPath === undefined ? undefined : await checkouts.around(realPath);
      known.set(directory, checkout && { checkout, path: checkout.pathOf(realPath ?? '') });
    }
    return known.get(directory);
  };
}

/** Finds the tracked files that belong in a directory of the bundle, and aren't there. */
async function findLeftOut(bundle: PackedBundle, locateDirectory: Locate): Promise<Finding[]> {
  const sent = new Set(bundle.entries.map(({ path }) => path));
  const ignored = new Set(bundle.ignored.map((path) => path.replace(/\/$/, '')));
  const isIgnored = (path: string): boolean => path !== '' && (ignored.has(path) || isIgnored(parentOf(path)));
  const findings: Finding[] = [];
  const seen = new Set<GitCheckout>();
  for (const directory of new Set([...bundle.directories, ...[...ignored].map(parentOf)])) {
    const location = await locateDirectory(directory);
    // A named directory covers all of its working tree below it. The others matter only if they lie in a submodule.
    const isNamed = bundle.directories.includes(directory);
    if (location === undefined || (!isNamed && seen.has(location.checkout))) continue;
    seen.add(location.checkout);
    const top = isNamed ? directory : posix.join(directory, posix.relative(`/${location.path}`, '/'));
    const prefix = isNamed && location.path !== '' ? `${location.path}/` : '';
    for (const entry of location.checkout.entries) {
      if (entry.path === '' || !entry.path.startsWith(prefix)) continue;
      const path = posix.join(top, entry.path.slice(prefix.length));
      if (sent.has(path)) continue;
      if (isIgnored(path)) findings.push({ kind: 'trackedButIgnored', path });
      else if (entry.skipsWorktree) findings.push({ kind: 'notCheckedOut', path });
    }
  }
  return findings;
}

async function findAmongSent({ entries }: PackedBundle, locate: Locate): Promise<Finding[]> {
  const parents = new Set(entries.map(({ path }) => parentOf(path)));
  const findings: Finding[] = [];
  for (const { kind, path } of entries) {
    if (parents.has(path)) continue;
    const location = await locate(path);
    if (location === undefined) continue;
    if (kind === 'directory') {
      if (location.checkout.isSubmodule(location.path)) findings.push({ kind: 'emptySubmodule', path });
      continue;
    }
    const excludeFile = location.checkout.excludeFileOf(location.path);
    if (excludeFile !== undefined) findings.push({ kind: 'hidden', path, excludeFile });
  }
  return findings;
}
