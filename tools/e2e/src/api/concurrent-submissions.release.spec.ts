import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { SynodClient, type JobSpec } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster, ROOT } from '../index.js';
import { expectOneJobForEachId } from './bullmq-race.spec-support.js';

const execute = promisify(execFile);

const BURST_CALLS = 10_000;
const CALLS = 1_000;
const INVALID = 400;
const ABORTED = 600;

describe('cluster (3 coordinators) and the calls of submit', () => {
  let cluster: LocalCluster;
  let client: SynodClient | undefined;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
  });

  afterEach(async () => {
    client?.close();
    for (const [id, process] of cluster.processes) if (!process.isRunning) await cluster.startCoordinator(id);
    await cluster.allHealthy();
  });

  afterAll(() => cluster.stop());

  /** Creates a client that uses the coordinator `id` until that coordinator fails. */
  function clientStartingAt(id: string): SynodClient {
    const first = cluster.addressOf(id);
    const addresses = [first, ...cluster.addresses.filter((address) => address !== first)];
    // The client shuffles its addresses with `Math.random`. Returning 0.99 keeps them in the given order.
    const random = jest.spyOn(Math, 'random').mockReturnValue(0.99);
    try {
      return new SynodClient({ addresses, deadlineMs: HANG_LIMIT_MS });
    } finally {
      random.mockRestore();
    }
  }

  it('a burst of 10,000 calls with a unique key each goes through', async () => {
    const caller = clientStartingAt('c1');
    client = caller;
    const calls = Array.from({ length: BURST_CALLS }, (_, index) =>
      caller.submit({ queue: 'burst', handler: { handler: 'nobody' }, uniqueKey: String(index) }),
    );
    const jobIds = new Set((await Promise.all(calls)).map(({ jobId }) => jobId));
    expect(jobIds.size).toBe(BURST_CALLS);
    expect(await caller.bulk.count({ queue: 'burst' })).toMatchObject({ total: BURST_CALLS });
  });

  it('a program that never closes its client gets its answers, and then exits', async () => {
    const bundle = join(cluster.directory, 'unclosed-client.cjs');
    const source = join(__dirname, 'programs/unclosed-client.ts');
    const flags = ['--bundle', '--platform=node', '--log-level=error'];
    await execute(join(ROOT, 'node_modules/.bin/esbuild'), [source, `--outfile=${bundle}`, ...flags]);
    const { stdout } = await execute(process.execPath, [bundle, ...cluster.addresses], { timeout: HANG_LIMIT_MS });
    expect(stdout).toBe('submitted');
  });

  it.each([
    { through: 'leader', answersBeforeKill: 0 },
    { through: 'leader', answersBeforeKill: 10 },
    { through: 'follower', answersBeforeKill: 10 },
  ])(
    'the leader is killed after $answersBeforeKill of 1,000 answers through the $through: each call gets its own job exactly once, and an invalid job and an abort affect no other',
    async ({ through, answersBeforeKill }) => {
      const queue = `${through}-${answersBeforeKill}`;
      const leader = await cluster.leader();
      const follower = leader === 'c1' ? 'c2' : 'c1';
      const caller = clientStartingAt(through === 'leader' ? leader : follower);
      client = caller;
      await caller.queues.list();
      const specOf = (index: number): JobSpec => ({
        queue,
        handler: { handler: 'nobody', json: index },
        labels: { index: String(index) },
        priority: index === INVALID ? 5_000_000 : 0,
      });

      const abort = new AbortController();
      let answers = 0;
      let killed: Promise<unknown> | undefined;
      const killInTime = () => {
        if (answers === answersBeforeKill) killed = cluster.process(leader).end('SIGKILL');
      };
      const calls = Array.from({ length: CALLS }, async (_, index) => {
        const { jobId } = await caller.submit(specOf(index), index === ABORTED ? { signal: abort.signal } : {});
        answers += 1;
        killInTime();
        return jobId;
      });
      abort.abort();
      killInTime();
      const outcomes = await Promise.allSettled(calls);
      await killed;

      expect(cluster.process(leader).isRunning).toBe(false);
      expect(outcomes[INVALID]).toMatchObject({
        reason: { code: 'invalidArgument', facts: { violations: [{ field: 'spec.priority' }] } },
      });
      expect(outcomes[ABORTED]).toMatchObject({ reason: { code: 'cancelled' } });

      const stored = Array.from({ length: CALLS }, (): string[] => []);
      for await (const { jobId, spec } of caller.list({ queue })) stored[Number(spec.labels?.['index'])]?.push(jobId);
      expect(stored[INVALID]).toEqual([]);
      // An abort ends the caller's wait. The job may already have been sent.
      expect(stored[ABORTED]?.length).toBeLessThanOrEqual(1);

      const isOrdinary = (_: unknown, index: number) => index !== INVALID && index !== ABORTED;
      const answered = outcomes.map((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : outcome));
      expect(answered.filter(isOrdinary)).toEqual(stored.filter(isOrdinary));
    },
  );

  it("BullMQ's add and addBulk create one job for each of 10,000 jobIds, and all complete, through killed leaders and workers", () =>
    expectOneJobForEachId(cluster, { rounds: 4, idsPerRound: 2_500, callsPerClient: 64 }));
});
