import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient, SynodWorker } from '@synod/client';
import { LocalCluster, until } from '../index.js';

const LINES = 20_000;
const SCRIPT = `seq ${String(LINES)}; echo done >&2`;
const PRINTED = Array.from({ length: LINES }, (_value, index) => `${String(index + 1)}\n`).join('');

const shell = (script: string) => ({ exec: { command: 'sh', args: ['-c', script] } });

describe('output in a cluster (3 coordinators) with default settings', () => {
  let cluster: LocalCluster;
  const before = Date.now();
  /** The jobs whose whole output must be kept. */
  const kept: string[] = [];

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, joining: 1, agents: 1 });
  });

  afterAll(() => cluster.stop());

  function untilArchived(coordinatorId: string, jobId: string) {
    const manifest = join(cluster.dataOf(coordinatorId), 'logs', 'attempts', `${jobId}.1.manifest`);
    return until(`${coordinatorId} to have a copy of ${jobId}`, () => existsSync(manifest) || undefined);
  }

  it('a stopping handler worker waits for the copy of a short, successful attempt', async () => {
    const worker = new SynodWorker({
      addresses: [cluster.addressOf('c1')],
      log: false,
      handlers: {
        print: ({ log }) => {
          log(PRINTED.trimEnd());
          void worker.stop();
        },
      },
    });
    await worker.start();
    const { jobId } = await cluster.client.submit({ handler: { handler: 'print' } });
    await worker.stopped;
    expect((await readAll(cluster.client, jobId)).stdout === PRINTED).toBe(true);
    kept.push(jobId);
  });

  it('scheduled, failed and long attempts outlive a killed agent, and a short one says why it does not', async () => {
    const { client } = cluster;
    const long = await client.submit({ ...shell(`${SCRIPT}; sleep 600`), mode: 'atMostOnce', lostAfterMs: 10_000 });
    await client.schedules.set('nightly', { everyMs: 86_400_000, job: shell(SCRIPT) }, { paused: true });
    const { jobId: run = '' } = await client.schedules.trigger('nightly');
    const failed = await client.submit(shell(`${SCRIPT}; exit 1`));
    const short = await client.submit(shell(SCRIPT));
    await client.wait(short.jobId);
    const archived = [run, failed.jobId, long.jobId];
    for (const id of cluster.coordinatorIds()) for (const jobId of archived) await untilArchived(id, jobId);
    await cluster.process('w1').end('SIGKILL');
    await client.wait(long.jobId);
    rmSync(cluster.dataOf('w1'), { recursive: true, force: true, maxRetries: 5 });
    for (const jobId of archived) {
      const read = await readAll(client, jobId);
      expect([read.stdout === PRINTED, read.stderr]).toEqual([true, 'done\n']);
      expect(read.firstTimeMs).toBeGreaterThanOrEqual(before);
    }
    const { stderr } = await cluster.cli(['job', 'logs', short.jobId]);
    expect(stderr).toMatch(/only the last part of stdout is left: .*--keep-logs-mib/);
    kept.push(...archived);
  });

  it('cleared output is gone from every archive, and no read returns it', async () => {
    const { client } = cluster;
    const [jobId = ''] = kept.splice(1, 1);
    await cluster.cli(['job', 'change', jobId, '--clear-output']);
    expect(await readAll(client, jobId)).toMatchObject({ stdout: '', stderr: '' });
    expect((await client.get(jobId)).attempts).toMatchObject([{ outputCleared: true, stdoutTail: { length: 0 } }]);
    for (const id of cluster.coordinatorIds()) {
      const manifest = join(cluster.dataOf(id), 'logs', 'attempts', `${jobId}.1.manifest`);
      await until(`${id} to remove its copy`, () => !existsSync(manifest) || undefined);
    }
  });

  it('a member that replaces one with a lost disk gets all copies', async () => {
    await cluster.process('c1').end('SIGKILL');
    rmSync(cluster.dataOf('c1'), { recursive: true });
    await cluster.joinCoordinator('c4', 'c1');
    const client = new SynodClient({ addresses: [cluster.addressOf('c4')] });
    try {
      for (const jobId of kept) {
        await untilArchived('c4', jobId);
        expect((await readAll(client, jobId)).stdout === PRINTED).toBe(true);
      }
    } finally {
      client.close();
    }
    expect(kept).toHaveLength(3);
  });
});

async function readAll(client: SynodClient, jobId: string) {
  const text = { stdout: '', stderr: '' };
  let firstTimeMs = 0;
  for await (const chunk of client.logs(jobId)) {
    text[chunk.stream] += Buffer.from(chunk.data).toString();
    firstTimeMs ||= chunk.times[0]?.timeMs ?? 0;
  }
  return { ...text, firstTimeMs };
}
