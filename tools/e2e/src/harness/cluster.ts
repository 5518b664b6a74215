import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient } from '@synod/client';
import type { ClientSecurity, ClusterStatus } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { onProcessExit } from './leftovers.js';
import { LoopbackNetwork } from './network.js';
import type { ClusterNetwork } from './network.js';
import { AppProcess, appMain, NODE, runToEnd } from './processes.js';
import type { Finished } from './processes.js';
import { until, untilWithin } from './until.js';
import { createWorkDirectory, releaseWorkDirectory } from './work-directory.js';

export interface ClusterOptions {
  readonly coordinators: number;
  /** The number of extra coordinators that are started later, by `joinCoordinator`. */
  readonly joining?: number;
  readonly agents: number;
  /** How many attempts each agent runs at a time. Default: 8. */
  readonly capacity?: number;
  /** Extra flags for every coordinator. */
  readonly coordinatorArgs?: readonly string[];
  /** The flags that agents use to find the coordinators. Default: `--coordinators` with all their addresses. */
  readonly agentArgs?: readonly string[];
  /** Returns extra flags for the process with this id. */
  readonly argsOf?: (id: string) => readonly string[];
  /** Security settings for the test's clients. */
  readonly security?: ClientSecurity;
  /**
   * Set this to true if the coordinators are configured to require access tokens. The test's clients then use an admin
   * token.
   */
  readonly needsTokens?: boolean;
  /** Returns a command prefix for a coordinator, such as `strace` and its flags. */
  readonly coordinatorWrapper?: (id: string, directory: string) => readonly string[];
  /** A command prefix for every agent, such as `unshare` and its flags. */
  readonly agentWrapper?: readonly string[];
  /** Returns a command prefix for one agent. It follows `agentWrapper`. */
  readonly agentWrapperOf?: (id: string) => readonly string[];
  /** The network that the processes run on. Default: loopback. Stopping the cluster closes the network. */
  readonly network?: ClusterNetwork;
  /** How long a process may take to start. Loading millions of jobs takes longer than the default allows. */
  readonly startLimitMs?: number;
  /** The folder of built apps to start with, such as an older version's. Default: this repository's build. */
  readonly apps?: string | undefined;
  /** How `cli` runs this repository's command line. Default: as a process. See `runCliInProcess`. */
  readonly runCli?: (args: readonly string[], input: CliInput) => Promise<Finished>;
}

export interface CliInput {
  readonly stdin?: string;
  readonly env?: NodeJS.ProcessEnv;
}

interface CliOptions extends CliInput {
  /** The folder of built apps to take the CLI from, such as an older version's. Default: this repository's build. */
  readonly apps?: string | undefined;
}

/**
 * The HTTP listen address of the test's coordinators. Port 0 picks any free port, because the default HTTP port (the
 * gRPC port plus 100) may be in use.
 */
const HTTP_LISTEN = '127.0.0.1:0';
/** Under load, a coordinator counts as caught up if it is behind by fewer than this many log entries. */
const MAX_LAG_SLOTS = 200;
/**
 * The timeout for asking a coordinator which member is the leader. It is long because the coordinator may be waiting
 * for a hung member, or may be short of CPU time.
 */
const ASK_DEADLINE_MS = 10_000;

/** A cluster of real processes in a temporary directory, by default on free loopback ports. */
export class LocalCluster {
  readonly processes = new Map<string, AppProcess>();
  readonly addresses: readonly string[];
  client: SynodClient;
  /** The access token that the cluster's clients send, or empty for none. */
  token = '';
  /**
   * The folder with the built programs to use for processes started from now on. Undefined means this repository's
   * build.
   */
  apps: string | undefined;
  private readonly ownClients = new Map<string, SynodClient>();
  private readonly httpAddresses = new Map<string, string>();
  private kept = false;
  private readonly forget: () => void;

  private constructor(
    readonly directory: string,
    private readonly network: ClusterNetwork,
    private readonly options: ClusterOptions,
  ) {
    this.addresses = network.coordinatorIds.map((id) => network.clientAddress(id));
    this.client = new SynodClient({ addresses: this.addresses, ...this.secured });
    this.apps = options.apps;
    this.forget = onProcessExit(() => this.removeDirectory());
  }

  /** Sets up the directory and the network, but starts no process. */
  static async create(options: ClusterOptions): Promise<LocalCluster> {
    const directory = createWorkDirectory('synod-e2e-');
    mkdirSync(join(directory, 'logs'));
    const network = options.network ?? (await LoopbackNetwork.open(options.coordinators + (options.joining ?? 0)));
    return new LocalCluster(directory, network, options);
  }

  static async start(options: ClusterOptions): Promise<LocalCluster> {
    const cluster = await LocalCluster.create(options);
    try {
      await cluster.startAll();
    } catch (error) {
      // The start failed, so the caller never gets the cluster and can't stop it. Stop its processes here, or they
      // would keep the test run from exiting.
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  /** Starts all processes. Resolves when the leader is at its highest feature level and all agents are online. */
  async startAll(): Promise<void> {
    await Promise.all(this.coordinatorIds().map((id) => this.startCoordinator(id)));
    if (this.options.needsTokens) this.useToken((await this.client.access.bootstrapToken(this.dataOf('c1'))).token);
    await until('the feature level that all members support', async () => {
      const { leaderId, members } = await this.status();
      const leader = members.find(({ id }) => id === leaderId);
      return leader !== undefined && leader.featureLevel === leader.maxFeatureLevel ? true : undefined;
    });
    await Promise.all(this.agentIds().map((id) => this.startAgent(id)));
    await this.workersOnline(this.options.agents);
  }

  useToken(token: string): void {
    for (const client of [this.client, ...this.ownClients.values()]) client.close();
    this.ownClients.clear();
    this.token = token;
    this.client = new SynodClient({ addresses: this.addresses, ...this.secured });
  }

  /** The ids of the initial coordinators, without those that join later. */
  coordinatorIds(): string[] {
    return this.network.coordinatorIds.slice(0, this.options.coordinators);
  }

  agentIds(): string[] {
    return Array.from({ length: this.options.agents }, (_value, index) => `w${String(index + 1)}`);
  }

  /** The address at which the test process reaches a coordinator. */
  addressOf(coordinatorId: string): string {
    return this.network.clientAddress(coordinatorId);
  }

  /** The URL of a coordinator's HTTP server, as `http://host:port`. The port changes with each restart. */
  httpOf(coordinatorId: string): string {
    return `http://${this.httpAddresses.get(coordinatorId) ?? ''}`;
  }

  /** The data directory of a process. */
  dataOf(id: string): string {
    return join(this.directory, id);
  }

  async startCoordinator(id: string, extra: readonly string[] = []): Promise<AppProcess> {
    const members = this.coordinatorIds().map((member) => `${member}=${this.network.memberAddress(member)}`);
    return this.startMember(id, ['--initial-members', members.join(','), ...extra]);
  }

  /**
   * Starts a coordinator that joins the cluster, optionally replacing a member. Resolves when it is ready, which may be
   * before it is a voter.
   */
  async joinCoordinator(id: string, replaces?: string): Promise<AppProcess> {
    const { token } = await this.client.inviteMember();
    const { members } = await this.status();
    return this.startMember(id, [
      '--join',
      members.map(({ address }) => address).join(','),
      '--join-token',
      token,
      ...(replaces === undefined ? [] : ['--replaces', replaces]),
    ]);
  }

  /**
   * Starts a coordinator. `how` holds the command-line flags for creating or joining the cluster. Omit `how` for a
   * restart.
   */
  async startMember(id: string, how: readonly string[] = []): Promise<AppProcess> {
    const { listen, args } = this.network.place(id);
    return this.launch('coordinator', id, [
      '--id',
      id,
      '--listen',
      listen,
      '--http-listen',
      HTTP_LISTEN,
      '--data',
      this.dataOf(id),
      ...how,
      ...args,
      ...(this.options.coordinatorArgs ?? []),
    ]);
  }

  /** Waits until the cluster has exactly these members and all of them are voters. */
  async voters(...ids: readonly string[]): Promise<void> {
    await until(`the members ${ids.join()}`, async () => {
      const { members } = await this.status();
      const voting = members.filter(({ learner }) => !learner).map(({ id }) => id);
      return voting.join() === [...ids].sort().join() && members.length === ids.length ? true : undefined;
    });
  }

  /** Starts an agent. `data` is its data directory. By default, agents with the same id use the same directory. */
  async startAgent(id: string, extra: readonly string[] = [], data = this.dataOf(id)): Promise<AppProcess> {
    return this.launch('worker-agent', id, [
      '--id',
      id,
      '--data',
      data,
      ...(this.options.agentArgs ?? ['--coordinators', this.memberAddresses().join(',')]),
      '--capacity',
      String(this.options.capacity ?? 8),
      ...this.network.agentPlace(id).args,
      ...extra,
    ]);
  }

  /** Returns the process with this id, which may have exited. */
  process(id: string): AppProcess {
    const found = this.processes.get(id);
    if (found === undefined) throw new Error(`no process ${id}`);
    return found;
  }

  /** The pids of the running processes, by process id such as `c1`. */
  pids(): ReadonlyMap<string, number> {
    return new Map([...this.processes].filter(([, it]) => it.isRunning).map(([id, it]) => [id, it.pid]));
  }

  status(): Promise<ClusterStatus> {
    return this.client.clusterStatus();
  }

  /**
   * Waits for a leader, and returns the one that most of the `asked` coordinators report. Each is asked separately,
   * because a partitioned or paused coordinator gives a stale answer or none.
   */
  async leader(asked: readonly string[] = this.coordinatorIds()): Promise<string> {
    return until('a leader', () => this.mostNamed(asked));
  }

  /**
   * Asks these coordinators who the leader is, and returns the most common answer. Resolves as soon as a majority
   * agrees, because the other coordinators may never answer.
   */
  private mostNamed(asked: readonly string[]): Promise<string | undefined> {
    return new Promise((resolve) => {
      const votes = new Map<string, number>();
      const answers = asked.map(async (id) => {
        const named = await this.leaderAccordingTo(id);
        if (named === '') return;
        const count = (votes.get(named) ?? 0) + 1;
        votes.set(named, count);
        if (count > asked.length / 2) resolve(named);
      });
      void Promise.all(answers).then(() => resolve([...votes].sort(([, a], [, b]) => b - a)[0]?.[0]));
    });
  }

  private async leaderAccordingTo(id: string): Promise<string> {
    let client = this.ownClients.get(id);
    if (client === undefined) {
      client = new SynodClient({ addresses: [this.addressOf(id)], deadlineMs: ASK_DEADLINE_MS, ...this.secured });
      this.ownClients.set(id, client);
    }
    try {
      return (await client.clusterStatus()).leaderId;
    } catch {
      return '';
    }
  }

  /** Waits until there is a leader and every member is healthy and caught up with the log. */
  async allHealthy(limitMs = HANG_LIMIT_MS): Promise<void> {
    await untilWithin(
      'all members to be healthy',
      async () => {
        const { leaderId, members, verdict } = await this.status();
        const applied = members.map((member) => member.appliedSlot);
        const together = Math.max(...applied) - Math.min(...applied) < MAX_LAG_SLOTS;
        if (leaderId !== '' && members.every((member) => member.happy) && together) return true;
        throw new Error(
          `${verdict}; ${members.map((it) => `${it.id} ${it.role} at ${String(it.appliedSlot)}`).join(', ')}`,
        );
      },
      limitMs,
    );
  }

  async workersOnline(count: number): Promise<void> {
    await until(`${String(count)} workers online`, async () => {
      const workers = await this.client.workers();
      return workers.filter((worker) => worker.state === 'online').length >= count ? true : undefined;
    });
  }

  /**
   * Waits until exactly `count` coordinators are reachable and all have applied the log up to the same entry. Returns
   * the hash of each one's state.
   */
  async convergedHashes(count: number): Promise<string[]> {
    return until(`${String(count)} coordinators at one slot`, async () => {
      const { members } = await this.status();
      const reached = members.filter((member) => member.role !== 'unreachable');
      const slots = new Set(reached.map((member) => member.appliedSlot));
      return reached.length === count && slots.size === 1 ? reached.map((member) => member.stateHash) : undefined;
    });
  }

  /** Runs the `synod` CLI against this cluster. */
  cli(args: readonly string[], { apps, ...options }: CliOptions = {}): Promise<Finished> {
    const env = { SYNOD_ADDRESS: this.addresses.join(','), SYNOD_TOKEN: this.token, ...options.env };
    const { runCli } = this.options;
    if (runCli !== undefined && apps === undefined) return runCli(args, { ...options, env });
    const main = apps === undefined ? appMain('cli') : join(apps, 'cli', 'main.cjs');
    return runToEnd(NODE, [main, ...args], { ...options, env });
  }

  /** Keeps the cluster's data and logs after `stop` for debugging, and prints their path. */
  keepDirectory(): void {
    this.kept = true;
    process.stderr.write(`the logs and data of this cluster are kept in ${this.directory}\n`);
  }

  async stop(): Promise<void> {
    this.client.close();
    for (const client of this.ownClients.values()) client.close();
    const running = [...this.processes.values()].filter((process) => process.isRunning);
    const agents = running.filter((process) => process.app === 'worker-agent');
    await Promise.all(agents.map((process) => process.end('SIGTERM')));
    await Promise.all(running.filter((process) => !agents.includes(process)).map((process) => process.end('SIGTERM')));
    await this.network.close();
    this.removeDirectory();
    this.forget();
  }

  private removeDirectory(): void {
    if (!this.kept) releaseWorkDirectory(this.directory);
  }

  private get secured(): { readonly security: ClientSecurity; readonly token: string } {
    return { security: this.options.security ?? {}, token: this.token };
  }

  private memberAddresses(): string[] {
    return this.network.coordinatorIds.map((id) => this.network.memberAddress(id));
  }

  /** Such a coordinator must be told that it is meant. A variable says that, because the first release lacks the flag. */
  private foundsOpenCluster(args: readonly string[]): boolean {
    const isOpen = this.options.needsTokens !== true && this.token === '';
    return isOpen && args.some((arg) => arg === '--initial-members' || arg === '--restore');
  }

  private async launch(app: 'coordinator' | 'worker-agent', id: string, args: readonly string[]): Promise<AppProcess> {
    const wrapper =
      app === 'coordinator'
        ? [...this.network.place(id).wrapper, ...(this.options.coordinatorWrapper?.(id, this.directory) ?? [])]
        : [
            ...this.network.agentPlace(id).wrapper,
            ...(this.options.agentWrapper ?? []),
            ...(this.options.agentWrapperOf?.(id) ?? []),
          ];
    const logFile = join(this.directory, 'logs', `${id}.log`);
    const process = new AppProcess(
      app,
      id,
      [...args, ...(this.options.argsOf?.(id) ?? [])],
      logFile,
      wrapper,
      this.apps,
      this.foundsOpenCluster(args) ? { SYNOD_ACCESS: 'open' } : {},
    );
    this.processes.set(id, process);
    const { httpAddress } = await process.ready(this.options.startLimitMs);
    if (httpAddress !== undefined) this.httpAddresses.set(id, httpAddress);
    return process;
  }
}
