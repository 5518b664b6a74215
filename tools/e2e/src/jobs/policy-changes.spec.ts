import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PlacementPolicy } from '@synod/client';
import { LocalCluster, SteadyLoad, until } from '../index.js';

/**
 * The time between two submissions by one test client. It is short, so that jobs keep arriving and running while the
 * test changes the cluster's workers and placement policies.
 */
const INTERVAL_MS = 50;
const JOBS_BETWEEN_CHANGES = 40;
/** A client stops submitting while it has this many unanswered submissions, to avoid overloading a busy machine. */
const MAX_UNANSWERED = 8;
const POLICIES: Record<PlacementPolicy, true> = {
  random: true,
  roundRobin: true,
  weightedRoundRobin: true,
  leastLoaded: true,
  powerOfChoices: true,
  consistentHash: true,
  boundedHash: true,
  binPack: true,
  spread: true,
};

/** A file to which each attempt appends a line when it starts. */
class Journal {
  constructor(readonly path: string) {
    writeFileSync(path, '');
  }

  get startedAttempts(): { readonly jobId: string; readonly workerId: string }[] {
    const lines = readFileSync(this.path, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => {
      const [jobId = '', workerId = ''] = line.split(' ');
      return { jobId, workerId };
    });
  }

  /** Resolves when `count` more jobs have started. */
  async grows(count: number): Promise<void> {
    const wanted = this.startedAttempts.length + count;
    await until(`${String(count)} more jobs`, () => this.startedAttempts.length >= wanted || undefined);
  }

  /** Resolves when this worker has started another job. */
  async begins(workerId: string): Promise<void> {
    const before = this.startedAttempts.length;
    await until(`a new job at ${workerId}`, () =>
      this.startedAttempts.slice(before).some((line) => line.workerId === workerId) ? true : undefined,
    );
  }
}

describe('cluster (1 coordinator, 3 agents) under load', () => {
  let cluster: LocalCluster;
  let journal: Journal;
  let loads: readonly SteadyLoad[] = [];

  const startAgent = (id: string) => cluster.startAgent(id, ['--on-stop', 'drain']);

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
    journal = new Journal(join(cluster.directory, 'begun'));
    await Promise.all(['w1', 'w2', 'w3'].map(startAgent));
    await cluster.workersOnline(3);
  });

  afterAll(async () => {
    for (const load of loads) load.abort();
    await cluster.stop();
  });

  async function changePolicies(): Promise<void> {
    for (const placement of Object.keys(POLICIES) as PlacementPolicy[]) {
      await cluster.client.queues.set('open', { placement });
      await journal.grows(JOBS_BETWEEN_CHANGES);
    }
  }

  /** Adds a worker, drains and reactivates a second, and removes a third. */
  async function changeWorkers(): Promise<void> {
    await startAgent('w4');
    await journal.begins('w4');
    await cluster.client.setWorkerScheduling('w1', { scheduling: 'draining' });
    await journal.grows(JOBS_BETWEEN_CHANGES);
    await cluster.client.setWorkerScheduling('w1', { scheduling: 'active' });
    await journal.begins('w1');
    await cluster.process('w2').end('SIGTERM');
    await journal.grows(JOBS_BETWEEN_CHANGES);
  }

  it('each policy in turn, while workers join, drain and leave: every job runs exactly once', async () => {
    const exec = {
      command: 'sh',
      args: ['-c', 'echo "$SYNOD_JOB_ID $SYNOD_WORKER_ID" >> "$0"; sleep 0.1', journal.path],
    };
    // Half of the jobs have a placement key, so they are placed by consistent hashing instead of by their queue's
    // policy. This tests keys that move to another worker as workers join and leave.
    const specs = [
      { queue: 'open', exec },
      { queue: 'keyed', placementKey: 'customer', exec },
    ];
    loads = specs.map((spec) => {
      return new SteadyLoad({
        addresses: cluster.addresses,
        clients: 2,
        intervalMs: INTERVAL_MS,
        maxUnanswered: MAX_UNANSWERED,
        spec,
      });
    });
    for (const load of loads) load.start();
    await Promise.all([changePolicies(), changeWorkers()]);
    await Promise.all(loads.map((load) => load.stop()));

    expect(loads.flatMap((load) => load.failures)).toEqual([]);
    const jobIds = loads.flatMap((load) => load.jobIds);
    const jobs = await Promise.all(jobIds.map((jobId) => cluster.client.wait(jobId)));
    expect(jobs.filter(({ state }) => state !== 'succeeded')).toEqual([]);
    // Count only attempts that started. A worker that shuts down hands back the assignments that it hasn't started, and
    // those leave extra attempts in the job's record.
    const started = jobs.map(({ attempts }) => attempts.filter(({ startedAtMs }) => startedAtMs !== undefined).length);
    expect(new Set(started)).toEqual(new Set([1]));
    expect(journal.startedAttempts.map(({ jobId }) => jobId).sort()).toEqual([...jobIds].sort());
    expect(jobIds.length).toBeGreaterThan(100);
  });
});
