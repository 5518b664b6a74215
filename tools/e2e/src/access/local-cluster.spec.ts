import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { defineHandler, SynodClient, SynodWorker } from '@synod/client';
import { callUnary, connect } from '@synod/rpc';
import { services } from '@synod/wire';
import { DevRun } from '../harness/dev-run.js';
import { freeBasePort } from '../harness/ports.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { appMain, AppProcess, hasEnded, runToEnd, until } from '../index.js';

const ECHO = { exec: { command: 'echo', args: ['hi'] } };
const double = defineHandler<number, number>('double');
const DOUBLE = double.job(21);
const handlers = [double.handler(({ payload }) => payload * 2)];

let directory: string;
const cleanUps: (() => unknown)[] = [];

beforeEach(() => {
  directory = createWorkDirectory('synod-local-');
});

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function newDev(coordinators: number): Promise<DevRun> {
  const dev = new DevRun(directory, await freeBasePort(), coordinators);
  cleanUps.push(() => dev.stop());
  return dev;
}

function newClient(options: ConstructorParameters<typeof SynodClient>[0]): SynodClient {
  const client = new SynodClient(options);
  cleanUps.push(() => client.close());
  return client;
}

function newWorker(addresses: readonly string[], token?: string): SynodWorker {
  const worker = new SynodWorker({ addresses, token, handlers, log: false });
  cleanUps.push(() => worker.stop({ graceMs: 0 }));
  return worker;
}

async function statusOf(url: string, token?: string): Promise<number> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const response = await fetch(`${url}/v1/jobs`, { headers });
  await response.arrayBuffer();
  return response.status;
}

/** What another user could run on the ports of a dead coordinator. It records everything that it is sent. */
class StandIn {
  received = '';
  private readonly servers: Server[] = [];
  private readonly closedByPort = new Map<number, number>();

  async listen(...ports: readonly number[]): Promise<this> {
    cleanUps.push(() => this.servers.forEach((server) => server.close()));
    for (const port of ports) {
      const server = createServer((socket) => {
        socket.on('data', (data) => {
          this.received += data.toString('latin1');
          socket.destroy();
        });
        socket.on('error', () => undefined);
        socket.on('close', () => this.closedByPort.set(port, this.closedAt(port) + 1));
      });
      this.servers.push(server);
      await once(server.listen(port, '127.0.0.1'), 'listening');
    }
    return this;
  }

  /** How many connections to the port have come and gone. */
  closedAt(port: number): number {
    return this.closedByPort.get(port) ?? 0;
  }
}

it('the owner’s programs need no token, whether they start before the cluster or outlive its restart', async () => {
  const dev = await newDev(1);
  const worker = newWorker(dev.addresses);
  const started = worker.start();
  await dev.start();
  await started;
  const client = newClient({ addresses: [`localhost:${dev.basePort + 1}`] });
  expect(await client.run(DOUBLE)).toBe(42);
  expect(await dev.synod(['run', '--', 'echo', 'hi'])).toMatchObject({ status: 0, stdout: 'hi\n', stderr: '' });
  const nested = await dev.synod(['run', '--', process.execPath, appMain('cli'), 'whoami']);
  expect(nested.stdout).toMatch(/^token local .* role admin/);

  const file = join(process.env['SYNOD_LOCAL_DIR'] ?? '', `${dev.basePort}.json`);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  await dev.stop();
  expect(existsSync(file)).toBe(false);
  await dev.start();
  expect(await client.run(DOUBLE)).toBe(42);
  await dev.stop('SIGKILL');
  await dev.start();
  expect(await client.run(DOUBLE)).toBe(42);
});

it('a caller without the owner’s file is refused on every port, as a client, a worker, an agent and a peer', async () => {
  const dev = await newDev(1);
  await dev.start([], { env: { SYNOD_ACCESS: 'open', SYNOD_ALLOW_UNIDENTIFIED: 'true' } });
  const [address = ''] = dev.addresses;
  expect(await statusOf(dev.url())).toBe(401);
  const refused = await dev.synod(['run', '--', 'true'], { SYNOD_LOCAL_DIR: directory });
  expect(refused).toMatchObject({ status: 1, stderr: expect.stringContaining('synod token print') as string });
  await expect(newWorker(dev.addresses, '').start()).rejects.toMatchObject({ code: 'unauthenticated' });

  const agentArgs = ['--id', 'other', '--data', join(directory, 'other'), '--coordinators', address];
  const agent = new AppProcess('worker-agent', 'other', agentArgs, join(directory, 'other.log'));
  cleanUps.push(() => agent.end('SIGTERM'));
  await until('the agent is refused', () => agent.stderr.includes('--cluster-key-file') || undefined);

  const peer = connect(services.PaxosService, address, { insecure: false });
  const registry = connect(services.RegistryService, `127.0.0.1:${dev.basePort}`, { insecure: false });
  cleanUps.push(() => [peer, registry].forEach((client) => client.close()));
  const unidentified = { reason: 'UNIDENTIFIED' };
  await expect(callUnary(peer, 'greet', { nodeId: 'c2' })).rejects.toMatchObject(unidentified);
  await expect(callUnary(registry, 'listNodes', {})).rejects.toMatchObject(unidentified);
  await expect(callUnary(registry, 'deregisterNode', { nodeId: 'w1' })).rejects.toMatchObject(unidentified);
});

it('credentials that the user gives win over the local token, and `token print` serves other programs', async () => {
  const dev = await newDev(1);
  await dev.start();
  const { addresses } = dev;
  const { token } = await newClient({ addresses }).access.createToken({ role: 'reader', name: 'dashboard' });
  await expect(newClient({ addresses, token }).submit(ECHO)).rejects.toMatchObject({ code: 'permissionDenied' });
  await expect(newClient({ addresses, token: '' }).submit(ECHO)).rejects.toMatchObject({ code: 'unauthenticated' });
  expect((await dev.synod(['whoami'], { SYNOD_TOKEN: token })).stdout).toMatch(/^token dashboard/);
  expect((await dev.synod(['whoami'], { SYNOD_TOKEN: '' })).stdout).toMatch(/^token local/);
  const outdated = await dev.synod(['jobs'], { SYNOD_TOKEN: 'synod_of-an-earlier-cluster' });
  expect(outdated).toMatchObject({ status: 1, stderr: expect.stringContaining('synod token print') as string });
  // A job on GitHub Actions that may ask for an identity token has not chosen to sign in to its own test cluster.
  const gitHub = { ACTIONS_ID_TOKEN_REQUEST_URL: dev.url(), ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'unused' };
  expect((await dev.synod(['whoami'], gitHub)).stdout).toMatch(/^token local/);

  const printed = await dev.synod(['token', 'print'], { SYNOD_TOKEN: token });
  expect(printed.stdout).toBe(`${dev.clusterFile.adminToken}\n`);
  expect(await statusOf(dev.url(), printed.stdout.trim())).toBe(200);
  const elsewhere = await dev.synod(['token', 'print', '--address', '127.0.0.1:1']);
  expect(elsewhere).toMatchObject({ status: 3, stdout: '' });
  expect(elsewhere.stderr).toContain(`--address ${addresses[0]}`);
});

it.each(['SIGKILL', 'SIGTERM'] as const)(
  'a stand-in on the ports of a leader that got %s is sent nothing, by clients or by the cluster’s own processes',
  async (signal) => {
    const dev = await newDev(3);
    await dev.start();
    const earlier = newClient({ addresses: dev.addresses });
    await newWorker(dev.addresses).start();
    const { leaderId = '' } = await earlier.clusterStatus();
    const port = dev.basePort + Number(leaderId.slice(1));
    const pid = dev.pidOf(leaderId);
    process.kill(pid, signal);
    // A zombie's other threads may still hold its ports.
    await until('the leader is gone', () => !existsSync(`/proc/${pid}`) || undefined);
    const standIn = await new StandIn().listen(port, port + 100);

    // The other coordinators keep trying to reach the dead one, and would send the cluster key.
    await until('connections from the cluster', () => standIn.closedAt(port) >= 4 || undefined);
    const direct = await dev.synod(['jobs', '--address', `127.0.0.1:${port}`]);
    expect(direct).toMatchObject({ status: 4, stderr: expect.stringContaining('is not serving at') as string });
    expect(await newClient({ addresses: dev.addresses }).run(DOUBLE)).toBe(42);
    expect(await earlier.run(DOUBLE)).toBe(42);
    expect((await dev.synod(['token', 'print', '--link'])).stdout).not.toContain(`:${port + 100}/`);
    expect(standIn.received).toBe('');
  },
);

it('the file of a killed cluster gives no token to the next server on its ports, and doesn’t block that server', async () => {
  const dev = await newDev(1);
  await dev.start();
  const pids = dev.clusterFile.processes.map(({ pid }) => pid);
  await dev.stop('SIGKILL');
  await until('the cluster has ended', () => pids.every(hasEnded) || undefined);

  const args = ['--listen', ...dev.addresses, '--data', join(directory, 'other'), '--access', 'open'];
  const other = new AppProcess('coordinator', 'c1', args, join(directory, 'other.log'));
  cleanUps.push(() => other.end('SIGTERM'));
  await other.ready();
  const client = newClient({ addresses: dev.addresses });
  await client.workers();
  const { refused } = await client.access.report();
  expect(new Set(refused.map(({ reason }) => reason))).toEqual(new Set(['TOKEN_MISSING']));
});

it('a folder is open only while it is started with --access open, and keeps its jobs either way', async () => {
  const dev = await newDev(1);
  await dev.start(['--access', 'open']);
  const client = newClient({ addresses: dev.addresses });
  const { jobId } = await client.submit(ECHO);
  await newWorker(dev.addresses).start();
  expect(await statusOf(dev.url())).toBe(200);
  await dev.stop();

  const starting = dev.start();
  const firstDecision = await until('a request is served or refused', async () => {
    const status = await statusOf(dev.url()).catch(() => 503);
    return status === 503 ? undefined : status;
  });
  expect(firstDecision).toBe(401);
  await starting;
  expect((await client.wait(jobId)).state).toBe('succeeded');
  expect(await client.run(DOUBLE)).toBe(42);
  await expect(client.access.set('open')).rejects.toMatchObject({ facts: { reason: 'TOKENS_REQUIRED' } });
  await dev.stop();

  await dev.start(['--access', 'open']);
  expect(await statusOf(dev.url())).toBe(200);
  expect(await client.run(DOUBLE)).toBe(42);
  expect((await dev.synod(['token', 'print'])).status).toBe(3);
});

it('two local clusters run at once with different tokens, and leave the saved context as it is', async () => {
  const env = { SYNOD_LOCAL_DIR: '', XDG_CONFIG_HOME: '', HOME: directory };
  const first = await newDev(1);
  await first.start([], { env });
  const reader = await first.synod(['token', 'create', '--role', 'reader', '--name', 'saved'], env);
  await first.synod(['login', 'work'], { ...env, SYNOD_TOKEN: reader.stdout.trim() });
  const contexts = join(directory, '.config/synod/contexts');
  const saved = () => readdirSync(contexts).map((name) => readFileSync(join(contexts, name), 'utf8'));
  const before = saved();

  const second = await newDev(1);
  await second.start([], { env });
  await first.stop();
  await first.start([], { env });
  expect(await second.synod(['run', '--', 'echo', 'hi'], env)).toMatchObject({ status: 0, stdout: 'hi\n' });
  expect(await statusOf(first.url(), second.clusterFile.adminToken)).toBe(401);
  expect((await runToEnd(process.execPath, [appMain('cli'), 'whoami'], { env })).stdout).toMatch(/^token saved/);
  expect(saved()).toEqual(before);
});
