import { SynodClient } from '@synod/client';
import type { Job, JobSpec } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../harness/cluster.js';
import { Gate } from '../harness/gate.js';
import { untilRunning } from '../harness/jobs.js';
import { SteppedWorker } from '../harness/stepped-worker.js';
import { until } from '../harness/until.js';

/** A multiple of 4, so that the slots can be divided 3 to 1. */
const CAPACITY = 8;
/** No lease may lapse on a busy machine, because a lost attempt would free a slot that the test doesn't count. */
const lostAfterMs = HANG_LIMIT_MS;

let cluster: LocalCluster;
let client: SynodClient;

async function startCluster(agents: number): Promise<void> {
  cluster = await LocalCluster.start({ coordinators: 3, agents, capacity: CAPACITY });
  client = new SynodClient({ addresses: cluster.addresses, deadlineMs: HANG_LIMIT_MS });
}

async function stopCluster(): Promise<void> {
  client.close();
  await cluster.stop();
}

function submitCopies(count: number, spec: JobSpec): Promise<readonly string[]> {
  return client.submitMany(Array.from({ length: count }, () => spec));
}

describe('a full worker, and 100,000 waiting jobs of one key in a queue of weight 3', () => {
  const job = { handler: { handler: 'step' }, lostAfterMs };
  let worker: SteppedWorker;

  beforeAll(async () => {
    await startCluster(0);
    worker = new SteppedWorker(cluster.addresses, 'step', CAPACITY);
    await client.queues.set('heavy', { weight: 3, fair: true });
    const backlog = { queue: 'heavy', limitKey: 'large', waitForWorker: true, ...job };
    for (let batch = 0; batch < 10; batch += 1) await submitCopies(10_000, backlog);
    await submitCopies(2 * CAPACITY, backlog);
    await worker.start();
  });

  afterAll(async () => {
    await worker.stop();
    await stopCluster();
  });

  async function expectBacklog(): Promise<void> {
    expect((await client.queues.get('heavy')).ready).toBeGreaterThanOrEqual(100_000);
  }

  it('the job of another queue takes the next free slot', async () => {
    const { jobId } = await client.submit({ queue: 'other', ...job });
    expect(await worker.freeSlots(1)).toEqual([jobId]);
    await expectBacklog();
  });

  it('the job of another key takes one of the next two free slots', async () => {
    const { jobId } = await client.submit({ queue: 'heavy', limitKey: 'small', ...job });
    expect(await worker.freeSlots(2)).toContain(jobId);
    await expectBacklog();
  });

  it('a queue of weight 1 starts one job for every three, within 5 %', async () => {
    await client.queues.set('light', { weight: 1 });
    const light = new Set(await submitCopies(400, { queue: 'light', ...job }));
    const started = await worker.freeSlots(400);
    const lightStarts = started.filter((jobId) => light.has(jobId)).length;
    const ratio = (started.length - lightStarts) / lightStarts;
    expect(ratio).toBeGreaterThanOrEqual(3 * 0.95);
    expect(ratio).toBeLessThanOrEqual(3 * 1.05);
  });

  it('a new limit per key is applied to all of them, and the queue then goes on', async () => {
    await client.queues.pause('light');
    await client.queues.set('heavy', { maxRunningPerKey: 1 });
    const { jobId } = await client.submit({ queue: 'heavy', limitKey: 'late', ...job });
    expect(await worker.freeSlots(1)).toEqual([jobId]);
    const { ready, waitingForKey } = await client.queues.get('heavy');
    expect(ready).toBeGreaterThan(99_000);
    expect(waitingForKey).toBe(ready);
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });
});

describe('across 50 changes of leader, every tenth by SIGKILL', () => {
  const CHANGES = 50;
  const KEYS = ['a', 'b'];
  /** A burst takes 5 s to come back, so a leader that forgot what a key has used would exceed the rate. */
  const RATE = { tokens: 2, perMs: 1_000, burst: 10 };
  const rounds: UniqueRound[] = [];

  /** What became of the submissions of one unique key around one change of leader. */
  interface UniqueRound {
    readonly answers: readonly { readonly jobId: string; readonly duplicate?: boolean | undefined }[];
    /** The states of the key's unfinished jobs under the new leader, newest first. */
    readonly states: readonly string[];
  }

  beforeAll(async () => {
    await startCluster(1);
    await client.queues.set('rated', { ratePerKey: RATE });
    for (const limitKey of KEYS) {
      await submitCopies(1_000, { queue: 'rated', limitKey, exec: { command: 'true' }, lostAfterMs });
    }

    // One unique job runs through each change, while duplicates of the next one come before, during and after it.
    let running = new Gate(cluster.directory);
    await untilRunning(client, [(await submitUnique(running, 'keep')).jobId]);
    for (let change = 1; change <= CHANGES; change += 1) {
      const next = new Gate(cluster.directory);
      const submit = () => submitUnique(next, change % 2 === 0 ? 'keep' : 'replace');
      const before = await Promise.all([submit(), submit()]);
      const during = await repeatDuring(change % 10 === 0 ? killLeader : transferLeadership, submit);
      const after = await submit();
      const states = (await jobsOf('unique')).map(({ state }) => state).filter((state) => state !== 'succeeded');
      rounds.push({ answers: [...before, ...during, after], states });
      running.open();
      running = next;
      await untilRunning(client, [after.jobId]);
    }
    running.open();
    await client.queues.pause('rated');
  });

  afterAll(stopCluster);

  it.each(KEYS)('key %s never exceeds its rate', async (key) => {
    const times = (await jobsOf('rated'))
      .filter(({ spec }) => spec.limitKey === key)
      .flatMap(({ attempts }) => attempts.map(({ assignedAtMs }) => assignedAtMs))
      .sort((left, right) => left - right);
    const excesses = times.flatMap((fromMs, first) =>
      times.slice(first).flatMap((toMs, index) => {
        const allowed = RATE.burst + ((toMs - fromMs) * RATE.tokens) / RATE.perMs;
        return index + 1 > allowed ? [`${index + 1} starts in ${toMs - fromMs} ms`] : [];
      }),
    );
    expect(excesses).toEqual([]);
    expect(times.length).toBeGreaterThan(RATE.burst);
  });

  it('a unique key has one started job and one that never started, which takes all duplicates', async () => {
    expect(rounds).toHaveLength(CHANGES);
    for (const { answers, states } of rounds) {
      expect(states).toEqual(['waiting', 'running']);
      expect(new Set(answers.map(({ jobId }) => jobId)).size).toBe(1);
      expect(answers.filter(({ duplicate }) => !duplicate)).toHaveLength(1);
    }
    expect(await jobsOf('unique')).toHaveLength(CHANGES + 1);
  });
});

function submitUnique(gate: Gate, onDuplicate: 'keep' | 'replace') {
  return client.submit({ queue: 'unique', uniqueKey: 'report', onDuplicate, exec: gate.task, lostAfterMs });
}

async function jobsOf(queue: string): Promise<Job[]> {
  const jobs: Job[] = [];
  for await (const job of client.list({ queue })) jobs.push(job);
  return jobs;
}

/** Calls `repeated` again and again until `action` has finished, and returns its results. */
async function repeatDuring<T>(action: () => Promise<void>, repeated: () => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  let isDone = false;
  const repeat = async (): Promise<void> => {
    while (!isDone) results.push(await repeated());
  };
  await Promise.all([repeat(), action().finally(() => (isDone = true))]);
  return results;
}

async function transferLeadership(): Promise<void> {
  const leader = await cluster.leader();
  const ids = cluster.coordinatorIds();
  const successor = ids[(ids.indexOf(leader) + 1) % ids.length];
  await until(`a successor of ${leader}`, async () => {
    await client.transferLeadership(successor);
    return (await cluster.leader()) !== leader || undefined;
  });
}

async function killLeader(): Promise<void> {
  const leader = await cluster.leader();
  const others = cluster.coordinatorIds().filter((id) => id !== leader);
  await cluster.process(leader).end('SIGKILL');
  await until(`a successor of ${leader}`, async () => (await cluster.leader(others)) !== leader || undefined);
  await cluster.startCoordinator(leader);
  await cluster.allHealthy();
}
