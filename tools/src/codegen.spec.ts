import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const ROOT = join(__dirname, '../..');

/** Maps the path of every TypeScript file under a folder to its contents. */
function contents(folder: string): ReadonlyMap<string, string> {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.ts'));
  return new Map(paths.sort().map((path) => [path, readFileSync(join(folder, path), 'utf8')]));
}

describe('generated wire and client types', () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-codegen-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('are what `npm run codegen` makes of proto/ today', () => {
    execFileSync(process.execPath, [join(ROOT, 'tools/codegen.mjs'), '--out', folder], { stdio: 'pipe' });

    for (const generated of ['libs/wire/src/generated', 'libs/client/src/generated']) {
      const fresh = contents(join(folder, generated));
      const committed = contents(join(ROOT, generated));
      expect([...committed.keys()]).toEqual([...fresh.keys()]);
      expect([...fresh].filter(([path, text]) => committed.get(path) !== text).map(([path]) => path)).toEqual([]);
    }
  });
});
