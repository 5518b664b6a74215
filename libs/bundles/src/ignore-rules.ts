import { lstat, readFile } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';

import ignore, { type Ignore } from 'ignore';

/** The patterns of one `.gitignore`, and the directory that they are relative to. */
interface IgnoreFile {
  readonly directory: string;
  readonly patterns: Ignore;
}

/**
 * The `.gitignore` files that apply to the entries of one directory. A user's global excludes and `.git/info/exclude`
 * are not read, so that a commit gives the same bundle on every machine.
 */
export class IgnoreRules {
  /** `files` has the deepest file first, which is git's order of precedence. */
  private constructor(
    private readonly directory: string,
    private readonly files: readonly IgnoreFile[],
  ) {}

  /** The rules for an absolute path. They include those of its parents, if it is inside a git repository. */
  static async of(directory: string): Promise<IgnoreRules> {
    const root = (await findRepositoryRoot(directory)) ?? directory;
    const rules = new IgnoreRules(root, await readIgnoreFile(root));
    return rules.enter(relative(root, directory).split(sep));
  }

  ignores(name: string, isDirectory: boolean): boolean {
    for (const file of this.files) {
      const { ignored, unignored } = file.patterns.test(pathFrom(file, join(this.directory, name), isDirectory));
      if (ignored || unignored) return ignored;
    }
    return false;
  }

  /** The rules for a subdirectory. If the subdirectory is ignored itself, that isn't held against its entries. */
  async enter(names: readonly string[]): Promise<IgnoreRules> {
    let directory = this.directory;
    let files = this.files;
    for (const name of names.filter((candidate) => candidate !== '')) {
      const child = join(directory, name);
      const inherited = (await isRepositoryRoot(child)) ? [] : files.map((file) => including(file, child));
      files = [...(await readIgnoreFile(child)), ...inherited];
      directory = child;
    }
    return new IgnoreRules(directory, files);
  }
}

export function createPatterns(): Ignore {
  return ignore({ ignorecase: false, allowRelativePaths: true });
}

function pathFrom(file: IgnoreFile, path: string, isDirectory: boolean): string {
  return relative(file.directory, path).replaceAll(sep, '/') + (isDirectory ? '/' : '');
}

/**
 * `ignore` reports everything below an ignored directory as ignored. That is wrong for a directory that the user named,
 * or that a deeper `.gitignore` included again. So this adds an exception for the directories at that depth.
 */
function including(file: IgnoreFile, directory: string): IgnoreFile {
  const path = pathFrom(file, directory, true);
  if (!file.patterns.ignores(path)) return file;
  const exception = `!/${path.replaceAll(/[^/]+/g, '*')}`;
  return { directory: file.directory, patterns: createPatterns().add(file.patterns).add(exception) };
}

/** Returns no element if there is no `.gitignore`. Like git, it doesn't follow a link of that name. */
async function readIgnoreFile(directory: string): Promise<IgnoreFile[]> {
  const path = join(directory, '.gitignore');
  const stats = await lstat(path).catch(() => undefined);
  if (stats?.isFile() !== true) return [];
  return [{ directory, patterns: createPatterns().add(await readFile(path, 'utf8')) }];
}

async function isRepositoryRoot(directory: string): Promise<boolean> {
  return (await lstat(join(directory, '.git')).catch(() => undefined)) !== undefined;
}

export async function findRepositoryRoot(directory: string): Promise<string | undefined> {
  if (await isRepositoryRoot(directory)) return directory;
  const parent = dirname(directory);
  return parent === directory ? undefined : findRepositoryRoot(parent);
}
