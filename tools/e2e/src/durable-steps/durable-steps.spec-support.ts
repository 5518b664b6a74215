import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineHandler, resultOf, StepFailed, SynodWorker } from '@synod/client';
import type { Job, SynodWorkerOptions } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { readJsonLines } from '../harness/json-lines.js';
import { LocalCluster, until } from '../index.js';
import { nodeCommand } from '../worker-conformance/commands.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';
import { booking, bookingHandler } from './booking.js';
import { STEP_COUNT, violationsOf, type TraceLine } from './trace.js';

const DAY_MS = 86_400_000;

interface Sizes {
  /** How many jobs call ten children each. */
  readonly parents: number;
  /** How many rounds the loop with restarts runs. */
  readonly rounds: number;
  /** How many jobs are submitted for each of the four faults. */
  readonly jobsPerFault: number;
}

/** Declares the tests of durable steps, which share a cluster of three coordinators. */
export function durableStepTests({ parents, rounds, jobsPerFault }: Sizes): void {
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

  async function startProcess(workerId: string, command: string): Promise<WorkerProcess> {
    const logFile = join(cluster.directory, 'logs', `${workerId}.log`);
    const worker = new WorkerProcess({ command, workerId, addresses: cluster.addresses, logFile });
    processes.push(worker);
    await worker.untilRegistered(cluster.client);
    return worker;
  }

  const finished = (jobId: string) => cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });

  function untilWaitsFor(jobId: string, name: string): Promise<Job> {
    return until(`${jobId} to wait for ${name}`, async () => {
      const job = await cluster.client.get(jobId);
      return job.journal?.waitsFor === name ? job : undefined;
    });
  }

  it('parents that each call 10 children finish on one worker with a capacity of 1', async () => {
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

    const firsts = Array.from({ length: parents }, (_, parent) => 10 * parent);
    const sums = await Promise.all(firsts.map((first) => cluster.client.run(sum.job(first))));

    expect(sums).toEqual(firsts.map((first) => tenFrom(first).reduce((total, number) => total + number ** 2, 0)));
    expect(squared.toSorted((left, right) => left - right)).toEqual(firsts.flatMap(tenFrom));
  });

  it('a step frees its worker during a long back-off, goes on elsewhere, and throws the same error in a replay', async () => {
    const payment = defineHandler('payment');
    const keys: string[] = [];
    const failures: object[] = [];
    const charge = ({ key }: { key: string }) => {
      keys.push(key);
      throw Object.assign(new RangeError(`declined in try ${keys.length}`), { status: 402 });
    };
    const handler = payment.handler(async ({ step, waitForSignal }) => {
      try {
        await step('charge', charge, { retry: { maxAttempts: 2, initialMs: DAY_MS, maxMs: DAY_MS } });
      } catch (error) {
        if (!(error instanceof StepFailed)) throw error;
        const { errorName, message, data, tries } = error;
        failures.push({ errorName, message, data, tries });
      }
      await waitForSignal('close');
    });
    const first = await startWorker({ handlers: [handler] });
    const { jobId } = await cluster.client.submit(payment.job(null));
    expect(await untilWaitsFor(jobId, 'charge')).toMatchObject({ state: 'waiting', waitReason: 'stepBackOff' });

    await first.stop();
    await startWorker({ handlers: [handler] });
    await cluster.client.retry(jobId);
    await untilWaitsFor(jobId, 'close');
    await cluster.client.signal(`${jobId}.close`);

    expect((await finished(jobId)).state).toBe('succeeded');
    expect(keys).toEqual([keys[0], keys[0]]);
    const failure = { errorName: 'RangeError', message: 'declined in try 2', data: { status: 402 }, tries: 2 };
    expect(failures).toEqual([failure, failure]);
  });

  it(`a loop of a step and a sleep restarts for ${rounds} rounds, and keeps its unread message`, async () => {
    const loop = defineHandler<number>('loop');
    const keys = new Set<string>();
    const handler = loop.handler(async ({ payload: round, step, sleep, receive, restart }) => {
      await step('bill', ({ key }) => keys.add(key).size);
      await sleep('pause', 0);
      return round < rounds ? restart(round + 1) : receive('note');
    });
    const { jobId } = await cluster.client.send(loop.job(1, { uniqueKey: 'loop' }), 'note', 'kept');
    await startWorker({ handlers: [handler] });

    // On a busy machine, all rounds together take longer than one wait may.
    for (let round = 50; round < rounds; round += 50) {
      await until(`round ${round}`, () => keys.size >= round || undefined);
    }
    const job = await finished(jobId);
    expect(resultOf(job)).toEqual([{ topic: 'note', data: 'kept' }]);
    expect(job.journal?.restarts).toBe(rounds - 1);
    expect(job.journal?.entries.map(({ name }) => name)).toEqual(['bill', 'pause', 'note']);
    expect(keys.size).toBe(rounds);
  });

  it('another worker finishes the clean-up of a killed worker, and repeats only the interrupted step', async () => {
    const crashing = await startProcess('crashing', nodeCommand(join(__dirname, 'programs/crashing-worker.ts')));
    const { jobId } = await cluster.client.submit(booking.job(null));
    await untilWaitsFor(jobId, 'trip');
    await cluster.client.cancel(jobId);
    expect(await crashing.untilExited()).toBe('SIGKILL');
    expect((await cluster.client.get(jobId)).cleanUp?.state).toBe('running');

    const ran = new Set<string>();
    await startWorker({ handlers: [bookingHandler((name, key) => ran.add(`${name} ${key}`).size)] });
    expect(await finished(jobId)).toMatchObject({ state: 'cancelled', cleanUp: { state: 'finished' } });
    expect([...ran]).toEqual(crashing.output.match(/^refund \w+$/gm));
  });

  it('a clean-up that no worker takes waits for one, unless the cancellation is forced', async () => {
    const { client } = cluster;
    const worker = await startWorker({ handlers: [bookingHandler(() => null)] });
    const { jobId: hurried } = await client.submit(booking.job(null, { cleanUpTimeoutMs: 100 }));
    const { jobId: forced } = await client.submit(booking.job(null));
    for (const jobId of [hurried, forced]) await untilWaitsFor(jobId, 'trip');
    await worker.stop();

    for (const jobId of [hurried, forced]) await client.cancel(jobId);
    expect(await cluster.cli(['job', 'cancel', forced, '--force'])).toMatchObject({ status: 0 });
    expect(await finished(forced)).toMatchObject({ state: 'cancelled', cleanUp: { state: 'aborted' } });
    expect(await client.get(hurried)).toMatchObject({ state: 'ready', cleanUp: { state: 'running' } });
    await client.cancel(hurried, { force: true });
  });

  it('no stored step runs again while workers and leaders are killed and frozen', async () => {
    const command = nodeCommand(join(__dirname, 'programs/traced-worker.ts'));
    const traceFile = join(cluster.directory, 'trace.jsonl');
    writeFileSync(traceFile, '');
    const readTrace = () => readJsonLines<TraceLine>(traceFile);
    const startTraced = (workerId: string, flag = '') => startProcess(workerId, `${command} '${traceFile}' ${flag}`);

    // Each fault hits a batch of its own. The holder of an at-least-once job goes on without a lease, so only the
    // refusal of its result can stop it.
    const jobIds: string[] = [];
    const withFault = async (fault: () => Promise<() => Promise<unknown> | void>) => {
      const linesBefore = readTrace().length;
      const batch = await cluster.client.submitMany(
        Array.from({ length: jobsPerFault }, (_, index) => ({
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
    expect(jobs).toHaveLength(4 * jobsPerFault);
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
}
