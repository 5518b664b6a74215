// docs/internals/promises.md names the spec of each promise. These tests keep those specs in CI.
import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { delimiter, join, relative } from 'node:path';
import { evaluate } from './evaluate.spec-support.js';

const ROOT = join(__dirname, '../..');

type Tiers = Record<string, { targets: string[] }[]>;

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

const ROWS = (read('docs/internals/promises.md').match(/^\|.*/gm) ?? []).slice(2).map((row) => {
  const [, promise = '', spec = '', test = ''] = row.split('|').map((cell) => cell.trim());
  return { promise, spec: spec.replaceAll('`', ''), test };
});

/** The nx targets that `.ci/run` reaches through its npm scripts. */
function targetsInCi(): string[] {
  const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
  const tiers = evaluate('test/tiers.mjs', 'it.TIERS').result as Tiers;
  return [...read('.ci/run').matchAll(/^npm (?:run )?(\S+)$/gm)]
    .map(([, script = '']) => scripts[script]?.split(' ').at(-1) ?? '')
    .flatMap((tier) => tiers[tier] ?? [])
    .flatMap(({ targets }) => targets);
}

/** Asks jest which end-to-end specs these targets run. */
function endToEndSpecsOf(targets: readonly string[]): string[] {
  const { nx } = JSON.parse(read('tools/e2e/package.json')) as { nx: { targets: Record<string, { command: string }> } };
  const env = { ...process.env, PATH: [join(ROOT, 'node_modules/.bin'), process.env['PATH']].join(delimiter) };
  return targets
    .flatMap((target) => nx.targets[target]?.command.replace(/--outputFile=\S+/, '') ?? [])
    .map((command) => execSync(`${command} --listTests`, { cwd: join(ROOT, 'tools/e2e'), env, encoding: 'utf8' }))
    .flatMap((output) => JSON.parse(output) as string[])
    .map((path) => relative(ROOT, path));
}

/** The text of a spec, and of the files in which it may share its tests with a long form. */
function sourceOf(spec: string): string {
  const imports = [...read(spec).matchAll(/from '(\..+\.spec-support)\.js'/g)];
  return [spec, ...imports.map(([, path = '']) => join(spec, '..', `${path}.ts`))].map(read).join('\n');
}

it('the table of promises has a row for every guarantee in the README', () => {
  const [section = ''] = /^## Guarantees$[^]*?^#/m.exec(read('README.md')) ?? [];
  const guarantees = [...section.matchAll(/^- \*\*(.+?)\.?\*\*/gm)].map(([, guarantee]) => guarantee);
  expect(guarantees).toContain('Acknowledged jobs are durable');
  expect(ROWS.map(({ promise }) => promise)).toEqual(expect.arrayContaining(guarantees));
});

it('every test in the table of promises exists', () => {
  expect(ROWS.filter(({ spec, test }) => test === '' || !sourceOf(spec).includes(test))).toEqual([]);
});

it('CI runs every spec in the table of promises', () => {
  const targets = targetsInCi();
  const endToEndSpecs = endToEndSpecsOf(targets);
  const isRunByPytest = (spec: string) =>
    targets.includes('test-python') && /^sdks\/python\/tests\/(\w+\/)?test_\w+\.py$/.test(spec);
  expect(ROWS.filter(({ spec }) => !endToEndSpecs.includes(spec) && !isRunByPytest(spec))).toEqual([]);
});
