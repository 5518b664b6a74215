import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ownEnv, ROOT, runToEnd } from './processes.js';

/** Returns the path of the built package of the client library. */
export function clientArchive(): string {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
  return join(ROOT, 'dist/packages', `synod-client-${version}.tgz`);
}

/** Installs the built package of the client library in `directory`, without a registry. */
export async function installClient(directory: string): Promise<void> {
  const archive = clientArchive();
  const env = { ...ownEnv(), npm_config_offline: 'true', npm_config_cache: join(directory, 'npm-cache') };
  const installed = await runToEnd('npm', ['install', '--no-audit', '--no-fund', archive], { cwd: directory, env });
  if (installed.status !== 0) throw new Error(`${archive} can't be installed: ${installed.stderr}`);
}
