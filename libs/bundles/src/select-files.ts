import { isUtf8 } from 'node:buffer';
import type { Stats } from 'node:fs';
import { lstat, readdir, readlink, realpath, stat } from 'node:fs/promises';
import { isAbsolute, join, posix, relative, resolve, sep } from 'node:path';

import { BundleError, pathRefused, quotePath } from './errors.js';
import { IgnoreRules } from './ignore-rules.js';
import { type BundleLimits, tooLarge } from './limits.js';
import { type ManifestEntry, sortByPath } from './manifest.js';
import { isGitDirectory, normalizePath, parentOf } from './paths.js';
import { isExecutable } from './tar-format.js';

export interface SelectedFile {
  readonly kind: 'file';
  readonly path: string;
  readonly executable: boolean;
  readonly sizeBytes: number;
}

export type SelectedEntry = SelectedFile | Exclude<ManifestEntry, { kind: 'file' }>;

export interface Selection {
  /** Sorted by path. */
  readonly entries: readonly SelectedEntry[];
  /** What a `.gitignore` left out. A directory ends with `/`, and its contents aren't listed. */
  readonly ignored: readonly string[];
  /** The directories that were named. The bundle's root is `''`. */
  readonly directories: readonly string[];
  /** The files that were named, and not only found in a directory. */
  readonly namedFiles: ReadonlySet<string>;
}

/** Finds what `paths` stand for in `baseDirectory`, without reading any content. */
export async function selectFiles(
  baseDirectory: string,
  paths: readonly string[],
  limits: BundleLimits,
): Promise<Selection> {
  const root = await realpath(baseDirectory);
  const rules = await IgnoreRules.of(root);
  const selector = new Selector(root, limits);
  const named = paths.map((path) => ({ path: pathInBundle(baseDirectory, path) }));
  // Sorting makes the result independent of the order in which overlapping paths were named.
  for (const { path } of sortByPath(named)) await selector.addNamed(path, rules);
  return selector.finish();
}

function relativeInside(directory: string, path: string): string | undefined {
  const result = relative(directory, path).replaceAll(sep, '/');
  return result === '..' || result.startsWith('../') || isAbsolute(result) ? undefined : result;
}

function pathInBundle(baseDirectory: string, named: string): string {
  if (named === '') throw pathRefused(named, 'is not a path. Write "." for the whole directory.');
  const path = relativeInside(baseDirectory, resolve(baseDirectory, named));
  if (path === undefined) {
    throw pathRefused(
      named,
      `is outside ${resolve(baseDirectory)}. Only files in or below that directory can be sent.`,
    );
  }
  return normalizePath(path);
}

class Selector {
  private readonly entries = new Map<string, SelectedEntry>();
  private readonly ignored = new Set<string>();
  private readonly directories: string[] = [];
  private readonly namedFiles = new Set<string>();

  constructor(
    private readonly root: string,
    private readonly limits: BundleLimits,
  ) {}

  /** A named path is sent even if it is ignored. If it is a link, its target is sent under its name. */
  async addNamed(named: string, rootRules: IgnoreRules): Promise<void> {
    const realPath = relativeInside(this.root, await realpath(join(this.root, named)));
    if (realPath === undefined) {
      throw pathRefused(named, `leads out of ${this.root} through a link. Replace the link with a copy.`);
    }
    // A directory that was added before may have brought a link that leads here. That link stays a link.
    const path = this.passesThroughLink(named) ? realPath : named;
    const stats = await stat(join(this.root, normalizePath(realPath)));
    if (stats.isFile()) {
      this.addFile(path, stats);
      this.namedFiles.add(path);
      return;
    }
    if (!stats.isDirectory()) throw pathRefused(named, 'is not a file or a directory. Leave it out.');

    this.directories.push(path);
    const outcome = await this.addDirectory(path, await rootRules.enter(realPath.split('/')));
    if (outcome === 'allIgnored') {
      throw new BundleError(
        { code: 'BUNDLE_PATH_IGNORED', path: named },
        `A .gitignore leaves out everything in ${quotePath(`${named || '.'}/`)}. Name the files that you want to send.`,
      );
    }
  }

  finish(): Selection {
    const ignored = [...this.ignored].filter((path) => !this.entries.has(path.replace(/\/$/, '')));
    const { directories, namedFiles } = this;
    return { entries: sortByPath([...this.entries.values()]), ignored: ignored.sort(), directories, namedFiles };
  }

  /** A directory that has only ignored contents is left out, because a fresh checkout wouldn't have it. */
  private async addDirectory(path: string, rules: IgnoreRules): Promise<'added' | 'allIgnored'> {
    let hasAdded = false;
    let hasIgnored = false;
    for (const name of await readdir(join(this.root, path), 'buffer')) {
      if (isGitDirectory(name.toString())) continue;
      const outcome = await this.addFound(path, name, rules);
      hasAdded ||= outcome === 'added';
      hasIgnored ||= outcome === 'allIgnored';
    }
    if (hasIgnored && !hasAdded) return 'allIgnored';
    this.add({ kind: 'directory', path });
    return 'added';
  }

  /** Sockets, pipes and devices are skipped, as git skips them. */
  private async addFound(
    directory: string,
    nameBytes: Buffer,
    rules: IgnoreRules,
  ): Promise<'added' | 'allIgnored' | 'skipped'> {
    const name = nameBytes.toString();
    const path = posix.join(directory, name);
    const stats = await lstat(Buffer.concat([Buffer.from(join(this.root, directory, sep)), nameBytes]));
    if (rules.ignores(name, stats.isDirectory())) {
      this.ignored.add(stats.isDirectory() ? `${path}/` : path);
      return 'allIgnored';
    }
    if (!isUtf8(nameBytes)) throw pathRefused(path, 'has a name that is not UTF-8. Rename it or leave it out.');
    if (stats.isDirectory()) return this.addDirectory(path, await rules.enter([name]));
    if (stats.isFile()) {
      this.addFile(path, stats);
    } else if (stats.isSymbolicLink()) {
      const target = await readlink(join(this.root, path), 'buffer');
      if (!isUtf8(target)) throw pathRefused(path, 'is a link whose target is not UTF-8. Leave it out.');
      this.add({ kind: 'link', path, target: target.toString() });
    } else {
      return 'skipped';
    }
    return 'added';
  }

  private addFile(path: string, stats: Stats): void {
    this.add({ kind: 'file', path, executable: isExecutable(stats.mode), sizeBytes: stats.size });
  }

  private add(entry: SelectedEntry): void {
    if (entry.path === '') return;
    this.entries.set(normalizePath(entry.path), entry);
    if (this.entries.size > this.limits.maxFiles) {
      const files = [...this.entries.values()].filter((selected) => selected.kind === 'file');
      throw tooLarge('maxFiles', this.limits, files);
    }
  }

  private passesThroughLink(path: string): boolean {
    return path !== '' && (this.entries.get(path)?.kind === 'link' || this.passesThroughLink(parentOf(path)));
  }
}
