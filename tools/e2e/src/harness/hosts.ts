import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { createWriteStream, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SynodClient } from '@synod/client';
import { onProcessExit } from './leftovers.js';
import { NamespaceNetwork } from './namespaces.js';
import { CLIENTS, coordinatorIdsOf } from './network.js';
import { appMain } from './processes.js';
import { createWorkDirectory, releaseWorkDirectory } from './work-directory.js';

/** A command that is running on a host. */
export interface Running {
  /** Resolves with the command's exit status. */
  readonly ended: Promise<number | null>;
  /** Returns the command's stdout and stderr so far. */
  readonly output: () => string;
}

/** Runs before every command. It sets the cluster's addresses, allows insecure connections and defines `synod`. */
const PRELUDE = `export SYNOD_ADDRESS=\${SYNOD_ADDRESS-a:7401,b:7401,c:7401} SYNOD_INSECURE=true; synod() { node synod-cli-1/main.cjs "$@"; }`;
const COORDINATOR = /coordinator(-1)?\/main\.cjs/;

/**
 * Simulated hosts that resolve each other by name, each with its own IP address and `/var/lib`, so that commands from
 * the documentation run on them unchanged. All hosts share the working directory, which holds the unpacked packages.
 */
export class Hosts {
  /** The working directory of all commands. */
  readonly directory = createWorkDirectory('synod-e2e-hosts-');
  private readonly clients: SynodClient[] = [];
  private readonly addresses = new Map<string, string>();
  private readonly forget = onProcessExit(() => this.remove());

  private constructor(
    private readonly names: readonly string[],
    private readonly network: NamespaceNetwork,
  ) {
    for (const app of ['coordinator', 'worker-agent', 'cli'] as const)
      symlinkSync(dirname(appMain(app)), join(this.directory, `synod-${app}-1`));
    for (const name of names) {
      mkdirSync(this.disk(name));
      this.addresses.set(name, network.ipOf(this.placeOf(name)));
    }
    this.writeNames();
  }

  static async open(...names: readonly string[]): Promise<Hosts> {
    return new Hosts(names, await NamespaceNetwork.open(names.length));
  }

  /** The address at which the test process reaches a host's coordinator. */
  addressOf(name: string): string {
    return this.network.clientAddress(this.placeOf(name));
  }

  client(...names: readonly string[]): SynodClient {
    const client = new SynodClient({ addresses: names.map((name) => this.addressOf(name)) });
    this.clients.push(client);
    return client;
  }

  /** The directory that is mounted as `/var/lib` on this host. */
  disk(name: string): string {
    return join(this.directory, `disk-${name}`);
  }

  /**
   * Changes name resolution on all simulated hosts, so that the host name `name` points to the IP address of the host
   * `to`.
   */
  rename(name: string, to: string): void {
    this.addresses.set(name, this.network.ipOf(this.placeOf(to)));
    this.writeNames();
  }

  /** Runs a command to completion and returns its output. Without `host`, it runs on the clients' host. */
  async run(command: string, host?: string): Promise<string> {
    const { ended, output } = this.spawn(command, host);
    const status = await ended;
    if (status !== 0) throw new Error(`status ${String(status)}: ${command}\n${output()}`);
    return output();
  }

  /** Starts a command and resolves when it prints its ready line. Rejects if the command exits first. */
  async start(host: string, command: string): Promise<Running> {
    const running = this.spawn(command, host);
    await new Promise<void>((resolve, reject) => {
      running.child.stdout?.on('data', () => running.output().includes('"ready":true') && resolve());
      void running.ended.then((status) =>
        reject(new Error(`status ${String(status)}: ${command}\n${running.output()}`)),
      );
    });
    return running;
  }

  /** Kills the coordinators of these hosts. */
  async crash(...names: readonly string[]): Promise<void> {
    const pids = names.flatMap((name) => this.network.pidsOn(this.placeOf(name)));
    const coordinators = pids.filter((pid) => COORDINATOR.test(commandLineOf(pid)));
    for (const pid of coordinators) process.kill(pid, 'SIGKILL');
    while (coordinators.some((pid) => commandLineOf(pid) !== '')) await new Promise((resolve) => setImmediate(resolve));
  }

  async close(): Promise<void> {
    for (const client of this.clients) client.close();
    this.remove();
    await this.network.close();
    this.forget();
  }

  private remove(): void {
    for (const name of this.names) this.network.killAllOn(this.placeOf(name));
    releaseWorkDirectory(this.directory);
  }

  private spawn(command: string, host?: string): Running & { readonly child: ChildProcess } {
    const disk = host === undefined ? '' : `mount --bind ${this.disk(host)} /var/lib; `;
    const script = `mount --bind names /etc/hosts; ${disk}${PRELUDE}; ${command}`;
    const [program = '', ...args] = this.network.onHost(host === undefined ? CLIENTS : this.placeOf(host));
    const child = spawn(program, [...args, 'unshare', '--mount', 'bash', '-e', '-c', script], {
      cwd: this.directory,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    const log = createWriteStream(join(this.directory, `${host ?? 'client'}.log`), { flags: 'a' });
    log.write(`$ ${command}\n`);
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (data: Buffer) => (output += data.toString()));
      stream.pipe(log, { end: false });
    }
    child.once('close', () => log.end());
    const ended = new Promise<number | null>((resolve) => child.once('close', resolve));
    return { child, ended, output: () => output };
  }

  /** Rewrites the hosts file in place, because every host has that same file bind-mounted as `/etc/hosts`. */
  private writeNames(): void {
    const lines = [...this.addresses].map(([name, address]) => `${address} ${name}\n`);
    writeFileSync(join(this.directory, 'names'), `127.0.0.1 localhost\n${lines.join('')}`);
  }

  /** Returns the id, such as `c1`, by which the simulated network knows the host with this name. */
  private placeOf(name: string): string {
    return coordinatorIdsOf(this.names.length)[this.names.indexOf(name)] ?? '';
  }
}

/** Returns a process's command line, or an empty string if it has exited. */
function commandLineOf(pid: number): string {
  try {
    return readFileSync(`/proc/${String(pid)}/cmdline`, 'utf8');
  } catch {
    return '';
  }
}
