// What must hold before a release. Each check returns its problems, as sentences that include the remedy.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { addedFieldsModule, compileProtos, frozenFieldsModule } from '../codegen/added-fields.mjs';
import { baselineOf, frozenSeries } from '../lib/baselines.mjs';
import { SERIES, VERSION, VERSION_COPIES, VERSION_FILE } from '../lib/version.mjs';
import { projects, readJson, ROOT } from '../lib/workspace.mjs';

const BUF = join(ROOT, 'node_modules/.bin/buf');

const NEEDED_PROGRAMS = [
  { command: ['git'], remedy: 'install git' },
  { command: ['tar'], remedy: 'install GNU tar' },
  { command: ['gzip'], remedy: 'install gzip' },
  { command: ['dpkg-deb'], remedy: 'install dpkg, which builds the .deb' },
  { command: ['python3', '-m', 'pip'], remedy: 'install Python 3.10 or later with pip, which builds the wheel' },
];

const execute = (program, ...args) => spawnSync(program, args, { cwd: ROOT, encoding: 'utf8' });
const git = (...args) => execute('git', ...args).stdout?.trimEnd() ?? '';
const exists = (file) => existsSync(join(ROOT, file));
const read = (file) => (exists(file) ? readFileSync(join(ROOT, file), 'utf8') : '');

export function releaseProblems() {
  const checks = [missingPrograms, gitProblems, versionProblems, changelogProblems, protoProblems];
  return checks.flatMap((check) => check());
}

/** Returns the reasons why today's protos must not become the baseline of this minor version. */
export function freezeProblems() {
  const { status, stderr } = execute(BUF, 'build', 'proto');
  if (status !== 0) return [`The protos don't compile. Correct them:\n${stderr.trim()}`];
  if (git('rev-parse', '--is-shallow-repository') === 'true' && !isFrozen())
    return [`A shallow clone can't tell whether ${SERIES} was released: git fetch --unshallow --tags`];
  const isReleased = !VERSION.startsWith(`${SERIES}.0`) || git('tag', '--list', `v${SERIES}.*`) !== '';
  if (isReleased && !isFrozen())
    return [`${SERIES} was released with other protos: raise the minor version in ${VERSION_FILE}.`];
  for (const series of frozenSeries().filter((it) => it !== SERIES)) {
    const breaking = execute(BUF, 'breaking', 'proto', '--against', baselineOf(series));
    if (breaking.status !== 0)
      return [`The protos would break clients of ${series}. Undo this:\n${(breaking.stdout + breaking.stderr).trim()}`];
  }
  return [];
}

function isFrozen() {
  return exists(baselineOf(SERIES)) && readFileSync(join(ROOT, baselineOf(SERIES))).equals(compileProtos());
}

function protoProblems() {
  const problems = freezeProblems();
  if (problems.length > 0) return problems;
  if (!isFrozen()) problems.push(`${baselineOf(SERIES)} doesn't hold today's protos: npm run release -- --freeze`);
  for (const [, series] of read('CHANGELOG.md').matchAll(/^## (\d+\.\d+)\.0\b/gm)) {
    if (series !== SERIES && !exists(baselineOf(series)))
      problems.push(`${baselineOf(series)} is missing: restore it from git's history.`);
  }
  if (
    read('libs/wire/src/generated/frozen_fields.ts') !== frozenFieldsModule() ||
    read('libs/wire/src/generated/added_fields.ts') !== addedFieldsModule()
  )
    problems.push('The generated lists of added and frozen fields are out of date: npm run codegen');
  return problems;
}

function missingPrograms() {
  const missing = NEEDED_PROGRAMS.filter(({ command }) => execute(...command, '--version').status !== 0);
  return missing.map(({ command, remedy }) => `\`${command.join(' ')}\` doesn't run: ${remedy}.`);
}

function gitProblems() {
  const head = git('rev-parse', '--quiet', '--verify', 'HEAD');
  if (!exists('.git') || head === '') return ['git finds no commit here: make the release in a clone that you own.'];
  const problems = [];
  const changes = git('status', '--porcelain', '--untracked-files=normal');
  if (changes !== '') problems.push(`There are uncommitted changes. Commit or remove them:\n${changes}`);
  const copied = projects().flatMap(({ root, manifest }) =>
    (manifest.synod?.folders ?? []).map((it) => join(root, it)),
  );
  const ignored = git('ls-files', '--others', '--ignored', '--exclude-standard', '--directory', '--', ...copied);
  if (ignored !== '') problems.push(`Files that git ignores would be packed. Remove them:\n${ignored}`);
  const tagged = git('rev-parse', '--quiet', '--verify', `refs/tags/v${VERSION}^{commit}`);
  if (tagged !== '' && tagged !== head)
    problems.push(`The tag v${VERSION} names another commit: check it out, or raise the version in ${VERSION_FILE}.`);
  return problems;
}

function versionProblems() {
  const roots = ['', ...projects().map(({ root }) => root)];
  const manifests = roots.map((root) => join(root, 'package.json'));
  const isCurrent = ({ file, pattern, value }) =>
    read(file)
      .match(pattern)
      ?.every((it) => it === value);
  const outdated = [
    ...manifests.filter((file) => readJson(join(ROOT, file)).version !== VERSION),
    ...VERSION_COPIES.filter((copy) => !isCurrent(copy)).map(({ file }) => file),
  ];
  const problems = [];
  if (outdated.length > 0)
    problems.push(`These files have another version than ${VERSION_FILE}: npm run sync\n${outdated.join('\n')}`);
  const lock = readJson(join(ROOT, 'package-lock.json'));
  if ([lock, ...roots.map((root) => lock.packages[root])].some((entry) => entry?.version !== VERSION))
    problems.push('package-lock.json has another version: npm install --package-lock-only');
  return problems;
}

function changelogProblems() {
  const problems = [];
  const [heading = ''] = /^## .*/m.exec(read('CHANGELOG.md')) ?? [];
  // A date that doesn't exist, such as February 30, doesn't survive the round trip.
  const date = new Date(heading.slice(-10)).toJSON()?.slice(0, 10);
  if (heading !== `## ${VERSION} - ${date}`)
    problems.push(`CHANGELOG.md begins with "${heading}": write "## ${VERSION} - YYYY-MM-DD" with the release's date.`);
  return problems;
}
