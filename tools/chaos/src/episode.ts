import { setTimeout as pause } from 'node:timers/promises';
import { LocalCluster, NamespaceNetwork, ProxyNetwork, SmallDisk } from '@synod/e2e';
import type { FaultyNetwork } from '@synod/e2e';
import { SeededRandom } from '@synod/testkit';
import { SMALL_DISK_MIB } from './faults.js';
import type { FaultKind, Scene } from './faults.js';
import { finalChecks } from './final-checks.js';
import type { CheckResult } from './final-checks.js';
import { Workload } from './workload.js';

export interface EpisodePlan {
  readonly seed: number;
  readonly network: 'namespaces' | 'proxies';
  readonly smallDisk: boolean;
  /** The faults to inject, in order. A fault may start before the previous one has ended. */
  readonly faults: readonly FaultKind[];
}

export interface FaultRecord {
  readonly name: string;
  readonly atMs: number;
  /**
   * How long the fault made the cluster unavailable. Measured from the fault's start until the cluster first
   * acknowledged a job that was submitted after that start. Undefined if no such job was acknowledged.
   */
  readonly unavailableMs: number | undefined;
  /** The time from the fault's end until every member was healthy again. */
  readonly healthyAgainMs: number | undefined;
}

export interface EpisodeReport extends CheckResult {
  readonly faults: readonly FaultRecord[];
  readonly reads: number;
  readonly readsUnanswered: number;
  readonly callsUnanswered: number;
  /** The cluster's data directory. It is kept for debugging if the test run failed. */
  readonly directory: string;
}

const COORDINATORS = 3;
const AGENTS = 2;
/** The shortest and longest pause between two faults. The pause lets the cluster process some jobs. */
const REST_MS = [300, 1_500] as const;
/** The probability that the next fault starts while the current one is still active. */
const OVERLAP_CHANCE = 0.2;

/** Starts a cluster, injects a sequence of faults under load, and checks the outcome. */
export async function runEpisode(plan: EpisodePlan, log: (text: string) => void): Promise<EpisodeReport> {
  const random = new SeededRandom(plan.seed);
  const scene = await build(plan, random);
  const { cluster } = scene;
  const workload = new Workload(cluster, random.fork());
  const injected: InjectedFault[] = [];
  let result: CheckResult = { acknowledged: 0, lost: 0, violations: ['the episode did not come to its end'] };
  try {
    await workload.start();
    await inflict(plan.faults, scene, injected, log);
    await workload.stop();
    result = await finalChecks(cluster, workload);
  } catch (error) {
    result = { ...result, violations: [describe(error), ...workload.violations] };
  } finally {
    await tearDown(scene, workload, result.violations.length > 0 || result.lost > 0);
  }
  const reads = [...workload.reads.answered.values()].reduce((sum, count) => sum + count, 0);
  return {
    ...result,
    faults: injected.map((fault) => ({ ...fault, unavailableMs: windowAfter(fault.atMs, workload) })),
    reads,
    readsUnanswered: workload.reads.unanswered,
    callsUnanswered: workload.unanswered + workload.probes.failures.length,
    directory: cluster.directory,
  };
}

interface InjectedFault {
  readonly name: string;
  readonly atMs: number;
  healthyAgainMs: number | undefined;
}

async function build(plan: EpisodePlan, random: SeededRandom): Promise<Scene> {
  const agentIds = Array.from({ length: AGENTS }, (_value, index) => `w${String(index + 1)}`);
  const started: { cluster?: LocalCluster } = {};
  const chances = random.fork();
  const proxies =
    plan.network === 'proxies'
      ? await ProxyNetwork.open({
          coordinators: COORDINATORS,
          agentIds,
          pids: () => started.cluster?.pids() ?? new Map<string, number>(),
          random: () => chances.fraction(),
        })
      : undefined;
  const network: FaultyNetwork = proxies ?? (await NamespaceNetwork.open(COORDINATORS, agentIds));
  const disks = new Map<string, SmallDisk>();
  const onSmallDisk = plan.smallDisk ? random.pick(network.coordinatorIds) : undefined;
  const cluster = await LocalCluster.create({
    coordinators: COORDINATORS,
    agents: AGENTS,
    network,
    coordinatorWrapper: (id, directory) => {
      // One coordinator gets a small disk, which a fault can fill up. Mount that disk only at the coordinator's first
      // start.
      if (id === onSmallDisk && !disks.has(id)) disks.set(id, SmallDisk.mount(`${directory}/${id}`, SMALL_DISK_MIB));
      return [];
    },
  });
  started.cluster = cluster;
  const scene = { cluster, network, proxies, disks, random };
  try {
    await cluster.startAll();
  } catch (error) {
    await tearDown(scene, undefined, true);
    throw error;
  }
  return scene;
}

async function inflict(
  kinds: readonly FaultKind[],
  scene: Scene,
  injected: InjectedFault[],
  log: (text: string) => void,
): Promise<void> {
  const { random } = scene;
  const lasting: { fault: InjectedFault; end: () => Promise<void> }[] = [];
  for (const [index, kind] of kinds.entries()) {
    const fault: InjectedFault = { name: kind.name, atMs: performance.now(), healthyAgainMs: undefined };
    const end = await kind.inject(scene);
    injected.push(fault);
    lasting.push({ fault, end });
    log(`${kind.name}${lasting.length > 1 ? ' (while another lasts)' : ''}`);
    await pause(random.between(...kind.lastsMs));
    const next = kinds[index + 1];
    const mayOverlap = next !== undefined && ![kind, next].some(({ alone }) => alone === true);
    if (lasting.length === 1 && mayOverlap && random.chance(OVERLAP_CHANCE)) continue;
    for (const one of lasting) await one.end();
    const endedAtMs = performance.now();
    await scene.cluster.allHealthy();
    for (const one of lasting) one.fault.healthyAgainMs = performance.now() - endedAtMs;
    lasting.length = 0;
    await pause(random.between(...REST_MS));
  }
}

/**
 * Measures an outage: returns the time from `atMs` until the cluster first acknowledged a test job submitted after
 * `atMs`.
 */
function windowAfter(atMs: number, { probes }: Workload): number | undefined {
  const answers = probes.acknowledged.filter(({ sentAtMs }) => sentAtMs >= atMs).map(({ ackedAtMs }) => ackedAtMs);
  return answers.length === 0 ? undefined : Math.min(...answers) - atMs;
}

async function tearDown(
  { cluster, network, disks }: Scene,
  workload: Workload | undefined,
  keep: boolean,
): Promise<void> {
  network?.healAll();
  for (const process of cluster.processes.values()) process.kill('SIGCONT');
  if (keep) cluster.keepDirectory();
  // Wait at most 5 s for the load generator and its worker to stop. With a broken cluster they may hang forever.
  await Promise.race([Promise.all([workload?.stop(), workload?.stopWorker()]), pause(5_000)]);
  for (const process of cluster.processes.values()) if (process.isRunning) await process.end('SIGKILL');
  for (const disk of disks.values()) disk.unmount();
  await cluster.stop();
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? `${error.message}: ${error.cause.message}` : error.message;
}
