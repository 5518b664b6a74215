import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { readJsonLines } from '../harness/json-lines.js';
import { until } from '../harness/until.js';
import { LocalCluster } from '../index.js';
import { findPython, nodeCommand, pythonCommand } from '../worker-conformance/commands.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';

const PROGRAMS = join(__dirname, 'programs');
const POINTS = ['reserve', 'before the patch', 'after the patch', 'charge', 'before the wait'];

const python = findPython();
let cluster: LocalCluster;
let worker: WorkerProcess | undefined;

const traceFile = (): string => join(cluster.directory, 'trace.jsonl');

function pointsOf(jobId: string): string[] {
  const lines = readJsonLines<{ jobId: string; point: string }>(traceFile());
  return lines.filter((line) => line.jobId === jobId).map(({ point }) => point);
}

/** Kills the worker, and starts one with this code. The same id tells the cluster at once that the attempts are lost. */
async function deploy(command: string, code: 'old' | 'new'): Promise<void> {
  await worker?.kill();
  const logFile = join(cluster.directory, 'logs', 'shop.log');
  const env = { CODE: code, TRACE_FILE: traceFile() };
  worker = new WorkerProcess({ command, env, workerId: 'shop', addresses: cluster.addresses, logFile });
}

/** Submits one order for each point, and waits until all of them hang there. */
async function hangAtEachPoint(): Promise<string[]> {
  return Promise.all(
    POINTS.map(async (hangsAt) => {
      const payload = Buffer.from(JSON.stringify({ hangsAt }));
      const { jobId } = await cluster.client.submit({ handler: { handler: 'order', payload } });
      await until(`a job to come to "${hangsAt}"`, () => pointsOf(jobId).find((point) => point.startsWith(hangsAt)));
      return jobId;
    }),
  );
}

/** Lets an order finish, and returns the different steps that have charged for it. */
async function chargesOf(jobId: string): Promise<string[]> {
  await cluster.client.signal(`${jobId}.delivered`);
  expect((await cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS })).state).toBe('succeeded');
  return [...new Set(pointsOf(jobId).filter((point) => point.startsWith('charge')))];
}

async function untilHeldBack(jobId: string): Promise<void> {
  await until(`job ${jobId} to be held back`, async () => {
    const { hindrances } = await cluster.client.explain(jobId);
    return hindrances.find(({ message }) => /a patch holds it back.*tax/.test(message));
  });
  await until(`job ${jobId} to need attention`, async () => {
    for await (const job of cluster.client.list({ needsAttention: true })) if (job.jobId === jobId) return job;
    return undefined;
  });
}

beforeAll(async () => {
  cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
  writeFileSync(traceFile(), '');
});

afterAll(async () => {
  await worker?.kill();
  await cluster.stop();
});

const commands: [string, () => string][] = [['TypeScript', () => nodeCommand(join(PROGRAMS, 'patched-worker.ts'))]];
if (python) commands.push(['Python', () => pythonCommand(python, PROGRAMS, 'patched_worker --processes 5')]);

describe.each(commands)('a %s worker that is killed at each point around a patch', (_language, commandOf) => {
  it('leaves each job to one path of the new code: the old path, unless the job was still in an earlier step', async () => {
    const command = commandOf();
    await deploy(command, 'old');
    const jobIds = await hangAtEachPoint();
    await deploy(command, 'new');
    const charges = await Promise.all(jobIds.map(chargesOf));
    expect(charges).toEqual([['charge with tax'], ['charge'], ['charge'], ['charge'], ['charge']]);
  });

  it('leaves the jobs that have taken the patch to the new code, and says so while the old code is deployed', async () => {
    const command = commandOf();
    await deploy(command, 'new');
    const jobIds = await hangAtEachPoint();
    await deploy(command, 'old');
    const unpatched = await Promise.all(jobIds.slice(0, 2).map(chargesOf));
    await Promise.all(jobIds.slice(2).map(untilHeldBack));
    await deploy(command, 'new');
    const patched = await Promise.all(jobIds.slice(2).map(chargesOf));
    expect(unpatched).toEqual([['charge'], ['charge']]);
    expect(patched).toEqual([['charge with tax'], ['charge with tax'], ['charge with tax']]);
  });
});
