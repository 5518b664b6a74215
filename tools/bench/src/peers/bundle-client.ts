import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onProcessExit, ROOT } from '@synod/e2e';

/**
 * Bundles a checkout's client library with the settings of its npm package, which takes a minute to build. Returns a
 * temporary folder in which `@synod/client` is that bundle. It doesn't use `--keep-names`, which would name every closure
 * as it is created. The package names only its classes.
 */
export function bundleClient(checkout: string): string {
  return bundleEntryPoint(checkout, 'index');
}

/** Returns a temporary folder with a checkout's `@synod/client/bullmq`, and with the BullMQ of `peerPackages`. */
export function bundleBullMqBackend(peerPackages: string, checkout = ROOT): string {
  const packages = bundleEntryPoint(checkout, 'bullmq');
  symlinkSync(join(peerPackages, 'node_modules/bullmq'), join(packages, 'node_modules/bullmq'));
  return packages;
}

function bundleEntryPoint(checkout: string, name: string): string {
  const packages = mkdtempSync(join(tmpdir(), 'synod-bench-'));
  onProcessExit(() => rmSync(packages, { recursive: true, force: true }));
  const args = [
    `libs/client/src/${name}.ts`,
    `--outfile=${join(packages, 'node_modules/@synod/client', name)}.js`,
    '--bundle',
    '--external:bullmq',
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
