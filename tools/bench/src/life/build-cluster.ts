import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { SynodClient } from '@synod/client';
import { Authority, LocalCluster, ROOT } from '@synod/e2e';
import { cpuSeconds, untilQuiet } from '../process-costs.js';
import { startHandlers } from '../programs.js';
import type { Program } from '../programs.js';

export const COORDINATORS = 3;
const HANDLER_CAPACITY = 4_000;

export interface Build {
  readonly name: string;
  /** The path of a built checkout of Synod. */
  readonly checkout: string;
  /** Whether the cluster uses TLS and tokens. */
  readonly secured?: boolean;
  /** The URL of a Redis task store for finished jobs. */
  readonly taskStore?: string;
}

export const THIS_BUILD: Build = { name: 'this build', checkout: ROOT };

/** The builds to measure: the checkout given by `--beside`, if any, and then this build. */
export function buildsBeside(beside: string | undefined): readonly Build[] {
  return beside === undefined ? [THIS_BUILD] : [{ name: basename(resolve(beside)), checkout: beside }, THIS_BUILD];
}

/**
 * A benchmark cluster of three coordinators that run one build of Synod. A worker process connects to one follower, and
 * a client to the other follower. Every build gets this same layout, because a direct connection to the leader would
 * change the results.
 */
export class BuildCluster {
  private constructor(
    readonly name: string,
    readonly client: SynodClient,
    private readonly cluster: LocalCluster,
    private readonly handlers: Program,
    private readonly authority: Authority | undefined,
  ) {}

  static async start({ name, checkout, secured, taskStore }: Build): Promise<BuildCluster> {
    const apps = appsOf(checkout);
    const authority = secured ? await Authority.create() : undefined;
    for (let at = 1; at <= COORDINATORS; at += 1) await authority?.issue('coordinator', `c${String(at)}`);
    const security = (await authority?.issue('client', 'bench')) ?? {};
    const cluster = await LocalCluster.start({
      coordinators: COORDINATORS,
      agents: 0,
      apps,
      security,
      needsTokens: secured === true,
      coordinatorArgs: taskStore === undefined ? [] : ['--task-store', taskStore],
      argsOf: (id) => authority?.flagsOf(id) ?? [],
    });
    const credentials = async (role: 'worker' | 'submitter') => ({
      security,
      token: secured ? (await cluster.client.access.createToken({ role })).token : '',
    });
    const leader = await cluster.leader();
    const followers = cluster.coordinatorIds().filter((id) => id !== leader);
    const [handlersAt = '', clientAt = ''] = followers.map((id) => cluster.addressOf(id));
    const handlers = await startHandlers([handlersAt], HANDLER_CAPACITY, await credentials('worker'));
    const client = new SynodClient({ addresses: [clientAt], ...(await credentials('submitter')) });
    return new BuildCluster(name, client, cluster, handlers, authority);
  }

  /** The total CPU seconds that the coordinators have used so far. */
  coordinatorSeconds(): number {
    return [...this.cluster.pids().values()].reduce((sum, pid) => sum + cpuSeconds(pid), 0);
  }

  /** The CPU seconds that the current leader has used so far. */
  async leaderSeconds(): Promise<number> {
    return cpuSeconds(this.cluster.process(await this.cluster.leader()).pid);
  }

  /** Waits until the coordinators have finished their background work. */
  quiet(): Promise<void> {
    return untilQuiet(() => this.coordinatorSeconds());
  }

  async stop(): Promise<void> {
    this.client.close();
    await this.handlers.stop();
    await this.cluster.stop();
    this.authority?.remove();
  }
}

/** The folder with a checkout's coordinator. Throws if the checkout isn't built. */
export function appsOf(checkout: string): string {
  const apps = join(resolve(checkout), 'dist/apps');
  if (existsSync(join(apps, 'coordinator/main.cjs'))) return apps;
  throw new Error(`${checkout} is no built checkout of Synod: there, run npm ci and npx nx build coordinator`);
}
