// The cache of the programs that tests and benchmarks fetch or build. All checkouts of a user share it, so nothing in it
// may point into a checkout. Deleting it is safe while no test runs.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

export const CACHE = resolve(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'synod-dev');

/**
 * Returns the folder of a cache entry, and creates the entry if it is missing. `key` lists everything that decides its
 * content, such as versions and the text of files. Another key gives another folder.
 *
 * `create` must write the entry to the path `tree`, which doesn't exist yet. It may use the temporary folder `work`.
 * The tree is then renamed to `folder`, so no process ever sees half of an entry.
 */
export function cached(name, key, create, cache = CACHE) {
  const hash = createHash('sha256').update(JSON.stringify([process.platform, process.arch, key]));
  const folder = join(cache, `${name}-${hash.digest('hex').slice(0, 12)}`);
  if (existsSync(folder)) return folder;

  mkdirSync(cache, { recursive: true });
  const work = mkdtempSync(`${folder}.partial-`);
  try {
    const tree = join(work, 'tree');
    create({ tree, work, folder });
    renameSync(tree, folder);
  } catch (error) {
    // A concurrent run may have created the entry first.
    if (!existsSync(folder)) throw error;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  return folder;
}

/** The last line that a failed program has written to stderr, or the last line of any other error's message. */
export function causeOf(error) {
  const text = String(error.stderr ?? '').trim() || error.message;
  return text.split('\n').at(-1);
}
