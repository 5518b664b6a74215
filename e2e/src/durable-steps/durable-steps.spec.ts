import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineHandler, resultOf, SynodWorker } from '@synod/client';
import type { Job, SynodWorkerOptions } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster, ROOT, until } from '../index.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';
import { STEP_COUNT, violationsOf, type TraceLine } from './trace.js';

const DAY_MS = 86_400_000;

describe('durable steps on a cluster of three coordinators', () => {
  let cluster: LocalCluster;
  const workers: SynodWorker[] = [];
  const processes: WorkerProcess[] = [];

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, joining: 1, agents: 0 });
  });

  afterEach(async () => {
    await Promise.all(workers.splice(0).map((worker) => worker.stop({ graceMs: 0 })));
    await Promise.all(processes.splice(0).map((worker) => worker.kill()));
  });

  afterAll(async () => {
    await cluster.stop();
  });

  async function startWorker(options: Omit<SynodWorkerOptions, 'addresses'>): Promise<SynodWorker> {
    const worker = new SynodWorker({ addresses: cluster.addresses, ...options });
    workers.push(worker);
    await worker.start();
    return worker;
  }

  const finished = (jobId: string) => cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });

  function untilWaitsFor(jobId: string, name: string): Promise<Job> {
    return until(`${jobId} to wait for ${name}`, async () => {
      const job = await cluster.client.get(jobId);
      return job.journal?.waitsFor === name ? job : undefined;
    });
  }

  it('100 parents that each call 10 children finish on one worker with a capacity of 1', async () => {
    const square = defineHandler<number, number>('square');
    const sum = defineHandler<number, number>('sum');
    const squared: number[] = [];
    const tenFrom = (first: number) => Array.from({ length: 10 }, (_, offset) => first + offset);
    await startWorker({
      capacity: 1,
      handlers: [
        square.handler(({ payload }) => {
          squared.push(payload);
          return payload ** 2;
        }),
        sum.handler(async ({ payload, callAll }) => {
          const jobs = tenFrom(payload).map((number) => square.job(number));
          const squares = await callAll('squares', jobs);
          return squares.reduce((total, value) => total + value, 0);
        }),
      ],
    });

    const firsts = Array.from({ length: 100 }, (_, parent) => 10 * parent);
    const sums = await Promise.all(firsts.map((first) => cluster.client.run(sum.job(first))));

    expect(sums).toEqual(firsts.map((first) => tenFrom(first).reduce((total, number) => total + number ** 2, 0)));
    expect(squared.toSorted((left, right) => left - right)).toEqual(firsts.flatMap(tenFrom));
  });

  it('no stored step of 1,000 jobs runs again while workers and leaders are killed and frozen', async () => {
    const bundle = join(cluster.directory, 'traced-worker.cjs');
    const traceFile = join(cluster.directory, 'trace.jsonl');
    const flags = ['--bundle', '--keep-names', '--platform=node', '--log-level=error', `--outfile=${bundle}`];
    execFileSync(join(ROOT, 'node_modules/.bin/esbuild'), [join(__dirname, 'programs/traced-worker.ts'), ...flags]);
    writeFileSync(traceFile, '');
    const readTrace = () =>
      readFileSync(traceFile, 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as TraceLine);
    const startTraced = async (workerId: string, flag = '') => {
      const worker = new WorkerProcess({
        command: `'${process.execPath}' '${bundle}' '${traceFile}' ${flag}`,
        workerId,
        addresses: cluster.addresses,
        logFile: join(cluster.directory, 'logs', `${workerId}.log`),
      });
      processes.push(worker);
      await worker.untilRegistered(cluster.client);
      return worker;
    };

    // Each fault hits a batch of its own. The holder of an at-least-once job goes on without a lease, so only the
    // refusal of its result can stop it.
    const jobIds: string[] = [];
    const withFault = async (fault: () => Promise<() => Promise<unknown> | void>) => {
      const linesBefore = readTrace().length;
      const batch = await cluster.client.submitMany(
        Array.from({ length: 250 }, (_, index) => ({
          handler: { handler: 'traced' },
          mode: index % 2 === 0 ? 'atLeastOnce' : 'oneLiveHolder',
          lostAfterMs: 3_000,
        })),
      );
      jobIds.push(...batch);
      await until('steps to be under way', () => readTrace().length > linesBefore + 200 || undefined);
      const heal = await fault();
      for (const jobId of batch) await finished(jobId);
      await heal();
    };
    const [killed, frozen] = await Promise.all([startTraced('killed', '--hang'), startTraced('frozen')]);

    await withFault(async () => {
      await until('a step to hang', () => readTrace().find((line) => line.event === 'started' && line.hangs));
      await killed.kill();
      await startTraced('spare');
      return () => undefined;
    });
    await withFault(() => {
      frozen.signal('SIGSTOP');
      return Promise.resolve(() => frozen.signal('SIGCONT'));
    });
    await withFault(async () => {
      const leader = await cluster.leader();
      await cluster.process(leader).end('SIGKILL');
      return () => cluster.startCoordinator(leader);
    });
    await withFault(async () => {
      const leader = cluster.process(await cluster.leader());
      leader.kill('SIGSTOP');
      return () => leader.kill('SIGCONT');
    });

    const jobs: Job[] = [];
    for (const jobId of jobIds) jobs.push(await finished(jobId));
    const lines = readTrace();
    const violations = jobs.flatMap((job) => {
      const stored = job.journal?.entries.map(({ value }) => Number(value)) ?? [];
      expect(stored).toHaveLength(STEP_COUNT);
      expect(resultOf(job)).toEqual(stored);
      const ownLines = lines.filter(({ jobId }) => jobId === job.jobId);
      return violationsOf(ownLines, stored);
    });
    expect(jobs).toHaveLength(1_000);
    expect(violations).toEqual([]);
    // The faults must have interrupted steps, and later attempts must have resumed from stored ones.
    expect(lines.filter(({ event }) => event === 'started').length).toBeGreaterThan(jobs.length * STEP_COUNT);
    expect(lines.some((line) => line.event === 'returned' && line.value < line.attempt)).toBe(true);
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });

  // This test replaces the cluster by a restored one, so it comes last.
  it('a sleeping job survives a deploy that adds a step, a restart of the cluster and a restore', async () => {
    const order = defineHandler('order');
    const ran: string[] = [];
    const work = (name: string) => () => {
      ran.push(name);
      return `${name} ${ran.length}`;
    };
    const before = await startWorker({
      handlers: [
        order.handler(async ({ step, sleep }) => {
          const charge = await step('charge', work('charge'));
          await sleep('cool-off', 3 * DAY_MS);
          return [charge, await step('ship', work('ship'))];
        }),
      ],
    });
    const { jobId } = await cluster.client.submit(order.job(null));
    const asleep = await untilWaitsFor(jobId, 'cool-off');
    const expectStillAsleep = async () => {
      const { state, waitReason, waitsUntilMs, journal } = await cluster.client.get(jobId);
      expect({ state, waitReason }).toEqual({ state: 'waiting', waitReason: 'sleep' });
      expect({ waitsUntilMs, journal }).toEqual({ waitsUntilMs: asleep.waitsUntilMs, journal: asleep.journal });
    };

    await before.stop();
    await startWorker({
      handlers: [
        order.handler(async ({ step, sleep }) => {
          const check = await step('check', work('check'));
          const charge = await step('charge', work('charge'));
          await sleep('cool-off', 3 * DAY_MS);
          return [check, charge, await step('ship', work('ship'))];
        }),
      ],
    });

    const killAll = () => Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));
    await killAll();
    await Promise.all(cluster.coordinatorIds().map((id) => cluster.startCoordinator(id)));
    await cluster.allHealthy();
    await expectStillAsleep();

    const file = cluster.dataOf('backup');
    const key = 'a passphrase';
    const backup = await cluster.cli(['cluster', 'backup', file], { env: { SYNOD_BACKUP_KEY: key } });
    expect(backup).toMatchObject({ status: 0 });
    await killAll();
    await cluster.startMember('c4', ['--restore', file, '--backup-key', key]);
    expect(await cluster.cli(['cluster', 'release'])).toMatchObject({ status: 0 });
    await expectStillAsleep();

    expect(await cluster.cli(['job', 'change', jobId, '--delay', '100ms'])).toMatchObject({ status: 0 });
    expect(resultOf(await finished(jobId))).toEqual(['check 2', 'charge 1', 'ship 3']);
    expect(ran).toEqual(['charge', 'check', 'ship']);
  });
});
