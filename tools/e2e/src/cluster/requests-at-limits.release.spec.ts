// A property test: whatever a cluster accepts, it reads back unchanged from every place where it is stored.
// SYNOD_TEST_SEED=2 tries other requests.
import { createHash } from 'node:crypto';
import { SynodClient, SynodClientError } from '@synod/client';
import type { JobSpec } from '@synod/client';
import { SeededRandom, TEST_SEED } from '@synod/testkit';
import { SCHEDULED_JOBS, SUBMISSIONS } from '../harness/large-specs.js';
import type { Sized } from '../harness/large-specs.js';
import { LocalCluster, until } from '../index.js';

/** Slightly more than a gRPC message holds. */
const TOO_MANY_BYTES = 9 * 2 ** 20;
const DEADLINE_MS = 120_000;
const DAY_MS = 86_400_000;
const BACKFILL_DAYS = 8;

/** Values are compared by their hashes, because a diff of megabytes would be unreadable. */
function hashOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}

describe(`requests at several limits at once (seed ${TEST_SEED})`, () => {
  const random = new SeededRandom(TEST_SEED);
  let cluster: LocalCluster;
  let client: SynodClient;
  const jobIds: string[] = [];
  let expected: Record<string, string>;

  beforeAll(async () => {
    const coordinatorArgs = ['--log-kept-slots', '100', '--log-kept-mib', '1'];
    cluster = await LocalCluster.create({ coordinators: 1, joining: 3, agents: 0, coordinatorArgs });
    await cluster.startCoordinator('c1', ['--feature-level-max', '18']);
    connect('c1');
    await untilLevel(18);
    // The second member receives every entry, so each request must also fit the messages between members.
    await cluster.joinCoordinator('c2');
  });

  afterAll(async () => {
    client.close();
    await cluster.stop();
  });

  async function expectEqualStates(members: number): Promise<void> {
    expect(new Set(await cluster.convergedHashes(members)).size).toBe(1);
  }

  function connect(id: string): void {
    (client as SynodClient | undefined)?.close();
    // On a busy machine, a request of megabytes outlasts the usual timeout of a try, and each retry adds to the load.
    client = new SynodClient(
      { addresses: [cluster.addressOf(id)], deadlineMs: DEADLINE_MS },
      { minTryMs: DEADLINE_MS },
    );
  }

  async function untilLevel(level: number): Promise<void> {
    await until(`feature level ${level}`, async () => {
      const { members } = await client.clusterStatus();
      return members.every(({ featureLevel }) => featureLevel >= level) ? true : undefined;
    });
  }

  /** Sends ever smaller requests until one is accepted. Each larger one must be refused as invalid, with a cause. */
  async function sendLargest<Value, Reply>(build: Sized<Value>, send: (value: Value) => Promise<Reply>) {
    let refusal: unknown;
    for (let bytes = TOO_MANY_BYTES; bytes > 1_000; bytes *= 0.5) {
      const value = build(bytes);
      try {
        return { value, reply: await send(value) };
      } catch (error) {
        if (!(error instanceof SynodClientError) || error.facts.code !== 'invalidArgument') throw error;
        refusal = error;
      }
    }
    throw new Error('even a small request was refused', { cause: refusal });
  }

  function itAcceptsLargeRequests(level: number): void {
    it.each(SUBMISSIONS)(
      `level ${level} accepts %s up to a limit, and refuses more as invalid`,
      async (_name, generate) => {
        const { value: specs, reply: ids } = await sendLargest(generate(random), (value) => client.submitMany(value));
        expect(ids).toHaveLength(specs.length);
        jobIds.push(...new Set([ids[0] ?? '', ids.at(-1) ?? '']));
        await expectEqualStates(2);
      },
    );

    it.each(SCHEDULED_JOBS)(
      `level ${level} edits, backfills and replaces the runs of the largest scheduled %s`,
      async (name, generate) => {
        // The audit keeps each former definition of the schedule.
        const scheduleId = `${name}-${level}`;
        const define = (job: JobSpec) =>
          client.schedules.set(scheduleId, { everyMs: DAY_MS, job, overlap: 'allowAll' }, { paused: true });
        const { value: job } = await sendLargest(generate(random), define);
        await define({ ...job, priority: 1 });

        const toMs = Date.now();
        await client.schedules.backfill(scheduleId, {
          fromMs: toMs - BACKFILL_DAYS * DAY_MS,
          toMs,
          overlap: 'bufferAll',
        });
        // One command cancels all runs of the backfill.
        await client.schedules.backfill(scheduleId, { fromMs: toMs - DAY_MS + 1, toMs, overlap: 'cancelOther' });
        const { jobId = '' } = (await client.schedules.get(scheduleId)).ledger.at(-1) ?? {};
        await client.cancel(jobId);
        expect(await client.wait(jobId)).toMatchObject({ state: 'cancelled', scheduleId });
        jobIds.push(jobId);
        await expectEqualStates(2);
      },
    );
  }

  /** Returns the hash of each job, schedule and audit record. */
  async function readBack(): Promise<Record<string, string>> {
    const hashes: Record<string, string> = {};
    for (const jobId of jobIds) hashes[jobId] = hashOf(await client.get(jobId));
    for await (const { scheduleId, spec } of client.schedules.list()) hashes[scheduleId] = hashOf(spec);
    for await (const record of client.access.audit({ subject: 'schedule' })) {
      hashes[`audit record ${record.sequence}`] = hashOf(record);
    }
    return hashes;
  }

  async function expectUnchanged(): Promise<void> {
    expect(await readBack()).toEqual(expected);
    const { members } = await client.clusterStatus();
    expect(members.flatMap(({ degraded = [] }) => degraded)).toEqual([]);
  }

  itAcceptsLargeRequests(18);

  it('everything is read back after a crash', async () => {
    expected = await readBack();
    await cluster.process('c1').end('SIGKILL');
    await cluster.startMember('c1');
    await untilLevel(19);
    await expectUnchanged();
  });

  itAcceptsLargeRequests(19);

  it('finished jobs are read back from the history', async () => {
    for (const jobId of jobIds.filter((_id, index) => index % 2 === 0)) {
      const { spec } = await client.get(jobId);
      await client.cancel(jobId);
      await client.wait(jobId);
      expect(hashOf((await client.get(jobId)).spec)).toBe(hashOf(spec));
    }
    expected = await readBack();
  });

  it('everything is read back from the checkpoint after a restart', async () => {
    await cluster.process('c1').end('SIGTERM');
    await cluster.startMember('c1');
    await expectUnchanged();
  });

  it('everything is read back by a new member, from a snapshot and a copy of the history', async () => {
    await cluster.joinCoordinator('c3');
    await cluster.allHealthy();
    await expectEqualStates(3);
    connect('c3');
    await expectUnchanged();
  });

  it('everything is read back from a backup', async () => {
    const file = cluster.dataOf('backup');
    expect(await cluster.cli(['cluster', 'backup', file])).toMatchObject({ status: 0 });
    await Promise.all(['c1', 'c2', 'c3'].map((id) => cluster.process(id).end('SIGKILL')));
    expect(await cluster.cli(['cluster', 'verify-backup', file])).toMatchObject({ status: 0 });
    await cluster.startMember('c4', ['--restore', file]);
    connect('c4');
    await expectUnchanged();
  });
});
