import { spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SynodClient } from '@synod/client';
import { appMain, AppProcess, freePorts, hasEnded, killOnExit, ROOT, runToEnd, until, untilRunning } from '../index.js';
import { createWorkDirectory } from '../harness/work-directory.js';

interface ClusterFile {
  readonly processes: readonly {
    readonly role: string;
    readonly id: string;
    readonly pid: number;
    readonly address: string;
  }[];
}

describe('synod dev', () => {
  let directory: string;
  let basePort: number;

  beforeAll(async () => {
    directory = createWorkDirectory('synod-dev-');
    // The registry listens on the base port, and the coordinators on the next three ports.
    basePort = await until('four ports in a row', async () => {
      const [port = 0] = await freePorts(1);
      return port < 60_000 ? port : undefined;
    });
  });

  afterAll(() => {});

  it('starts a cluster that serves, names its processes, survives its leader, and keeps its jobs over a restart', async () => {
    const data = join(directory, 'data');
    const first = startDev(data);
    await first.line('ready');
    const { processes } = JSON.parse(readFileSync(join(data, 'cluster.json'), 'utf8')) as ClusterFile;
    expect(processes.map(({ role }) => role).sort()).toEqual([
      'coordinator',
      'coordinator',
      'coordinator',
      'registry',
      'worker-agent',
      'worker-agent',
    ]);
    const addresses = [1, 2, 3].map((offset) => `127.0.0.1:${String(basePort + offset)}`);
    const client = new SynodClient({ addresses });
    const { jobId } = await client.submit({ exec: { command: 'echo', args: ['first'] } });
    expect((await client.wait(jobId)).state).toBe('succeeded');

    const { leaderId } = await client.clusterStatus();
    const leader = processes.find(({ id }) => id === leaderId);
    process.kill(leader?.pid ?? 0, 'SIGKILL');
    const others = processes.filter(({ id }) => id !== leaderId).map(({ pid }) => pid);
    // SIGHUP, which a closing terminal sends, must not stop any of these processes.
    for (const pid of [first.pid, ...others]) process.kill(pid, 'SIGHUP');
    const after = await client.submit({ exec: { command: 'echo', args: ['after'] } });
    expect((await client.wait(after.jobId)).state).toBe('succeeded');
    const lost = await client.submit({ exec: { command: 'sleep', args: ['600'] } });
    await until('the job runs', async () => (await client.get(lost.jobId)).state === 'running' || undefined);
    expect((await first.end('SIGKILL')).signal).toBe('SIGKILL');

    // Start again right away. This must work, because killing `synod dev` also ends all the processes and jobs that it
    // started.
    const second = startDev(data);
    await second.line('ready');
    expect((await client.get(jobId)).state).toBe('succeeded');
    expect((await client.get(after.jobId)).state).toBe('succeeded');
    const again = await until('the job runs again', async () => {
      const job = await client.get(lost.jobId);
      return job.state === 'running' && job.attempts.length > 1 ? job : undefined;
    });
    expect(again.attempts[0]?.state).toBe('lost');
    client.close();
    expect((await second.end('SIGTERM')).code).toBe(0);
  });

  it('on a host like macOS, runs commands, cleans up after a dead guard, and names what is weaker', async () => {
    // The agent's socket doesn't fit into this data directory.
    const data = join(directory, 'd'.repeat(100));
    // After a restart of the host, the pid in the lock file of an earlier run can belong to another program.
    const other = spawn('sleep', ['600']);
    killOnExit(other);
    mkdirSync(data);
    writeFileSync(join(data, 'dev.lock'), String(other.pid));
    const onMacos = likeMacos(directory);
    const dev = startDev(data, ['--coordinators', '1', '--agents', '1'], onMacos);
    await dev.line('ready');
    other.kill();
    expect(readFileSync(join(data, 'logs', 'w1.log'), 'utf8')).toContain('some guarantees are weaker');

    const address = `127.0.0.1:${String(basePort + 1)}`;
    const synod = (...args: string[]) =>
      runToEnd('env', [...onMacos, process.execPath, appMain('cli'), '--address', address, ...args]);
    expect(await synod('run', '--', 'echo', 'hi')).toMatchObject({ status: 0, stdout: 'hi\n' });

    // This process has /proc, so it can't recognize the processes that such a host has listed.
    const client = new SynodClient({ addresses: [address], token: (await synod('token', 'print')).stdout });
    const startChild = async (name: string) => {
      const file = join(directory, name);
      const script = `sleep 600 & echo $! > ${file}; wait`;
      const { jobId } = await client.submit({ exec: { command: 'sh', args: ['-c', script] } });
      const pid = await until('the child runs', () => (existsSync(file) && Number(readFileSync(file))) || undefined);
      await untilRunning(client, [jobId]);
      return { jobId, pid };
    };
    const cancelled = await startChild('cancelled.pid');
    await client.cancel(cancelled.jobId);
    await until("the cancelled job's child has ended", () => hasEnded(cancelled.pid) || undefined);

    const orphaned = await startChild('orphaned.pid');
    const guard = JSON.parse(readFileSync(join(data, 'w1', 'guard', 'guard.lock'), 'utf8')) as { pid: number };
    process.kill(guard.pid, 'SIGKILL');
    await until("the orphaned job's child has ended", () => hasEnded(orphaned.pid) || undefined);
    client.close();
    expect((await dev.end('SIGTERM')).code).toBe(0);
  });

  it('the built coordinator and agent run when copied elsewhere: an open cluster of one, if that is asked for', async () => {
    const copies = join(directory, 'copies');
    for (const app of ['coordinator', 'worker-agent'] as const) {
      cpSync(dirname(appMain(app)), join(copies, app), { recursive: true });
    }
    const [port = 0] = await freePorts(1);
    const address = `127.0.0.1:${String(port)}`;
    const log = join(directory, 'copies.log');
    const listen = ['--listen', address, '--http-listen', '127.0.0.1:0'];
    const refusing = new AppProcess('coordinator', 'c1', listen, log, [], copies);
    expect((await refusing.waitForExit()).code).toBe(2);
    expect(refusing.stderr).toMatch(/--access tokens.*--access open/);
    const coordinator = new AppProcess('coordinator', 'c1', [...listen, '--access', 'open'], log, [], copies);
    const { httpAddress = '' } = await coordinator.ready();
    const viewer = await fetch(`http://${httpAddress}/docs/swagger-ui-bundle.js`);
    expect(viewer.status).toBe(200);
    expect((await viewer.text()).length).toBeGreaterThan(1_000_000);
    const agent = new AppProcess('worker-agent', 'w1', ['--coordinators', address], log, [], copies);
    await agent.ready();
    const run = await runToEnd(process.execPath, [appMain('cli'), 'run', '--address', address, '--', 'echo', 'copied']);
    expect(run).toMatchObject({ status: 0, stdout: 'copied\n' });
    expect((await agent.end('SIGTERM')).code).toBe(0);
    expect((await coordinator.end('SIGTERM')).code).toBe(0);

    // The data directory keeps its mode.
    const restarted = new AppProcess('coordinator', 'c1', listen, log, [], copies);
    await restarted.ready();
    const backup = join(directory, 'open.backup');
    const saved = await runToEnd(process.execPath, [appMain('cli'), 'cluster', 'backup', backup, '--address', address]);
    expect(saved.status).toBe(0);
    await restarted.end('SIGTERM');

    // A restore founds a cluster too. Its refusal leaves the directory ready for the next try.
    const restore = [...listen, '--restore', backup, '--data', join(directory, 'restored')];
    const unchosen = new AppProcess('coordinator', 'c1', restore, log);
    expect((await unchosen.waitForExit()).code).toBe(2);
    expect(unchosen.stderr).toMatch(/backup of an open cluster.*--access tokens.*--access open/);
    const closed = new AppProcess('coordinator', 'c1', [...restore, '--access', 'tokens'], log);
    await closed.ready();
    const refused = await runToEnd(process.execPath, [appMain('cli'), 'jobs', '--address', address]);
    expect(refused.stderr).toContain('needs a token');
    await closed.end('SIGTERM');
  });

  it('a change in libs/hashing concerns its dependents only', async () => {
    const nx = [
      join(ROOT, 'node_modules/nx/dist/bin/nx.js'),
      'show',
      'projects',
      '--affected',
      '--files=libs/hashing/src/ring.ts',
    ];
    const shown = await runToEnd(process.execPath, nx, { env: { NX_DAEMON: 'false' } });
    const affected = shown.stdout.trim().split('\n');
    // The package of the command line contains the coordinator.
    expect(affected).toEqual(expect.arrayContaining(['hashing', 'scheduling', 'coordinator', 'cli']));
    for (const unconcerned of ['client', 'consensus', 'storage', 'jobs']) expect(affected).not.toContain(unconcerned);
  });

  function startDev(data: string, more: readonly string[] = [], wrapper: readonly string[] = []): AppProcess {
    const args = ['dev', '--data', data, '--base-port', String(basePort), ...more];
    return new AppProcess('cli', 'dev', args, join(directory, 'dev.log'), wrapper);
  }
});

/** Returns a command prefix that hides /proc, and leaves only programs on the PATH that macOS has too. */
function likeMacos(directory: string): readonly string[] {
  const programs = join(directory, 'programs');
  mkdirSync(programs);
  for (const name of ['cat', 'echo', 'sh', 'sleep', 'true']) symlinkSync(`/bin/${name}`, join(programs, name));
  return ['env', `PATH=${programs}`, `NODE_OPTIONS=--require ${join(ROOT, 'tools/e2e/src/harness/like-macos.cjs')}`];
}
