import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { withoutGrpcTlsPort } from '@synod/conformance';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { killOnExit } from './leftovers.js';
import { freePorts } from './ports.js';
import { until } from './until.js';

interface Ports {
  readonly http: number;
  readonly server: number;
  readonly serf: number;
  readonly dns: number;
}

/** One Consul process. It keeps its ports across restarts. */
export class ConsulNode {
  private child: ChildProcess | undefined;

  constructor(
    readonly name: string,
    private readonly binary: string,
    private readonly directory: string,
    private readonly ports: Ports,
    private readonly args: readonly string[],
    private readonly token: string | undefined,
  ) {}

  get url(): string {
    return `http://127.0.0.1:${String(this.ports.http)}`;
  }

  get dnsPort(): number {
    return this.ports.dns;
  }

  get serverAddress(): string {
    return `127.0.0.1:${String(this.ports.server)}`;
  }

  get serfAddress(): string {
    return `127.0.0.1:${String(this.ports.serf)}`;
  }

  get isRunning(): boolean {
    return this.child !== undefined && this.child.exitCode === null && this.child.signalCode === null;
  }

  start(): void {
    const { http, server, serf, dns } = this.ports;
    mkdirSync(this.data, { recursive: true });
    const ports = ['-http-port', http, '-server-port', server, '-serf-lan-port', serf, '-dns-port', dns].map(String);
    const none = ['-serf-wan-port', '-1', '-grpc-port', '-1'];
    const place = ['-node', this.name, '-data-dir', this.data, '-bind', '127.0.0.1', '-client', '127.0.0.1'];
    this.child = spawn(this.binary, ['agent', ...place, ...ports, ...none, ...this.args], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    killOnExit(this.child);
    this.child.stdout?.pipe(createWriteStream(join(this.directory, `${this.name}.log`), { flags: 'a' }));
  }

  /** Sends SIGKILL and waits for the process to exit. */
  async kill(): Promise<void> {
    const { child } = this;
    if (child === undefined || !this.isRunning) return;
    const ended = once(child, 'exit');
    child.kill('SIGKILL');
    await ended;
  }

  freeze(): void {
    this.child?.kill('SIGSTOP');
  }

  thaw(): void {
    this.child?.kill('SIGCONT');
  }

  /** Deletes the node's data directory. The node must be stopped. */
  wipe(): void {
    rmSync(this.data, { recursive: true, force: true });
  }

  async get<T>(path: string): Promise<T> {
    const headers: Record<string, string> = this.token === undefined ? {} : { 'x-consul-token': this.token };
    const response = await fetch(`${this.url}/v1/${path}`, { headers, signal: AbortSignal.timeout(HANG_LIMIT_MS) });
    if (!response.ok) throw new Error(`${path}: ${String(response.status)} ${await response.text()}`);
    return (await response.json()) as T;
  }

  private get data(): string {
    return join(this.directory, this.name);
  }
}

export interface ConsulClusterOptions {
  /** The number of Consul servers. Default: 3. */
  readonly servers?: number;
  /** Extra HCL configuration for every Consul process. */
  readonly settings?: string;
  /** The ACL token that the test process sends to Consul. */
  readonly token?: string;
}

/** A Consul cluster with servers and client agents, laid out as in a real installation. */
export class ConsulCluster {
  private constructor(
    readonly servers: readonly ConsulNode[],
    readonly clients: readonly ConsulNode[],
  ) {}

  /** Resolves when a leader is elected and every agent knows it. */
  static async start(
    binary: string,
    directory: string,
    clients: number,
    { servers = SERVERS, settings = '', token }: ConsulClusterOptions = {},
  ): Promise<ConsulCluster> {
    const folder = join(directory, 'consul');
    mkdirSync(folder, { recursive: true });
    const count = servers + clients;
    const free = await freePorts(count * 4);
    const ports = Array.from({ length: count }, (_value, index) => {
      const [http = 0, server = 0, serf = 0, dns = 0] = free.slice(index * 4, index * 4 + 4);
      return { http, server, serf, dns };
    });
    const joining = ports.slice(0, servers).flatMap(({ serf }) => ['-retry-join', `127.0.0.1:${String(serf)}`]);
    // `raft_multiplier = 1` gives the election timing that Consul's guide recommends for production.
    const pace = [
      '-hcl',
      `performance { raft_multiplier = 1 }\n${settings}`,
      '-retry-interval',
      '1s',
      '-log-level',
      'warn',
    ];
    const asServer = ['-server', '-bootstrap-expect', String(servers), ...withoutGrpcTlsPort(binary)];
    const nodes = ports.map((own, index) => {
      const isServer = index < servers;
      const name = isServer ? `server${String(index + 1)}` : `host${String(index + 1 - servers)}`;
      return new ConsulNode(name, binary, folder, own, [...joining, ...pace, ...(isServer ? asServer : [])], token);
    });
    const cluster = new ConsulCluster(nodes.slice(0, servers), nodes.slice(servers));
    try {
      for (const node of nodes) node.start();
      await cluster.ready();
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  get nodes(): readonly ConsulNode[] {
    return [...this.servers, ...this.clients];
  }

  /** Waits until every running Consul node knows a leader and all of them are in the catalog. */
  async ready(): Promise<void> {
    await until('a leader of Consul', async () => {
      const running = this.nodes.filter(({ isRunning }) => isRunning);
      const known = await Promise.all(running.map((node) => node.get<string>('status/leader')));
      const members = await Promise.all(running.map((node) => node.get<unknown[]>('catalog/nodes')));
      return known.every((leader) => leader !== '') && members.every((all) => all.length >= running.length)
        ? true
        : undefined;
    });
  }

  async leader(): Promise<ConsulNode> {
    return until('a leader of Consul', async () => {
      const asked = this.servers.find(({ isRunning }) => isRunning);
      const address = await asked?.get<string>('status/leader');
      return this.servers.find(({ serverAddress }) => serverAddress === address);
    });
  }

  /** Waits until a server other than the given one is the leader. */
  async newLeader(than: ConsulNode): Promise<ConsulNode> {
    return until('another leader of Consul', async () => {
      const leader = await this.leader();
      return leader === than ? undefined : leader;
    });
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
  }
}

const SERVERS = 3;
