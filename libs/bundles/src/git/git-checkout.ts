import { readFile, realpath, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';

import type { Ignore } from 'ignore';

import { createPatterns, findRepositoryRoot, IgnoreRules } from '../ignore-rules.js';
import { type IndexEntry, parseIndex } from './git-index.js';

/** A list of patterns that applies to one clone or one user, and isn't committed. */
interface ExcludeFile {
  readonly name: string;
  readonly patterns: Ignore;
}

/**
 * What git knows about one working tree. Paths are relative to its root. This knowledge only feeds messages, and never
 * decides what a bundle holds. So a file of git's that is missing or can't be read counts as empty.
 */
export class GitCheckout {
  private readonly tracked: ReadonlySet<string>;

  private constructor(
    readonly root: string,
    readonly entries: readonly IndexEntry[],
    private readonly submodules: readonly string[],
    private readonly excludeFiles: readonly ExcludeFile[],
  ) {
    this.tracked = new Set(entries.map(({ path }) => path));
  }

  static async open(root: string): Promise<GitCheckout> {
    // In a submodule or a linked working tree, `.git` is a file that names the real directory.
    const link = /^gitdir: (.+)$/m.exec(await readText(join(root, '.git')))?.[1];
    const gitDirectory = resolve(root, link ?? '.git');
    const commonDirectory = resolve(gitDirectory, (await readText(join(gitDirectory, 'commondir'))).trim());
    const config = await readText(join(commonDirectory, 'config'));
    const entries = await readEntries(gitDirectory, valuesOf('objectformat', config).includes('sha256') ? 32 : 20);
    const submodules = [
      ...entries.filter((entry) => entry.isSubmodule).map((entry) => entry.path),
      ...valuesOf('path', await readText(join(root, '.gitmodules'))),
    ];
    const globalPath = resolve(root, await findGlobalExcludes(config));
    return new GitCheckout(root, entries, submodules, [
      await readExcludeFile(join(commonDirectory, 'info', 'exclude'), '.git/info/exclude'),
      await readExcludeFile(globalPath, globalPath),
    ]);
  }

  /** Converts a real, absolute path inside the working tree. */
  pathOf(absolutePath: string): string {
    return relative(this.root, absolutePath).replaceAll(sep, '/');
  }

  tracks(path: string): boolean {
    return this.tracked.has(path);
  }

  isSubmodule(path: string): boolean {
    return this.submodules.includes(path);
  }

  /** Returns the name of the uncommitted list that hides an untracked file, such as `.git/info/exclude`. */
  excludeFileOf(path: string): string | undefined {
    if (this.tracks(path)) return undefined;
    return this.excludeFiles.find(({ patterns }) => patterns.ignores(path))?.name;
  }

  /** Whether git ignores a file, because of a `.gitignore` or an exclude file. Git never ignores a tracked file. */
  async ignores(path: string): Promise<boolean> {
    if (this.tracks(path)) return false;
    const names = path.split('/');
    let rules = await IgnoreRules.of(this.root);
    for (const [index, name] of names.entries()) {
      if (rules.ignores(name, index < names.length - 1)) return true;
      rules = await rules.enter([name]);
    }
    return this.excludeFileOf(path) !== undefined;
  }
}

/** Finds the working trees that directories belong to, and reads each only once. */
export class GitCheckouts {
  private readonly byRoot = new Map<string, Promise<GitCheckout>>();

  /** Returns the innermost working tree around a real, absolute directory, or undefined if there is none. */
  async around(directory: string): Promise<GitCheckout | undefined> {
    const root = await findRepositoryRoot(directory);
    if (root === undefined) return undefined;
    const checkout = this.byRoot.get(root) ?? GitCheckout.open(root);
    this.byRoot.set(root, checkout);
    return checkout;
  }

  /** Whether a file lies in a working tree, and git ignores it. */
  async isIgnored(file: string): Promise<boolean> {
    const directory = await realpath(dirname(file)).catch(() => undefined);
    if (directory === undefined) return false;
    const checkout = await this.around(directory);
    return (await checkout?.ignores(checkout.pathOf(join(directory, basename(file))))) ?? false;
  }
}

/** A split index is read as the union of its two files, so a file that was recently removed still counts as tracked. */
async function readEntries(gitDirectory: string, hashBytes: number): Promise<readonly IndexEntry[]> {
  const read = async (name: string) => parseIndex(await readBytes(join(gitDirectory, name)), hashBytes);
  const index = await read('index');
  const shared = index?.sharedIndex === undefined ? undefined : await read(index.sharedIndex);
  return [...(shared?.entries ?? []), ...(index?.entries ?? [])];
}

async function findGlobalExcludes(repositoryConfig: string): Promise<string> {
  const directory = join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'git');
  const userConfigs = await Promise.all([join(directory, 'config'), join(homedir(), '.gitconfig')].map(readText));
  const path = valuesOf('excludesfile', [...userConfigs, repositoryConfig].join('\n')).at(-1);
  if (path === undefined) return join(directory, 'ignore');
  return path.startsWith('~/') ? join(homedir(), path.slice(2)) : path;
}

async function readExcludeFile(path: string, name: string): Promise<ExcludeFile> {
  return { name, patterns: createPatterns().add(await readText(path)) };
}

/** Returns the values of a key in a file of git's configuration, whichever section they are in. */
function valuesOf(key: string, config: string): string[] {
  const lines = config.matchAll(new RegExp(String.raw`^[ \t]*${key}[ \t]*=(.*)$`, 'gim'));
  return [...lines].map(([, value = '']) => value.trim().replace(/^"(.*)"$/, '$1'));
}

async function readBytes(path: string): Promise<Buffer> {
  try {
    return (await stat(path)).isFile() ? await readFile(path) : Buffer.alloc(0);
  } catch {
    return Buffer.alloc(0);
  }
}

async function readText(path: string): Promise<string> {
  return (await readBytes(path)).toString();
}
