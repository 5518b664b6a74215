import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const ROOT = join(__dirname, '../..');
const PYTHON_PACKAGE = 'sdks/python/src/synod';

/** Maps the path of every source file under a folder to its contents. */
function contents(folder: string): ReadonlyMap<string, string> {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => /\.(ts|pyi?)$/.test(path));
  return new Map(paths.sort().map((path) => [path, readFileSync(join(folder, path), 'utf8')]));
}

describe('generated wire and client types', () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-codegen-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('are what `npm run codegen` makes of proto/ today', () => {
    execFileSync(process.execPath, [join(ROOT, 'tools/codegen/main.mjs'), '--out', folder], { stdio: 'pipe' });

    for (const generated of [
      'libs/wire/src/generated',
      'libs/client/src/generated',
      `${PYTHON_PACKAGE}/client/_sync`,
    ]) {
      const fresh = contents(join(folder, generated));
      const committed = contents(join(ROOT, generated));
      expect([...committed.keys()]).toEqual([...fresh.keys()]);
      expect([...fresh].filter(([path, text]) => committed.get(path) !== text).map(([path]) => path)).toEqual([]);
    }

    // The other generated Python modules lie among handwritten ones.
    const python = contents(join(ROOT, PYTHON_PACKAGE));
    const stale = [...contents(join(folder, PYTHON_PACKAGE))].filter(([path, text]) => python.get(path) !== text);
    expect(stale.map(([path]) => path)).toEqual([]);
  });
});
