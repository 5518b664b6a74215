// The architecture page and the READMEs tell a contributor where code is. These tests keep the paths in them true.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(__dirname, '../..');
const COORDINATOR = 'apps/coordinator/src/';
const ARCHITECTURE = 'docs/internals/architecture.md';

/** The projects whose README names every folder, with the folders in `src` whose subfolders it names. */
const MAPPED_PROJECTS: Readonly<Record<string, readonly string[]>> = {
  'apps/cli': [''],
  'apps/console': [''],
  'apps/coordinator': ['', 'kernel/', 'api/', 'features/'],
  'apps/registry': [''],
  'tools/simulator': ['', 'consensus/', 'scheduler/'],
  'apps/worker-agent': ['', 'agent/', 'guard/', 'shared/'],
  'libs/jobs': ['', 'model/', 'services/', 'features/', 'features/durable-steps/'],
};

/** Words that look like paths in the repository, but name files that a build or a running program writes. */
const NOT_IN_REPOSITORY = /^(DIR\/|guard\/socket$|guard\.cjs$)/;

const FILES = execFileSync('git', ['ls-files'], { cwd: ROOT, encoding: 'utf8' }).trim().split('\n');
const TOP_FOLDERS = new Set(FILES.map((file) => file.split('/')[0]));

/** Returns a page's inline code, and the words in its `text` blocks. */
function codeWords(page: string): string[] {
  const markdown = readFileSync(join(ROOT, page), 'utf8');
  const prose = markdown.replace(/^```[^]*?^```/gm, '');
  const diagrams = markdown.match(/^```text[^]*?^```/gm) ?? [];
  return [
    ...[...prose.matchAll(/`([^`\n]+)`/g)].map(([, code = '']) => code),
    ...diagrams.flatMap((diagram) => diagram.split(/[\s(),]+/)),
  ];
}

/** Returns the words that have a slash or the extension of a source file. */
function pathsIn(page: string): string[] {
  return codeWords(page).filter(
    (word) => /^[\w*][\w*./-]*$/.test(word) && /\/|\.(tsx?|[cm]js|proto)$/.test(word) && !NOT_IN_REPOSITORY.test(word),
  );
}

/** Returns the names in the first column of a page's tables of folders, which need no slash. */
function tableFolders(page: string): string[] {
  const tables = readFileSync(join(ROOT, page), 'utf8').match(/^\| folder in `src`.*\n(\|.*\n)+/gm) ?? [];
  const cells = tables.flatMap((table) => table.trim().split('\n').slice(2)).map((row) => row.split('|')[1] ?? '');
  return cells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, name = '']) => name));
}

/**
 * Whether a file or folder has this path. The path starts at the root of the repository, or anywhere below `base`. `*`
 * and `NAME` stand for any name.
 */
function exists(path: string, base: string): boolean {
  const pattern = path
    .replace(/\/$/, '')
    .replaceAll('.', '\\.')
    .replaceAll(/\*|NAME/g, '[^/]+');
  const isFromRoot = path.includes('/') && TOP_FOLDERS.has(path.split('/')[0]);
  const expression = new RegExp(`^${isFromRoot ? '' : `${base}(.*/)?`}${pattern}(/|$)`);
  return FILES.some((file) => expression.test(file));
}

function subfolders(folder: string): string[] {
  const below = FILES.filter((file) => file.startsWith(folder)).map((file) => file.slice(folder.length).split('/'));
  return [...new Set(below.filter((parts) => parts.length > 1).map(([name = '']) => name))];
}

it('every path on the architecture page exists', () => {
  const paths = pathsIn(ARCHITECTURE);
  expect(paths).toContain('kernel/commands/routes.ts');
  const baseOf = (path: string): string => (/^(kernel|api|features)\//.test(path) ? COORDINATOR : '');
  expect(paths.filter((path) => !exists(path, baseOf(path)))).toEqual([]);
});

it('the architecture page names every app and library', () => {
  const names = codeWords(ARCHITECTURE).map((word) => word.replace(/^(apps|libs)\//, ''));
  expect([...subfolders('apps/'), ...subfolders('libs/')].filter((name) => !names.includes(name))).toEqual([]);
});

it.each([...Object.keys(MAPPED_PROJECTS), 'tools'])('every path in the README of %s exists', (project) => {
  const page = `${project}/README.md`;
  const paths = [...pathsIn(page), ...tableFolders(page)];
  expect(paths.filter((path) => !exists(path, `${project}/`))).toEqual([]);
});

it.each(Object.entries(MAPPED_PROJECTS))('the README of %s names every folder', (project, parents) => {
  const named = new Set(codeWords(`${project}/README.md`).map((word) => word.replace(/\/$/, '')));
  const missing = parents.flatMap((parent) =>
    subfolders(`${project}/src/${parent}`)
      .filter((name) => ![name, parent + name].some((path) => named.has(path)))
      .filter((name) => ![...named].some((path) => path.startsWith(`${parent}${name}/`)))
      .map((name) => parent + name),
  );
  expect(missing).toEqual([]);
});

it('the README of tools names every folder at its top', () => {
  const named = codeWords('tools/README.md').map((word) => word.split('/')[0]);
  expect(subfolders('tools/').filter((name) => !named.includes(name))).toEqual([]);
});

it('every script of tools is in a folder', () => {
  expect(FILES.filter((file) => /^tools\/[^/]+\.mjs$/.test(file))).toEqual([]);
});
