import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onProcessExit, ROOT } from '@synod/e2e';

/**
 * Bundles a checkout's client library with the settings of its npm package, which takes a minute to build. Returns a
 * temporary folder in which `@synod/client` is that bundle. It doesn't use `--keep-names`, which would name every closure
 * as it is created. The package names only its classes.
 */
export function bundleClient(checkout: string): string {
  const packages = mkdtempSync(join(tmpdir(), 'synod-bench-'));
  onProcessExit(() => rmSync(packages, { recursive: true, force: true }));
  const args = [
    'libs/client/src/index.ts',
    `--outfile=${join(packages, 'node_modules/@synod/client/index.js')}`,
    '--bundle',
    '--platform=node',
    '--format=cjs',
    '--target=node20',
    '--log-level=error',
  ];
  execFileSync(join(ROOT, 'node_modules/.bin/esbuild'), args, {
    cwd: checkout,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return packages;
}
