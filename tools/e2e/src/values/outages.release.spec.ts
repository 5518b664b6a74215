import { createHash, randomBytes } from 'node:crypto';
import { request } from 'node:http';
import { Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { SynodWorker } from '@synod/client';
import { findS3Server, S3Server } from '@synod/conformance';
import { systemTimers } from '@synod/observability';
import { openValueStore } from '@synod/value-store';
import type { StoredObject, ValueStore } from '@synod/value-store';
import { LocalCluster } from '../harness/cluster.js';
import { outageMs } from '../harness/outage.js';
import { until, untilPasses } from '../harness/until.js';

const MIB = 1024 * 1024;
/** A payload and its result are both too large for the log. */
const PAYLOAD_BYTES = 300 * 1024;

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');
const shout = (payload: Uint8Array): string => Buffer.from(payload).toString().toUpperCase();

const found = findS3Server();
if ('missing' in found) process.stderr.write(`skipped: outages of the value store: ${found.missing}\n`);

// The tests build on each other, and the last one checks what all of them have left in the store.
('missing' in found ? describe.skip : describe)('the value store in S3 (3 coordinators; needs SeaweedFS)', () => {
  let server: S3Server;
  let store: ValueStore;
  let cluster: LocalCluster;
  let worker: SynodWorker;
  /** The hash of the result that each acknowledged job must get. */
  const expected = new Map<string, string>();
  /** The folders that have had objects. A folder with nothing but unfinished uploads isn't listed. */
  const folders = new Set<string>();
  /** The handler `gated` returns only once this has resolved. */
  let gate = Promise.resolve();
  let gatedCalls = 0;

  beforeAll(async () => {
    server = await S3Server.start();
    Object.assign(process.env, server.env);
    const location = {
      kind: 's3',
      name: `s3://${server.bucket}/outages`,
      bucket: server.bucket,
      prefix: 'outages/',
    } as const;
    store = await openValueStore(location, { timers: systemTimers });
    cluster = await LocalCluster.start({
      coordinators: 3,
      agents: 0,
      coordinatorArgs: ['--value-store', location.name, '--keep-values-for', '1s'],
      coordinatorWrapper: () => ['env', ...Object.entries(server.env).map(([name, value]) => `${name}=${value}`)],
    });
    await storeIs('available');
    worker = new SynodWorker({
      addresses: cluster.addresses,
      handlers: {
        shout: ({ payload }) => shout(payload),
        gated: async ({ payload }) => {
          gatedCalls += 1;
          await gate;
          return shout(payload);
        },
      },
    });
    await worker.start();
  });

  afterAll(async () => {
    await worker.stop({ graceMs: 0 });
    await cluster.stop();
    store.close();
    await server.dispose();
  });

  async function storeIs(state: 'available' | 'unavailable'): Promise<void> {
    await until(`the store to be ${state}`, async () => {
      const { valueStore } = await cluster.status();
      return valueStore?.available === (state === 'available') || undefined;
    });
  }

  /** Submits a job that has a single try. */
  async function submit(queue: string, handler = 'shout', payloadBytes = PAYLOAD_BYTES): Promise<string> {
    const payload = Buffer.from(randomBytes(payloadBytes / 2).toString('hex'));
    const { jobId } = await cluster.client.submit({
      queue,
      handler: { handler, payload },
      retry: { maxAttempts: 1 },
    });
    expected.set(jobId, hashOf(shout(payload)));
    return jobId;
  }

  const submitMany = (count: number, queue: string) => Promise.all(Array.from({ length: count }, () => submit(queue)));

  /** A finished job's result expires within a second, so this compares its hash, which the coordinator has computed. */
  async function expectRightResults(jobIds: readonly string[]): Promise<void> {
    for (const jobId of jobIds) {
      const { state, attempts } = await cluster.client.wait(jobId);
      expect({ state, failed: attempts.filter((it) => it.state === 'failed') }).toEqual({
        state: 'succeeded',
        failed: [],
      });
      expect(attempts.at(-1)?.resultRef?.sha256).toBe(expected.get(jobId));
    }
  }

  async function deleteJobs(jobIds: readonly string[]): Promise<void> {
    for (const jobId of jobIds) {
      await cluster.client.delete(jobId);
      expected.delete(jobId);
    }
  }

  /** Returns the objects and the unfinished uploads in the store, without the markers. */
  async function storedObjects(): Promise<StoredObject[]> {
    const objects: StoredObject[] = [];
    for await (const folder of store.folders()) if (folder !== 'markers') folders.add(folder);
    for (const folder of folders) {
      for (const listing of [store.list(folder), store.listUploads(folder)]) {
        objects.push(...((await Readable.from(listing).toArray()) as StoredObject[]));
      }
    }
    return objects;
  }

  async function restart(id: string): Promise<void> {
    await cluster.startMember(id);
    await cluster.allHealthy();
  }

  it('makes only the jobs that need it wait while it is stopped, and they use up no try', async () => {
    let openGate = (): void => undefined;
    gate = new Promise((resolve) => (openGate = resolve));
    const running = await submit('open', 'gated');
    await until('the running job to have its payload', () => gatedCalls === 1 || undefined);
    await cluster.client.queues.pause('early');
    await cluster.client.queues.pause('late');
    const early = await submitMany(5, 'early');
    const late = await submitMany(5, 'late');

    await server.kill();
    const outage = pause(outageMs(5));
    // These attempts meet the outage before the cluster has noticed it.
    await cluster.client.queues.resume('early');
    openGate();
    await storeIs('unavailable');
    await cluster.client.queues.resume('late');
    expect(JSON.stringify(await cluster.client.explain(late[0] ?? ''))).toMatch(/value store/);
    await expect(cluster.client.uploadValue(randomBytes(100), { deadlineMs: 1_000 })).rejects.toThrow(/value store/);
    await cluster.process('c2').end('SIGKILL');
    await restart('c2');
    expect(await cluster.client.wait(await submit('open', 'shout', 10))).toMatchObject({ state: 'succeeded' });
    await outage;

    await server.start();
    await expectRightResults([running, ...early, ...late]);
    expect(gatedCalls).toBe(1);
  });

  it('has the value of every acknowledged job after the leader was killed during uploads', async () => {
    await storeIs('available');
    await cluster.client.queues.pause('uploaded');
    const leader = await cluster.leader();
    const headers = { 'content-length': 20 * MIB };
    const unfinished = request(`${cluster.httpOf(leader)}/v1/values`, { method: 'POST', headers });
    unfinished.on('error', () => undefined).write(randomBytes(6 * MIB));
    await until('the unfinished upload', async () => (await storedObjects()).find(({ uploadId }) => uploadId));

    const jobIds: string[] = [];
    let wanted = Infinity;
    const submitters = [PAYLOAD_BYTES, PAYLOAD_BYTES, PAYLOAD_BYTES, 6 * MIB].map(async (payloadBytes) => {
      while (jobIds.length < wanted) jobIds.push(await submit('uploaded', 'shout', payloadBytes));
    });
    await until('some submissions', () => jobIds.length >= 10 || undefined);
    await cluster.process(leader).end('SIGKILL');
    wanted = jobIds.length + 10;
    await Promise.all(submitters);
    await restart(leader);

    await cluster.client.queues.resume('uploaded');
    await expectRightResults(jobIds);
  });

  it('keeps the values of unfinished jobs when the leader is killed while it removes others', async () => {
    await cluster.client.queues.pause('kept');
    await cluster.client.queues.pause('removed');
    const kept = await submitMany(10, 'kept');
    const removed = await submitMany(30, 'removed');
    const leader = await cluster.leader();

    // The leader's deletions hang in the frozen server, so the kill certainly comes in the middle of them.
    await server.freeze();
    for (const jobId of removed) await cluster.client.cancel(jobId);
    await until('the removed values to expire', async () => {
      const { values = Infinity } = (await cluster.status()).valueStore ?? {};
      return values < kept.length + removed.length || undefined;
    });
    await cluster.process(leader).end('SIGKILL');
    server.thaw();
    await restart(leader);

    await cluster.client.queues.resume('kept');
    await expectRightResults(kept);
  });

  it('holds no value and no unfinished upload once all jobs are deleted and the time has passed', async () => {
    await deleteJobs([...expected.keys()]);
    await untilPasses('the store to be empty', async () => {
      expect((await cluster.status()).valueStore).toMatchObject({ values: 0, usedBytes: 0, warnings: [] });
      expect(await storedObjects()).toEqual([]);
    });
  });
});
