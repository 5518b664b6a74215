import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineHandler } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { closedCluster } from '../harness/closed-cluster.js';
import { Authority, until } from '../index.js';
import { findPython, pythonCommand } from '../worker-conformance/commands.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';

// The worker's other tests are in sdks/python/tests/worker. These need a cluster with TLS, which `synod dev` lacks.

/** More output than a job's record keeps, so that only an upload from the worker can deliver all of it. */
const OUTPUT_BYTES = 10_000;
const TASKS = `
import synod

@synod.handler("write")
def write() -> None:
    print("x" * ${OUTPUT_BYTES}, end="")

@synod.task
def greet(name: str, greeting: str = "hello") -> str:
    return f"{greeting} {name}"
`;

const python = findPython();

(python === undefined ? describe.skip : describe)('the Python worker with TLS and tokens (needs Python)', () => {
  let closed: Awaited<ReturnType<typeof closedCluster>>;
  const workers: WorkerProcess[] = [];
  beforeAll(async () => {
    closed = await closedCluster();
    writeFileSync(join(closed.cluster.directory, 'tasks.py'), TASKS);
  });
  afterEach(() => Promise.all(workers.splice(0).map((worker) => worker.kill())));
  afterAll(() => closed.stop());

  function start(workerId: string, token: string, flags: readonly string[] = []) {
    const { directory, addresses } = closed.cluster;
    const args = ['tasks', '--processes=1', ...closed.authority.flagsOf('ann'), ...flags].join(' ');
    const command = `SYNOD_TOKEN=${token} ${pythonCommand(python ?? '', directory, args)}`;
    const logFile = join(directory, `${workerId}.log`);
    const worker = new WorkerProcess({ command, workerId, addresses, logFile });
    workers.push(worker);
    return { worker, output: () => readFileSync(logFile, 'utf8') };
  }

  async function createToken(role: 'worker' | 'reader', name: string): Promise<string> {
    return (await closed.cluster.client.access.createToken({ role, name })).token;
  }

  it('runs a job and uploads its output, and runs a task that TypeScript calls', async () => {
    const { client } = closed.cluster;
    await start('trusted', await createToken('worker', 'trusted')).worker.untilRegistered(client);

    const { jobId } = await client.submit({ handler: { handler: 'write' } });

    expect(await client.wait(jobId, { timeoutMs: HANG_LIMIT_MS })).toMatchObject({ state: 'succeeded' });
    let bytes = 0;
    for await (const chunk of client.logs(jobId)) bytes += chunk.data.length;
    expect(bytes).toBe(OUTPUT_BYTES);

    const greet = defineHandler<{ name: string }, string>('tasks.greet');
    expect(await client.run(greet.job({ name: 'ann' }))).toBe('hello ann');
  });

  it.each(['missing', 'reader'])('exits and says which token it needs (token: %s)', async (kind) => {
    const { worker, output } = start(kind, kind === 'reader' ? await createToken('reader', kind) : '');

    expect(await worker.untilExited()).toBe(1);
    expect(output()).toContain('synod token create --role worker');
  });

  it('refuses a coordinator that another authority has certified', async () => {
    const other = await Authority.create();
    try {
      const { output } = start('wary', await createToken('worker', 'wary'), ['--tls-ca', other.filesOf('').tlsCaFile]);

      await until('a failed handshake', () => output().includes('CERTIFICATE_VERIFY_FAILED') || undefined);
      expect((await closed.cluster.client.workers()).map(({ workerId }) => workerId)).not.toContain('wary');
    } finally {
      other.remove();
    }
  });
});
