import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folder, type Tree } from '../folders.spec-support.js';
import { describeFindings, GitCheckouts, inspectPacked, packBundle, type Finding } from '../index.js';

const inspect = async (directory: string, paths = ['.']) =>
  inspectPacked(await packBundle(directory, paths), directory);
const short = (findings: readonly Finding[]) => findings.map(({ kind, path }) => `${kind} ${path}`);
const findingsIn = async (directory: string, paths?: string[]) => short((await inspect(directory, paths)).findings);

/** Runs the real git, so that the files under `.git` are what users have. */
function git(directory: string, ...args: string[]): void {
  const env = { PATH: process.env['PATH'], HOME: directory, GIT_CONFIG_NOSYSTEM: '1' };
  execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], {
    cwd: directory,
    env,
    stdio: 'pipe',
  });
}

function repository(tree: Tree, ...initOptions: string[]): string {
  const directory = folder(tree);
  git(directory, 'init', ...initOptions);
  git(directory, 'add', '--force', '.');
  return directory;
}

describe('a tracked file that a .gitignore leaves out', () => {
  const tree = {
    '.gitignore': '*.csv\nout/',
    'etl/a.py': '',
    'etl/rates/eu.csv': '',
    'etl/out/x': '',
    'other.csv': '',
  };
  const expected = ['trackedButIgnored etl/out/x', 'trackedButIgnored etl/rates/eu.csv'];

  it.each([
    ['version 2', [], ['status']],
    ['version 4', [], ['update-index', '--index-version', '4']],
    ['a split index', [], ['update-index', '--split-index']],
    ['SHA-256', ['--object-format=sha256'], ['status']],
  ])('is named, and an untracked one is not, with an index of %s', async (_, initOptions, command) => {
    const directory = repository(tree, ...initOptions);
    git(directory, ...command);
    writeFileSync(join(directory, 'etl/scratch.csv'), '');
    expect(await findingsIn(directory, ['etl'])).toEqual(expected);
  });

  it('is named relative to the base directory, and not if it is sent by name', async () => {
    const directory = join(repository(tree), 'etl');
    expect(await findingsIn(directory, ['.', 'rates/eu.csv'])).toEqual(['trackedButIgnored out/x']);
  });

  it('is named in a linked working tree, and in a repository inside the bundle', async () => {
    const main = repository(tree);
    const outer = folder();
    git(main, 'commit', '--message', 'first');
    git(main, 'worktree', 'add', join(outer, 'linked'));
    expect(await findingsIn(join(outer, 'linked'), ['etl'])).toEqual(expected);
    expect(await findingsIn(outer)).toContain('trackedButIgnored linked/etl/rates/eu.csv');
  });

  it('does not change the id of the bundle', async () => {
    const tracked = await packBundle(repository(tree), ['.']);
    expect(tracked.sha256).toBe((await packBundle(folder(tree), ['.'])).sha256);
  });

  it('goes unnoticed, without an error, if the index is cut off', async () => {
    const directory = repository(tree);
    const index = readFileSync(join(directory, '.git/index'));
    for (const length of [0, 11, 50, 80]) {
      writeFileSync(join(directory, '.git/index'), index.subarray(0, length));
      expect(await findingsIn(directory)).toEqual([]);
    }
  });
});

it('what a sparse checkout or an uninitialized submodule lacks is named', async () => {
  const directory = repository({ 'run.py': '', 'a/x': '', 'b/y': '', 'a/empty/': '' });
  git(directory, 'update-index', '--add', '--cacheinfo', `160000,${'1'.repeat(40)},a/vendor`);
  git(directory, 'commit', '--message', 'first');
  git(directory, 'checkout', '--', '.');
  git(directory, 'sparse-checkout', 'set', 'a');
  expect(await findingsIn(directory)).toEqual(['notCheckedOut b/y', 'emptySubmodule a/vendor']);
});

it('an untracked file that an exclude file hides is named, and git is said to ignore it', async () => {
  const directory = repository({ 'kept.local': '', '.gitignore': 'build/', 'build/tracked.yaml': '', mine: '*.bak' });
  git(directory, 'config', 'core.excludesFile', 'mine');
  writeFileSync(join(directory, '.git/info/exclude'), '*.local\n');
  const paths = ['db.local', 'a.bak', 'build/new.yaml', 'kept.local', 'build/tracked.yaml', 'new.yaml'];
  for (const path of paths) writeFileSync(join(directory, path), 'x');
  const { findings } = await inspect(directory);
  expect(describeFindings(findings)).toContainEqual(expect.stringContaining('db.local, which .git/info/exclude hides'));
  expect(short(findings)).toEqual(['trackedButIgnored build/tracked.yaml', 'hidden a.bak', 'hidden db.local']);
  const checkouts = new GitCheckouts();
  const ignored = await Promise.all(paths.map((path) => checkouts.isIgnored(join(directory, path))));
  expect(ignored).toEqual([true, true, true, false, false, false]);
});
