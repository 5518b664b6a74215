import { Resolver } from 'node:dns/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { JobSpec } from '@synod/client';
import { findConsul } from '@synod/conformance';
import { AppProcess, freePorts, Gate, LocalCluster, until, untilRunning } from '../index.js';
import { ConsulCluster } from '../harness/consul-cluster.js';
import type { ConsulNode } from '../harness/consul-cluster.js';
import { LoadUnderTest, NO_VIOLATIONS } from '../harness/load-under-test.js';
import { outageMs } from '../harness/outage.js';

const OUTAGE_MS = outageMs(8);
/** The number of jobs that must run in each phase of a Consul outage, to show that the cluster still works. */
const JOBS_PER_PHASE = 150;

const consul = findConsul();
const describeWithConsul = 'path' in consul ? describe : describe.skip;

describeWithConsul('cluster (3 coordinators, 2 agents) with a Consul of three servers and two client agents', () => {
  let consuls: ConsulCluster;
  let cluster: LocalCluster;
  const registries: AppProcess[] = [];

  beforeAll(async () => {
    cluster = await LocalCluster.create({ coordinators: 3, agents: 2, agentArgs: [] });
    consuls = await ConsulCluster.start('path' in consul ? consul.path : '', cluster.directory, 2);
    // Simulate two hosts, each with its own Consul agent. Coordinators c1 and c2 and worker w1 use the first.
    // Coordinator c3 and worker w2 use the second.
    const hostOf = new Map(['c1', 'c2', 'w1', 'c3', 'w2'].map((id, index) => [id, consuls.clients[index < 3 ? 0 : 1]]));
    const args = (id: string): string[] => ['--consul', hostOf.get(id)?.url ?? ''];
    const store = ['--node-store', 'consul'];
    await Promise.all(cluster.coordinatorIds().map((id) => cluster.startCoordinator(id, [...store, ...args(id)])));
    await cluster.leader();
    // The agents are given no coordinator addresses, so they have to discover the coordinators through Consul.
    await Promise.all(cluster.agentIds().map((id) => cluster.startAgent(id, args(id))));
    await cluster.workersOnline(2);
    await allPassing();
  });

  afterAll(async () => {
    LoadUnderTest.abortAll();
    for (const node of consuls.nodes) node.thaw();
    await Promise.all(registries.map((registry) => registry.end('SIGTERM')));
    await cluster.stop();
    await consuls.stop();
  });

  it('synod-coordinator.service.consul resolves to the coordinators on every agent, address and port', async () => {
    const wanted = cluster.addresses.map((address) => Number(address.split(':')[1])).sort((a, b) => a - b);
    for (const host of consuls.clients) {
      const resolver = new Resolver();
      resolver.setServers([`127.0.0.1:${String(host.dnsPort)}`]);
      const services = await resolver.resolveSrv('synod-coordinator.service.consul');
      expect(services.map(({ port }) => port).sort((a, b) => a - b)).toEqual(wanted);
      expect(await resolver.resolve4('synod-coordinator.service.consul')).toContain('127.0.0.1');
    }
  });

  it(`its leader and a client agent killed, then all of Consul down for ${String(OUTAGE_MS / 1_000)} s, under load: jobs go on, nothing reassigned, all registered again`, async () => {
    const load = await LoadUnderTest.start(cluster);
    await load.servesAgain();
    const long = await startLongJobs(cluster, [{}, {}, {}, {}]);
    const leader = await consuls.leader();
    await Promise.all([leader.kill(), consuls.clients[1]?.kill()]);
    await Promise.all([load.runsMore(JOBS_PER_PHASE), consuls.newLeader(leader)]);
    await consuls.stop();
    await Promise.all([load.runsMore(JOBS_PER_PHASE), pause(OUTAGE_MS)]);
    // Check that jobs still run at the end of the outage, when any cached Consul data would have expired.
    await load.runsMore(10);
    for (const node of consuls.nodes) node.start();
    await consuls.ready();
    await allPassing();
    expect(await load.finish()).toMatchObject({ ...NO_VIOLATIONS, reassigned: [] });
    await expectOneAttemptEach(cluster, long);
  });

  it('all of Consul stopped and wiped: everything is registered again in the new one by itself, nothing is reassigned', async () => {
    const running = await startLongJobs(cluster, [{}, {}]);
    await consuls.stop();
    for (const node of consuls.nodes) node.wipe();
    for (const node of consuls.nodes) node.start();
    await consuls.ready();
    await allPassing();
    await expectOneAttemptEach(cluster, running);
  });

  it('both registries of an agent stopped, and a Consul agent that answers nobody, until their checks lapse; then checks that flap: nothing is reassigned, all is registered again', async () => {
    const addresses = (await freePorts(2)).map((port) => `127.0.0.1:${String(port)}`);
    const startRegistry = async (index: number): Promise<void> => {
      const id = `r${String(index + 1)}`;
      const where = ['--id', id, '--listen', addresses[index] ?? '', '--node-store', 'consul'];
      const args = [...where, '--consul', consuls.clients[index]?.url ?? ''];
      const registry = new AppProcess('registry', id, args, join(cluster.directory, 'logs', `${id}.log`));
      registries[index] = registry;
      await registry.ready();
    };
    await Promise.all([startRegistry(0), startRegistry(1)]);
    // This agent is given only the addresses of two registry servers, and must discover the coordinators through them.
    const third = await cluster.startAgent('w3', ['--registry', addresses.join(','), '--labels', 'third=yes']);
    const onThird = { workerLabels: { third: 'yes' } };
    await cluster.workersOnline(3);
    await passing('synod-worker', 3);
    const running = await startLongJobs(cluster, [{}, {}, onThird]);
    for (const registry of registries) {
      await registry.end('SIGKILL');
      const { jobId } = await cluster.client.submit({ ...onThird, exec: { command: 'true' } });
      expect((await cluster.client.wait(jobId)).state).toBe('succeeded');
    }
    const [frozen, other] = consuls.clients as [ConsulNode, ConsulNode];
    frozen.freeze();
    // The first host's Consul agent is frozen. That leaves one healthy worker (w2) and one healthy coordinator (c3),
    // both on the other host.
    await passing('synod-worker', 1, [other]);
    await passing('synod-coordinator', 1, [other]);
    expect((await cluster.client.workers()).map(({ workerId, state }) => [workerId, state])).toEqual(
      expect.arrayContaining([...cluster.agentIds(), 'w3'].map((workerId) => [workerId, 'online'])),
    );
    frozen.thaw();
    await startRegistry(1);
    await passing('synod-worker', 3);
    await passing('synod-coordinator', 3);
    for (let round = 0; round < 10; round++) {
      for (const node of consuls.clients) await flap(node);
      await pause(100);
    }
    await passing('synod-worker', 3);
    await passing('synod-coordinator', 3);
    await expectOneAttemptEach(cluster, running);
    expect((await third.end('SIGTERM')).code).toBe(0);
  });

  async function allPassing(): Promise<void> {
    await passing('synod-coordinator', 3);
    await passing('synod-worker', 2);
  }

  /** Waits until each Consul agent in `seenBy` reports `count` instances of the service with passing checks. */
  async function passing(service: string, count: number, seenBy = consuls.clients): Promise<void> {
    await until(`${String(count)} passing ${service}`, async () => {
      const seen = await Promise.all(
        seenBy.map(async (node) => (await node.get<unknown[]>(`health/service/${service}?passing`)).length),
      );
      return seen.every((length) => length === count) ? true : undefined;
    });
  }
});

interface LongJobs {
  readonly jobIds: readonly string[];
  readonly gate: Gate;
}

/** Starts a job for each spec. The jobs keep running until the test releases them through the returned `gate`. */
async function startLongJobs(
  cluster: LocalCluster,
  specs: readonly Pick<JobSpec, 'workerLabels'>[],
): Promise<LongJobs> {
  const gate = new Gate(cluster.directory);
  const jobIds = await cluster.client.submitMany(specs.map((spec) => ({ ...spec, exec: gate.task })));
  await untilRunning(cluster.client, jobIds);
  return { jobIds, gate };
}

/** Lets the jobs end, and checks that none of them was started again. */
async function expectOneAttemptEach(cluster: LocalCluster, { jobIds, gate }: LongJobs): Promise<void> {
  gate.open();
  const jobs = await Promise.all(jobIds.map((jobId) => cluster.client.wait(jobId)));
  expect(jobs.map(({ attempts }) => attempts.map(({ state }) => state))).toEqual(jobIds.map(() => ['succeeded']));
}

/**
 * Marks all checks of Synod's services on this Consul agent as failing. Synod's processes then set them to passing
 * again.
 */
async function flap(node: ConsulNode): Promise<void> {
  const checks =
    await node.get<Record<string, { readonly CheckID: string; readonly ServiceName: string }>>('agent/checks');
  for (const { CheckID, ServiceName } of Object.values(checks)) {
    if (ServiceName.startsWith('synod-')) {
      await fetch(`${node.url}/v1/agent/check/fail/${encodeURIComponent(CheckID)}`, { method: 'PUT' });
    }
  }
}
