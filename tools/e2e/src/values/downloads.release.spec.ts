import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from '../harness/cluster.js';
import { until } from '../harness/until.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { findPython, PROGRAMS, pythonCommand, typeScriptCommand } from '../worker-conformance/commands.js';
import { handlerJob } from '../worker-conformance/fixture.js';
import type { Operation } from '../worker-conformance/programs/durable.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';

const RESULT_BYTES = 100_000;

describe('the bytes that workers download (1 coordinator)', () => {
  const python = findPython();
  let cluster: LocalCluster;

  beforeAll(async () => {
    const coordinatorArgs = ['--value-store', createWorkDirectory('synod-values-')];
    cluster = await LocalCluster.start({ coordinators: 1, agents: 1, coordinatorArgs });
    await until('the value store', async () => (await cluster.status()).valueStore?.available || undefined);
  });

  afterAll(() => cluster.stop());

  async function downloadedBytes(): Promise<number> {
    const metrics = await (await fetch(`${cluster.httpOf('c1')}/metrics`)).text();
    return Number(/^synod_value_transferred_bytes_total\{direction="download"\} (\d+)/m.exec(metrics)?.[1] ?? 0);
  }

  /** Runs a job that is replayed after each step, and returns how many results were downloaded. */
  async function downloadsOfLoop(rounds: number): Promise<number> {
    const file = join(cluster.directory, 'steps');
    writeFileSync(file, '');
    const script: Operation[] = [];
    for (let round = 1; round <= rounds; round += 1) {
      const step = `${rounds}-${round}`.padStart(8, '0');
      script.push({ step, copies: RESULT_BYTES / step.length }, { snoozeIn: round });
    }
    // The restart leaves the job a small result, so the client downloads nothing.
    script.push({ restart: [] });
    const before = await downloadedBytes();
    const { jobId } = await cluster.client.submit(handlerJob('durable', { file, script }));
    expect((await cluster.client.wait(jobId)).state).toBe('succeeded');
    return Math.round(((await downloadedBytes()) - before) / RESULT_BYTES);
  }

  async function expectLinearGrowth(workerId: string, command: string): Promise<void> {
    const logFile = join(cluster.directory, 'logs', `${workerId}.log`);
    const worker = new WorkerProcess({ command, workerId, addresses: cluster.addresses, logFile });
    try {
      await worker.untilRegistered(cluster.client);
      for (const rounds of [40, 400]) expect(await downloadsOfLoop(rounds)).toBe(rounds);
    } finally {
      await worker.kill();
      await cluster.client.setWorkerScheduling(workerId, { scheduling: 'cordoned' });
    }
  }

  it('a TypeScript worker downloads each result once, in 40 rounds and in 400', async () => {
    await expectLinearGrowth('typescript', typeScriptCommand('worker.ts'));
  });

  (python === undefined ? it.skip : it)(
    'a Python worker downloads each result once, in 40 rounds and in 400',
    async () => {
      await expectLinearGrowth('python', pythonCommand(python ?? '', PROGRAMS, 'handlers durable_sync --processes 2'));
    },
  );

  it('an agent downloads a result once for all items, although each item changes its copy', async () => {
    const jobs = {
      one: { script: `yes | head -c ${RESULT_BYTES} > "$SYNOD_RESULT"` },
      each: {
        needs: ['one'],
        forEach: [1, 2, 3, 4, 5, 6, 7, 8],
        script: 'cd "$SYNOD_RESULTS" && grep -q y one && echo changed > one',
      },
    };
    const before = await downloadedBytes();
    const { stdout } = await cluster.cli(['submit', '-f', '-'], { stdin: JSON.stringify({ jobs }) });
    // Waiting for the whole workflow would make the client download the result too.
    expect(await cluster.client.wait(`${stdout.trim()}.each`)).toMatchObject({ state: 'succeeded' });
    expect((await downloadedBytes()) - before).toBe(RESULT_BYTES);
  });
});
