import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { freeBasePort } from '../harness/ports.js';
import { AppProcess, ownEnv } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { ROOT, runToEnd } from '../index.js';
import type { Finished } from '../index.js';

const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };

/** The path of the archive that `npx nx package NAME` built. */
function archive(name: 'cli' | 'client'): string {
  const file = join(ROOT, 'dist', 'packages', `synod-${name}-${version}.tgz`);
  if (!existsSync(file)) throw new Error(`${file} is not there: npx nx package ${name}`);
  return file;
}

// Look for the archives at load time, so that a missing one stops the whole file. If this failed in `beforeAll`
// instead, jest would still run the hooks of the nested `describe` blocks.
const ARCHIVES = [archive('client'), archive('cli')];

/** The options of a `SnippetRun` on a cluster from the package. */
export type DevPlace = Awaited<ReturnType<InstalledPackages['startDev']>>;

/** What a new user has: an empty folder, Node and the two package archives, without a registry. */
export class InstalledPackages {
  readonly directory = createWorkDirectory('synod-packages-');
  readonly env: NodeJS.ProcessEnv = {
    ...ownEnv(),
    npm_config_offline: 'true',
    npm_config_cache: join(this.directory, 'npm-cache'),
    // The packages have no code cache, and the pages run hundreds of commands.
    NODE_COMPILE_CACHE: join(this.directory, 'compile-cache'),
  };
  private dev: AppProcess | undefined;

  async install(): Promise<void> {
    const { status, stderr } = await this.run('npm', ['install', '--no-audit', '--no-fund', ...ARCHIVES]);
    if (status !== 0) throw new Error(`npm install failed: ${stderr}`);
  }

  run(command: string, args: readonly string[]): Promise<Finished> {
    return runToEnd(command, args, { cwd: this.directory, env: this.env });
  }

  /** Replaces the running `synod dev`, if any, by a new cluster from the package. */
  async startDev(coordinators: number) {
    const { directory, env } = this;
    await this.stopDev();
    const data = join(directory, '.synod');
    rmSync(data, { recursive: true, force: true });
    const basePort = await freeBasePort();
    const args = ['dev', '--data', data, '--base-port', String(basePort), '--coordinators', String(coordinators)];
    const apps = join(directory, 'node_modules', 'synod', 'apps');
    this.dev = new AppProcess('cli', 'dev', args, join(directory, 'dev.log'), [], apps);
    await this.dev.line('ready');
    const addresses = Array.from({ length: coordinators }, (_, index) => `127.0.0.1:${basePort + 1 + index}`);
    const synod = JSON.stringify(join(directory, 'node_modules', '.bin', 'synod'));
    return {
      directory,
      env: { ...env, SYNOD_ADDRESS: addresses.join(',') },
      prelude: `synod() { ${synod} "$@"; }; npx() { if [ "$2" = synod ]; then ${synod} "\${@:3}"; else command npx "$@"; fi; }`,
      placeholders: { '127.0.0.1:7501': `127.0.0.1:${basePort + 101}` },
    };
  }

  async stopDev(): Promise<void> {
    await this.dev?.end('SIGTERM');
  }
}
