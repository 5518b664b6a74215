import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { runCli } from '../bootstrap.js';
import { FakeIo } from '../testing/fake-io.spec-support.js';
import { FakeApps } from './fake-apps.spec-support.js';
import type { ListedProcess } from './files.js';
import { planCluster, portsOf, type DevOptions } from './plan.js';
import type { ClusterProbe, ProbedCluster } from './probe.js';

let directory: string;
let data: string;
let apps: FakeApps;
let io: FakeIo;
let basePort: number;
const probed: ProbedCluster[] = [];
const runs: Promise<number>[] = [];
const ios = new Set<FakeIo>();

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'synod-dev-'));
  data = join(directory, 'data');
  apps = new FakeApps(join(directory, 'apps'));
  io = new FakeIo();
  basePort = await freePort();
  probed.length = 0;
  leftoversMs = undefined;
});

afterEach(async () => {
  // Stop any processes that a failed test left running. Press Ctrl-C twice: the first press asks the processes to stop,
  // and the second kills them.
  for (const running of ios) for (let press = 0; press < 2; press += 1) running.pressCtrlC();
  await Promise.all(runs.splice(0));
  ios.clear();
  rmSync(directory, { recursive: true });
});

/**
 * Finds a base port for which all of a cluster's ports are free. It stays below the range from which the system picks
 * ports for outgoing connections, so that no other test takes one of them by accident.
 */
async function freePort(): Promise<number> {
  for (;;) {
    const base = 10_000 + Math.floor(Math.random() * 20_000);
    const needed = [0, 1, 2, 3, 4, 5, 101, 102, 103, 104, 105].map((offset) => base + offset);
    if ((await Promise.all(needed.map(isFree))).every(Boolean)) return base;
  }
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  const free = await new Promise<boolean>((resolve) => {
    server.once('error', () => {
      resolve(false);
    });
    server.listen(port, '127.0.0.1', () => {
      resolve(true);
    });
  });
  if (free) await new Promise((resolve) => server.close(resolve));
  return free;
}

const probe: ClusterProbe = async (cluster) => void probed.push(cluster);

let leftoversMs: number | undefined;

function dev(...argv: string[]): Promise<number> {
  const flags = ['--data', data, '--base-port', String(basePort)];
  const modules = { appsDir: apps.directory, probe, ...(leftoversMs === undefined ? {} : { leftoversMs }) };
  io.env['SYNOD_LOCAL_DIR'] ??= join(directory, 'local');
  const run = runCli(['dev', ...flags, ...argv], io, modules);
  runs.push(run);
  ios.add(io);
  return run;
}

function listed(): ListedProcess[] {
  return (JSON.parse(readFileSync(join(data, 'cluster.json'), 'utf8')) as { processes: ListedProcess[] }).processes;
}

const isAlive = ({ pid }: { pid: number }) => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

describe('synod dev', () => {
  it('prints addresses and the line ready, lists its processes, and stops agents, registry, coordinators in this order', async () => {
    const ended = dev();
    await io.stdout.until('\nready\n');
    const processes = listed();
    expect(processes.map(({ role, id, address }) => `${role} ${id} ${address}`)).toEqual([
      ...[1, 2, 3].map((i) => `coordinator c${i} 127.0.0.1:${basePort + i}`),
      `registry r1 127.0.0.1:${basePort}`,
      'worker-agent w1 ',
      'worker-agent w2 ',
    ]);
    expect(processes.every(isAlive)).toBe(true);
    for (const i of [1, 2, 3])
      expect(io.stdout.text).toMatch(
        new RegExp(`c${i} +127\\.0\\.0\\.1:${basePort + i} +http://127\\.0\\.0\\.1:${basePort + 100 + i}\\n`),
      );
    expect(io.stdout.text).toContain(`http://127.0.0.1:${basePort + 101}/docs`);
    expect(probed).toMatchObject([
      { coordinators: [1, 2, 3].map((i) => `127.0.0.1:${basePort + i}`), workerIds: ['w1', 'w2'] },
    ]);
    io.pressCtrlC();
    await expect(ended).resolves.toBe(0);
    expect(processes.some(isAlive)).toBe(false);
    const stopped = apps.lines('stopped').map((id) => id[0]);
    expect(stopped.join('')).toBe('wwrccc');
    expect(listed()).toEqual([]);
  });

  it('starts again on the same directory, but not with other members', async () => {
    for (const _round of [1, 2]) {
      io = new FakeIo();
      const ended = dev('--agents', '0', '--coordinators', '1');
      await io.stdout.until('ready\n');
      io.pressCtrlC();
      await expect(ended).resolves.toBe(0);
    }
    await expect(dev('--coordinators', '5')).resolves.toBe(1);
    expect(io.stderr.text).toContain(`holds a cluster of --coordinators 1 --base-port ${basePort}`);
  });

  it('a second dev on the same directory is refused while the first one runs', async () => {
    const ended = dev('--coordinators', '1', '--agents', '0');
    await io.stdout.until('ready\n');
    const first = io;
    // Make the data directory look locked by another process. This test runs both `dev` commands in its own process,
    // and `dev` ignores a lock that its own process holds. So write the pid of a running child process into the lock
    // file.
    writeFileSync(join(data, 'dev.lock'), `${listed()[0]?.pid}\n`);
    io = new FakeIo();
    await expect(dev('--coordinators', '1', '--agents', '0')).resolves.toBe(1);
    expect(io.stderr.text).toMatch(/in use by another synod dev \(pid \d+\)/);
    first.pressCtrlC();
    await ended;
  });

  it('starts nothing if the file for its token can’t be written, and says where else it can go', async () => {
    writeFileSync(join(directory, 'file'), '');
    io.env['SYNOD_LOCAL_DIR'] = join(directory, 'file', 'local');
    await expect(dev()).resolves.toBe(1);
    expect(io.stderr.text).toMatch(/can't be written \(ENOTDIR\); set SYNOD_LOCAL_DIR/);
    expect(apps.lines('started')).toEqual([]);
  });

  it('leaves alone the token’s file of another host that has the same home directory and the same ports', async () => {
    const folder = join(directory, 'local');
    const ofOtherHost = JSON.stringify({ host: 'another-host', servers: [] });
    mkdirSync(folder);
    writeFileSync(join(folder, `${basePort}.json`), ofOtherHost);
    const ended = dev('--agents', '0', '--coordinators', '1');
    await io.stdout.until('\nready\n');
    expect(readdirSync(folder)).toHaveLength(2);
    io.pressCtrlC();
    await ended;
    expect(readFileSync(join(folder, `${basePort}.json`), 'utf8')).toBe(ofOtherHost);
  });

  it('--demo without an agent is refused before anything is started', async () => {
    await expect(dev('--demo', '--agents', '0')).resolves.toBe(2);
    expect(io.stderr.text).toContain('--demo needs --agents 1 or more');
    expect(apps.lines('started')).toEqual([]);
  });

  it('on Windows, it says that WSL is needed, and starts nothing', async () => {
    const { platform } = process;
    Object.defineProperty(process, 'platform', { value: 'win32' });
    const status = await dev().finally(() => Object.defineProperty(process, 'platform', { value: platform }));
    expect(status).toBe(1);
    expect(io.stderr.text).toContain('needs WSL');
    expect(existsSync(data)).toBe(false);
  });

  it('a process that exits is reported and not restarted', async () => {
    const ended = dev('--agents', '1');
    await io.stdout.until('ready\n');
    const victim = listed().find(({ id }) => id === 'c2');
    process.kill(victim?.pid ?? 0, 'SIGKILL');
    await io.stderr.until(`coordinator c2 (pid ${victim?.pid}) has ended: SIGKILL`);
    io.pressCtrlC();
    await expect(ended).resolves.toBe(0);
    expect(apps.lines('started').filter((line) => line.startsWith('c2 '))).toHaveLength(1);
  });

  it('with --restart a process that exits is restarted, and listed with its new pid', async () => {
    const ended = dev('--coordinators', '1', '--agents', '1', '--restart');
    await io.stdout.until('ready\n');
    const before = listed().find(({ id }) => id === 'w1');
    process.kill(before?.pid ?? 0, 'SIGKILL');
    await io.stderr.until('again in 500 ms');
    await io.stderr.until('worker-agent w1 runs again');
    const after = listed().find(({ id }) => id === 'w1');
    expect(after?.pid).not.toBe(before?.pid);
    expect(io.stderr.text).toContain(`(pid ${after?.pid})`);
    io.pressCtrlC();
    await expect(ended).resolves.toBe(0);
  });

  it('with --restart a coordinator that has lost its data stays down', async () => {
    const ended = dev('--coordinators', '1', '--agents', '0', '--restart');
    await io.stdout.until('ready\n');
    for (const { id, pid } of listed()) if (id === 'c1') process.kill(pid, 'SIGUSR2');
    await io.stderr.until('has lost its data and stays down');
    io.pressCtrlC();
    await expect(ended).resolves.toBe(0);
    expect(io.stderr.text).not.toContain('again in');
  });

  it('when a process can’t start, its last log message is printed and all others are stopped', async () => {
    apps.let('c2', 'fail');
    await expect(dev()).resolves.toBe(1);
    expect(io.stderr.text).toContain('c2 did not start (exit status 1): c2: the disk is full; make room; its log: ');
    expect(io.stderr.text.trimEnd().split('\n')).toHaveLength(1);
    expect(io.stdout.text).not.toContain('ready');
    expect(listed()).toEqual([]);
  });

  it('waits for a coordinator that takes an hour to load its jobs, and says so', async () => {
    jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] });
    apps.let('c1', 'load');
    const ended = dev('--coordinators', '1', '--agents', '0');
    try {
      while (apps.lines('started').length === 0) await new Promise(setImmediate);
      await jest.advanceTimersByTimeAsync(3_600_000);
    } finally {
      jest.useRealTimers();
    }
    expect(io.stderr.text).toContain('the coordinators are still starting');
    apps.finishLoading('c1');
    await io.stdout.until('ready\n');
    io.pressCtrlC();
    await expect(ended).resolves.toBe(0);
  });

  it('a second Ctrl-C kills what does not stop', async () => {
    apps.let('w1', 'ignore');
    const ended = dev('--coordinators', '1', '--agents', '1');
    await io.stdout.until('ready\n');
    const processes = listed();
    io.pressCtrlC();
    io.pressCtrlC();
    await expect(ended).resolves.toBe(0);
    expect(processes.some(isAlive)).toBe(false);
  });

  it('waits for the processes of a killed dev; if they keep running, it names them and starts nothing', async () => {
    const { spawn } = await import('node:child_process');
    const left = spawn(process.execPath, ['-e', 'setInterval(() => undefined, 1000)', 'main.cjs'], { stdio: 'ignore' });
    const entry = { role: 'coordinator', id: 'c1', pid: left.pid ?? 0, address: '' } as const;
    mkdirSync(data, { recursive: true });
    const wasKilled = () => writeFileSync(join(data, 'cluster.json'), JSON.stringify({ processes: [entry] }));
    wasKilled();
    leftoversMs = 50;
    await expect(dev('--coordinators', '1', '--agents', '0')).resolves.toBe(1);
    expect(io.stderr.text).toContain(`left c1 (pid ${left.pid}) running; stop them with: kill ${left.pid}`);
    expect(apps.lines('started')).toEqual([]);
    leftoversMs = HANG_LIMIT_MS;
    const ended = dev('--coordinators', '1', '--agents', '0');
    left.kill('SIGKILL');
    await io.stdout.until('ready\n');
    io.pressCtrlC();
    await expect(ended).resolves.toBe(0);
  });

  it('a port in use is reported in one line with advice, before anything is started', async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(basePort + 2, '127.0.0.1', resolve));
    await expect(dev()).resolves.toBe(1);
    expect(io.stderr.text).toContain(`port ${basePort + 2} of 127.0.0.1 is in use`);
    expect(io.stderr.text).toContain('--base-port');
    expect(apps.lines('started')).toEqual([]);
    await new Promise((resolve) => server.close(resolve));
  });

  it('a missing build and a missing Consul are reported with advice', async () => {
    await expect(dev('--node-store', 'consul', '--consul', 'http://127.0.0.1:1')).resolves.toBe(1);
    expect(io.stderr.text).toContain('no Consul answers at http://127.0.0.1:1');
    rmSync(join(apps.directory, 'registry'), { recursive: true });
    await expect(dev()).resolves.toBe(1);
    expect(io.stderr.text).toContain('npx nx build cli');
    expect(apps.lines('started')).toEqual([]);
  });
});

describe('plan', () => {
  const options: DevOptions = {
    coordinators: 2,
    agents: 1,
    data: '/d',
    basePort: 7_400,
    nodeStore: 'consul',
    zookeeper: '',
    access: 'tokens',
    coordinatorArgs: [],
    consul: 'http://127.0.0.1:8500',
    capacity: 3,
  };

  it('gives each process the flags of its app', () => {
    const [c1, , r1, w1] = planCluster(options).map(({ args }) => args.join(' '));
    const key = '--cluster-key-file /d/cluster.key';
    const store = '--node-store consul --consul http://127.0.0.1:8500';
    expect(c1).toBe(
      `--id c1 --listen 127.0.0.1:7401 --http-listen 127.0.0.1:7501 --data /d/c1 --initial-members c1=127.0.0.1:7401,c2=127.0.0.1:7402 ${key} --access tokens --require-tokens ${store} --secrets-key-file /d/secrets.key`,
    );
    expect(r1).toBe(`--id r1 --listen 127.0.0.1:7400 --coordinators 127.0.0.1:7401,127.0.0.1:7402 ${key} ${store}`);
    expect(w1).toContain('--id w1 --data /d/w1 --coordinators 127.0.0.1:7401,127.0.0.1:7402 --registry 127.0.0.1:7400');
    expect(w1).toContain(`--capacity 3 ${key} --consul http://127.0.0.1:8500`);
  });

  it('lets processes without the cluster key in only if the cluster is open', () => {
    const open = planCluster({ ...options, access: 'open' }).map(({ args }) => args.join(' '));
    expect(open.every((args) => args.includes('--allow-unidentified'))).toBe(true);
    expect(open[0]).toContain('--access open --node-store');
  });

  it('needs the registry’s port, those of the coordinators and their HTTP ports', () => {
    expect(portsOf(options)).toEqual([7_400, 7_401, 7_402, 7_501, 7_502]);
  });
});
