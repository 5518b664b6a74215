import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

const MODULE = pathToFileURL(join(__dirname, '../lib/cache.mjs')).href;

let home: string;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'synod-cache-'));
});

afterEach(() => rmSync(home, { recursive: true, force: true }));

/** Asks for an entry in a new process. `create` is the body of the function that creates the entry. */
function requestEntry(version: string, create: string) {
  const code = `
    import { writeFileSync } from 'node:fs';
    import { cached } from '${MODULE}';
    process.stdout.write(cached('tool', ['${version}'], ({ tree, folder }) => { ${create} }));`;
  const env = { ...process.env, XDG_CACHE_HOME: home };
  return spawnSync(process.execPath, ['--input-type=module', '-e', code], { encoding: 'utf8', env });
}

it('an entry of the user’s cache is created once for each key', () => {
  const first = requestEntry('1.0', "writeFileSync(tree, 'first')").stdout;
  expect(dirname(first)).toBe(join(home, 'synod-dev'));
  expect(requestEntry('1.0', "writeFileSync(tree, 'second')").stdout).toBe(first);
  const newer = requestEntry('1.1', "writeFileSync(tree, 'newer')").stdout;
  expect([first, newer].map((path) => readFileSync(path, 'utf8'))).toEqual(['first', 'newer']);
});

it('a creation that fails halfway leaves nothing in the cache', () => {
  const { status, stderr } = requestEntry('1.0', "writeFileSync(tree, 'half'); throw new Error('no network');");
  expect(status).toBe(1);
  expect(stderr).toContain('no network');
  expect(readdirSync(join(home, 'synod-dev'))).toEqual([]);
});

it('a run uses the entry that a concurrent run has finished first', () => {
  const { stdout } = requestEntry('1.0', "writeFileSync(folder, 'other run'); throw new Error('the name is taken');");
  expect(readFileSync(stdout, 'utf8')).toBe('other run');
});
