import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { findS3Server, S3Server } from '@synod/conformance';
import type { ClusterOptions } from '../harness/cluster.js';
import { appMain, ownEnv } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { LocalCluster, until } from '../index.js';

const MIB = 1024 * 1024;
const FILE_BYTES = 1024 * MIB;
const MAX_GROWTH_BYTES = 100 * MIB;
const SAMPLE_INTERVAL_MS = 20;

/** Reads a process's present (`VmRSS`) or highest (`VmHWM`) resident memory. A process that has ended has none. */
function residentBytes(pid: number, field: 'VmRSS' | 'VmHWM'): number {
  try {
    const kibibytes = new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
    return 1024 * Number(kibibytes ?? 0);
  } catch {
    return 0;
  }
}

function guardPid(dataDirectory: string): number {
  const isGuard = (pid: string) => {
    try {
      const commandLine = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
      return commandLine.includes('guard.cjs') && commandLine.includes(dataDirectory);
    } catch {
      return false;
    }
  };
  return Number(readdirSync('/proc').find(isGuard));
}

/** Runs the CLI to its successful end, and returns the most memory that it was seen to use. */
async function peakOfCli(cluster: LocalCluster, args: readonly string[]): Promise<number> {
  const env = { ...ownEnv(), SYNOD_ADDRESS: cluster.addresses.join() };
  const child = spawn(process.execPath, [appMain('cli'), ...args], { env, stdio: ['ignore', 'ignore', 'inherit'] });
  let peakBytes = 0;
  const sampling = setInterval(() => {
    peakBytes = Math.max(peakBytes, residentBytes(child.pid ?? 0, 'VmHWM'));
  }, SAMPLE_INTERVAL_MS);
  const [status] = (await once(child, 'exit').finally(() => clearInterval(sampling))) as [number];
  expect(status).toBe(0);
  return peakBytes;
}

async function passFile(cluster: LocalCluster, sizeBytes: number): Promise<string> {
  const make = `head -c ${sizeBytes} /dev/urandom > file; cksum < file > "$SYNOD_RESULT"`;
  const use = 'cksum < "$SYNOD_INPUTS/make/file" | cmp - "$SYNOD_RESULTS/make"';
  const { jobId } = await cluster.client.submit({
    workflow: {
      steps: [
        { name: 'make', job: { exec: { command: '', script: make, outputs: ['file'] }, workerLabels: { name: 'w1' } } },
        {
          name: 'use',
          needs: { make: 'succeeded' },
          job: { exec: { command: '', script: use }, workerLabels: { name: 'w2' } },
        },
      ],
    },
  });
  expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded' });
  return jobId;
}

/** Runs one small job after another until `work` has ended. Returns how many have succeeded. */
async function smallJobsDuring(cluster: LocalCluster, work: Promise<unknown>): Promise<number> {
  const ended = new AbortController();
  const end = () => ended.abort();
  work.then(end, end);
  let succeeded = 0;
  while (!ended.signal.aborted) {
    const { jobId } = await cluster.client.submit({ exec: { command: 'sleep', args: ['0.2'] } });
    expect((await cluster.client.wait(jobId)).state).toBe('succeeded');
    succeeded += 1;
  }
  return succeeded;
}

async function checkLargeFile(store: Pick<ClusterOptions, 'coordinatorArgs' | 'coordinatorWrapper'>): Promise<void> {
  const argsOf = (id: string) => (id.startsWith('w') ? [`--labels=name=${id}`] : []);
  const cluster = await LocalCluster.start({ coordinators: 3, agents: 2, argsOf, ...store });
  try {
    await until('the value store', async () => (await cluster.status()).valueStore?.available || undefined);
    // A small file comes first, so that the code that the processes load doesn't count as growth.
    const smallId = await passFile(cluster, 1024);
    const cliBytes = await peakOfCli(cluster, ['job', 'download', smallId, '--to', join(cluster.directory, 'small')]);
    const guards = cluster.agentIds().map((id) => [`guard of ${id}`, guardPid(cluster.dataOf(id))] as const);
    const processes = [...cluster.pids(), ...guards].map(([name, pid]) => ({
      name,
      pid,
      bytes: residentBytes(pid, 'VmRSS'),
    }));
    expect(processes.filter(({ bytes }) => bytes === 0)).toEqual([]);

    const passing = passFile(cluster, FILE_BYTES);
    const smallJobs = await smallJobsDuring(cluster, passing);
    const target = join(cluster.directory, 'large');
    const cliPeakBytes = await peakOfCli(cluster, ['job', 'download', await passing, '--to', target]);
    expect(statSync(join(target, 'make/file')).size).toBe(FILE_BYTES);

    const growths = [
      ...processes.map(({ name, pid, bytes }) => ({ name, bytes: residentBytes(pid, 'VmHWM') - bytes })),
      { name: 'synod job download', bytes: cliPeakBytes - cliBytes },
    ];
    const figures = growths.map(({ name, bytes }) => `${name} ${Math.round(bytes / MIB)} MiB`).join(', ');
    process.stderr.write(`growth: ${figures}; ${smallJobs} other jobs ran meanwhile\n`);
    expect(growths.filter(({ bytes }) => bytes > MAX_GROWTH_BYTES)).toEqual([]);
    expect(smallJobs).toBeGreaterThan(1);
  } finally {
    await cluster.stop();
  }
}

const found = findS3Server();
if ('missing' in found) process.stderr.write(`skipped: a large file in S3: ${found.missing}\n`);

describe('a file of 1 GiB passes between two agents, while no process grows by 100 MiB and other jobs run', () => {
  it('with a directory as the store', async () => {
    const directory = join(createWorkDirectory('synod-values-'), 'store');
    mkdirSync(directory);
    await checkLargeFile({ coordinatorArgs: ['--value-store', directory] });
  });

  ('missing' in found ? it.skip : it)('with S3 as the store (needs SeaweedFS)', async () => {
    const server = await S3Server.start();
    try {
      const variables = Object.entries(server.env).map(([name, value]) => `${name}=${value}`);
      await checkLargeFile({
        coordinatorArgs: ['--value-store', `s3://${server.bucket}/large-file`],
        coordinatorWrapper: () => ['env', ...variables],
      });
    } finally {
      await server.dispose();
    }
  });
});
