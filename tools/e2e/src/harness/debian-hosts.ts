import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onProcessExit } from './leftovers.js';
import { NamespaceNetwork, namespacesMissing } from './namespaces.js';
import { ROOT, runToEnd } from './processes.js';
import { createWorkDirectory, releaseWorkDirectory } from './work-directory.js';

const BOOT = join(ROOT, 'tools/e2e/src/harness/debian-host/boot');
/**
 * Environment variables that mark a process as part of this test run. The hosts' services run as daemons, so the
 * cleanup script tools/test/reaper.cjs has no other way to find them.
 */
const REAPER_MARKERS = Object.keys(process.env)
  .filter((name) => name.startsWith('TEST_RUN_'))
  .map((name) => `${name}=1`);
const ENV = ['env', '-i', 'HOME=/run/home', 'PATH=/usr/local/bin:/usr/sbin:/usr/bin', ...REAPER_MARKERS];
const LOG_TAIL_CHARS = 3_000;

/** Returns the reason why this machine can't run simulated Debian hosts, or undefined if it can. */
export function debianHostsMissing(consul: string): string | undefined {
  const noNamespaces = namespacesMissing();
  if (noNamespaces !== undefined) return noNamespaces;
  const [program = '', ...args] = bootCommand('probe', consul);
  const { status, stderr } = spawnSync(program, args, { cwd: tmpdir(), encoding: 'utf8' });
  return status === 0 ? undefined : `they need Debian's tools and the right to mount overlays (${stderr.trim()})`;
}

function bootCommand(name: string, consul: string): string[] {
  return [...ENV, 'sh', BOOT, name, process.execPath, consul, ROOT];
}

/**
 * Simulated hosts on which Debian packages can be installed. Each has its own name, address, users and system folders,
 * plus Node and Consul. The scripts in `debian-host` stand in for systemd and ssh.
 */
export class DebianHosts {
  /** The directory that every host sees as `/run/shared`. */
  readonly shared = createWorkDirectory('synod-e2e-debian-');
  private readonly pids = new Map<string, string>();
  private readonly forget = onProcessExit(() => this.remove());

  private constructor(
    private readonly names: readonly string[],
    private readonly network: NamespaceNetwork,
  ) {
    const lines = names.map((name) => `${this.ipOf(name)} ${name}\n`);
    writeFileSync(join(this.shared, 'names'), `127.0.0.1 localhost\n${lines.join('')}`);
    for (const path of [this.shared, join(this.shared, 'names')]) chmodSync(path, 0o755);
  }

  static async open(names: readonly string[], consul: string): Promise<DebianHosts> {
    const hosts = new DebianHosts(names, await NamespaceNetwork.open(names.length));
    try {
      for (const name of names) await hosts.boot(name, consul);
      return hosts;
    } catch (error) {
      await hosts.close();
      throw error;
    }
  }

  ipOf(name: string): string {
    return this.network.ipOf(this.placeOf(name));
  }

  /** The address at which the test process reaches a host's coordinator. */
  addressOf(name: string): string {
    return this.network.clientAddress(this.placeOf(name));
  }

  /** Translates a path on a host to a path that the test process can open. */
  pathOf(name: string, path: string): string {
    return `/proc/${this.pids.get(name) ?? ''}/root${path}`;
  }

  /**
   * Runs a script as root in root's home directory, and returns its stdout. Rejects at the first command that fails.
   */
  async run(name: string, script: string): Promise<string> {
    const enter = ['--target', this.pids.get(name) ?? '', '--mount', '--uts', '--net'];
    const shell = ['bash', '--norc', '-e', '-o', 'pipefail', '-c', `cd\n${script}`];
    const { status, stdout, stderr } = await runToEnd('nsenter', [...enter, ...ENV, ...shell]);
    if (status === 0) return stdout;
    const log = this.logOf(name).slice(-LOG_TAIL_CHARS);
    throw new Error(`status ${String(status)} on ${name}:\n${script}\n${stdout}${stderr}\n${log}`);
  }

  /** Returns the output of a host's services. */
  logOf(name: string): string {
    return readFileSync(join(this.shared, `${name}.log`), 'utf8');
  }

  async close(): Promise<void> {
    this.remove();
    await this.network.close();
    this.forget();
  }

  private async boot(name: string, consul: string): Promise<void> {
    const [program = '', ...args] = [...this.network.onHost(this.placeOf(name)), ...bootCommand(name, consul)];
    const child = spawn(program, args, { cwd: this.shared, stdio: ['pipe', 'pipe', 'inherit'] });
    await new Promise((resolve, reject) => {
      child.stdout.once('data', resolve);
      child.once('exit', () => reject(new Error(`the host ${name} could not be created`)));
    });
    this.pids.set(name, String(child.pid));
    writeFileSync(join(this.shared, `${name}.pid`), String(child.pid));
    writeFileSync(join(this.shared, `${name}.log`), '');
  }

  private remove(): void {
    for (const name of this.names) this.network.killAllOn(this.placeOf(name));
    releaseWorkDirectory(this.shared);
  }

  private placeOf(name: string): string {
    return this.network.coordinatorIds[this.names.indexOf(name)] ?? '';
  }
}
