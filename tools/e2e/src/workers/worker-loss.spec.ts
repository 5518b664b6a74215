import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { SynodClient } from '@synod/client';
import {
  FencedFiles,
  FencedJobs,
  Gate,
  isolate,
  LocalCluster,
  NamespaceNetwork,
  namespacesMissing,
  numbered,
  until,
  untilRunning,
} from '../index.js';

const SHORTEST_MS = 3_000;
const DEFAULT_MS = 10_000;

// These tests check what happens when a worker is lost, but not how fast. `npm run bench -- recovery` measures how soon
// the worker's jobs run elsewhere.

describe('cluster (3 coordinators, 2 agents) with a fenced file server', () => {
  let cluster: LocalCluster;
  let jobs: FencedJobs;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 2 });
    jobs = new FencedJobs(cluster, await FencedFiles.start({ journal: join(cluster.directory, 'journal') }));
  });

  afterAll(async () => {
    await jobs.server.stop();
    await cluster.stop();
  });

  it('the file server refuses a token below the highest that it has seen, and a write without one', async () => {
    expect(await jobs.server.write('own', '7')).toBe(204);
    expect(await jobs.server.write('own', '7')).toBe(204);
    expect(await jobs.server.write('own', '6')).toBe(412);
    expect(await jobs.server.write('own', undefined)).toBe(428);
    expect(jobs.server.overlaps(['own'])).toEqual(['own']);
  });

  it('an agent killed by SIGKILL: its jobs run elsewhere, and no old attempt writes after a new one', async () => {
    const names = numbered('f', 6);
    await jobs.start(names, {});
    const victim = 'w1';
    const moved = await jobs.at(victim, names);
    expect(moved.length).toBeGreaterThan(0);
    await cluster.process(victim).end('SIGKILL');
    await jobs.movedFrom(victim, moved);
    expect(await jobs.finish(moved)).toEqual(moved.map(() => ['lost', 'succeeded']));
    expect(jobs.server.overlaps(names)).toEqual([]);
    // The jobs on the other worker were not moved.
    const stayed = names.filter((name) => !moved.includes(name));
    expect(await jobs.at('w2', stayed)).toEqual(stayed);
    await cluster.startAgent(victim);
    await jobs.clear();
  });

  it('a job in the mode atMostOnce fails when its agent is killed, although another agent is free', async () => {
    const gate = new Gate(cluster.directory);
    const { jobId } = await cluster.client.submit({ exec: gate.task, mode: 'atMostOnce' });
    await untilRunning(cluster.client, [jobId]);
    const firstAttempt = async () => (await cluster.client.get(jobId)).attempts[0];
    const victim = (await firstAttempt())?.workerId ?? '';

    await cluster.process(victim).end('SIGKILL');
    await until('the loss', async () => (await firstAttempt())?.state === 'lost' || undefined);
    gate.open();

    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'failed', attempts: [{ state: 'lost' }] });
    await cluster.startAgent(victim);
    await cluster.workersOnline(2);
  });

  it('a follower that hangs costs no job its worker, though it hangs for longer than their leases', async () => {
    const leader = await cluster.leader();
    const gate = new Gate(cluster.directory);
    const ids = await cluster.client.submitMany(
      Array.from({ length: 8 }, () => ({ exec: gate.task, lostAfterMs: DEFAULT_MS })),
    );
    await untilRunning(cluster.client, ids);
    for (const follower of cluster.coordinatorIds().filter((id) => id !== leader)) {
      cluster.process(follower).kill('SIGSTOP');
      await setTimeout(DEFAULT_MS + 2_000);
      cluster.process(follower).kill('SIGCONT');
      await cluster.allHealthy();
    }
    gate.open();
    const ended = await Promise.all(ids.map((jobId) => cluster.client.wait(jobId)));
    expect(ended.map(({ attempts }) => attempts.map(({ state }) => state))).toEqual(ids.map(() => ['succeeded']));
  });

  it('the leader and an agent killed at once: its jobs run elsewhere, and no overlap', async () => {
    const names = numbered('g', 6);
    await jobs.start(names, {});
    const moved = await jobs.at('w1', names);
    expect(moved.length).toBeGreaterThan(0);
    const leader = await cluster.leader();
    cluster.process(leader).kill('SIGKILL');
    await cluster.process('w1').end('SIGKILL');
    await jobs.movedFrom('w1', moved);
    expect(await jobs.finish(moved)).toEqual(moved.map(() => ['lost', 'succeeded']));
    expect(jobs.server.overlaps(names)).toEqual([]);
  });
});

const noNamespaces = namespacesMissing();
if (noNamespaces !== undefined) process.stderr.write(`skipped: an agent that is cut off: ${noNamespaces}\n`);

(noNamespaces === undefined ? describe : describe.skip)(
  'cluster (3 coordinators, 2 agents, a fenced file server) on hosts of their own',
  () => {
    let network: NamespaceNetwork;
    let cluster: LocalCluster;
    let jobs: FencedJobs;

    beforeAll(async () => {
      network = await NamespaceNetwork.open(3, ['w1', 'w2', 'files']);
      cluster = await LocalCluster.start({ coordinators: 3, agents: 2, network });
      const place = { host: network.ipOf('files'), wrapper: network.onHost('files') };
      jobs = new FencedJobs(
        cluster,
        await FencedFiles.start({ journal: join(cluster.directory, 'journal'), ...place }),
      );
    });

    afterEach(() => network.healAll());

    afterAll(async () => {
      await jobs.server.stop();
      await cluster.stop();
    });

    /**
     * Cuts a host off from everything except the file server. An attempt that wrongly keeps running on that host can
     * then still write files, which the test would detect.
     */
    const cutOff = (host: string): void =>
      isolate(
        network,
        host,
        network.hosts.filter((other) => other !== 'files'),
      );

    it('an agent cut off that still reaches the files: jobs with a lostAfter of 3 s and of 10 s move, no overlap', async () => {
      const fast = numbered('fast', 4);
      const slow = numbered('slow', 4);
      await jobs.start(fast, { lostAfterMs: SHORTEST_MS });
      await jobs.start(slow, { lostAfterMs: DEFAULT_MS });
      const fastMoved = await jobs.at('w1', fast);
      const slowMoved = await jobs.at('w1', slow);
      expect(fastMoved.length).toBeGreaterThan(0);
      expect(slowMoved.length).toBeGreaterThan(0);
      cutOff('w1');
      const moved = [...fastMoved, ...slowMoved];
      await jobs.movedFrom('w1', moved);
      expect(await jobs.finish(moved)).toEqual(moved.map(() => ['lost', 'succeeded']));
      expect(jobs.server.overlaps([...fast, ...slow])).toEqual([]);
      network.healAll();
      await jobs.clear();
    });

    it('the leader and an agent cut off at once: its jobs move, and no overlap', async () => {
      const names = numbered('f', 6);
      await jobs.start(names, { lostAfterMs: SHORTEST_MS });
      const moved = await jobs.at('w1', names);
      expect(moved.length).toBeGreaterThan(0);
      const leader = await cluster.leader();
      cutOff('w1');
      isolate(network, leader, network.hosts);
      await jobs.movedFrom('w1', moved);
      expect(jobs.server.overlaps(names)).toEqual([]);
      network.healAll();
      expect(await jobs.finish(moved)).toEqual(moved.map(() => ['lost', 'succeeded']));
      await jobs.clear();
    });

    it('an agent whose coordinator is cut off from the others, but still answers it, gets its work from another', async () => {
      const [{ coordinatorId = '' } = {}] = await cluster.client.workers();
      const others = cluster.coordinatorIds().filter((id) => id !== coordinatorId);
      isolate(network, coordinatorId, others);
      const client = new SynodClient({ addresses: others.map((id) => cluster.addressOf(id)) });
      try {
        await until('no session at the coordinator that is cut off', async () =>
          (await client.workers()).some((worker) => worker.coordinatorId === coordinatorId) ? undefined : true,
        );
        const jobIds = await client.submitMany(numbered('s', 4).map(() => ({ exec: { command: 'true' } })));
        const ended = await Promise.all(jobIds.map((jobId) => client.wait(jobId)));
        expect(ended.map(({ state }) => state)).toEqual(jobIds.map(() => 'succeeded'));
      } finally {
        client.close();
      }
      network.healAll();
      await jobs.clear();
    });

    it('atLeastOnce leaves an attempt alone that is cut off: then only the token keeps its writes out', async () => {
      await jobs.start(['f'], { mode: 'atLeastOnce', lostAfterMs: SHORTEST_MS });
      const workerId = await jobs.workerOf('f');
      cutOff(workerId);
      const [firstWrite] = await jobs.movedFrom(workerId, ['f']);
      const token = firstWrite?.token ?? 0n;
      await until('a write that is refused', () => jobs.server.writes('f').find(({ accepted }) => !accepted));
      const firstNew = jobs.server.writes('f').findIndex((write) => write.token === token);
      const lateAfterNew = jobs.server
        .writes('f')
        .slice(firstNew)
        .filter((write) => write.token < token);
      expect(lateAfterNew.length).toBeGreaterThan(0);
      expect(lateAfterNew.filter(({ accepted }) => accepted)).toEqual([]);
    });
  },
);
