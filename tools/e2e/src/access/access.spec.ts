import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SynodClient, SynodWorker } from '@synod/client';
import type { NewToken, TokenRequest } from '@synod/client';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { LocalCluster, SteadyLoad, until } from '../index.js';

const TRUE = { exec: { command: 'true' } };

describe('cluster (3 coordinators with a cluster key) that goes from open to tokens', () => {
  const home = mkdtempSync(join(tmpdir(), 'synod-access-'));
  const closers: (() => unknown)[] = [];
  let cluster: LocalCluster;
  beforeAll(async () => {
    const key = join(home, 'cluster.key');
    writeFileSync(key, 'k'.repeat(32), { mode: 0o600 });
    cluster = await LocalCluster.start({
      coordinators: 3,
      joining: 2,
      agents: 1,
      argsOf: () => ['--cluster-key-file', key],
      runCli: runCliInProcess,
    });
  });
  afterEach(async () => {
    for (const close of closers.splice(0)) await close();
  });
  afterAll(async () => {
    await cluster.stop();
    rmSync(home, { recursive: true });
  });

  const create = (request: TokenRequest) => cluster.client.access.createToken(request);
  function clientOf(token: string, id = 'c1'): SynodClient {
    const client = new SynodClient({ addresses: [cluster.addressOf(id)], token });
    closers.push(() => client.close());
    return client;
  }
  const refusedFor = (reason: string) => ({ facts: { reason } });

  it('stays open when a coordinator restarts with --access tokens, and says so in its log and the status', async () => {
    const status = async () => (await cluster.cli(['cluster', 'status'])).stdout;
    expect(await status()).not.toContain('only to a new cluster');
    await cluster.process('c3').end('SIGTERM');
    const restarted = await cluster.startMember('c3', ['--access', 'tokens']);
    await until('the warning', () => restarted.stderr.includes('--access tokens applies only to a new') || undefined);
    await expect(clientOf('', 'c3').queues.list()).resolves.toBeDefined();
    await cluster.allHealthy();
    expect(await status()).toMatch(/^c3: --access tokens .* is open to anyone/m);
  });

  it('reports which callers would be denied, and then fails no request that has a token', async () => {
    const { token } = JSON.parse(
      (await cluster.cli(['token', 'create', '--role', 'submitter', '--name', 'deploy', '-o', 'json'])).stdout,
    ) as NewToken;
    const load = new SteadyLoad({ addresses: cluster.addresses, clients: 3, intervalMs: 250, spec: TRUE, token });
    closers.push(() => load.abort());
    load.start();
    // Read from coordinator c2 first. The read waits until c2 has caught up with the log, so c2 then knows the new
    // access token.
    await clientOf('', 'c2').queues.list();
    await clientOf(token, 'c2').queues.pause('other');
    expect((await cluster.cli(['cluster', 'access', 'report'])).stdout).toMatch(
      /token deploy .* WRONG_ROLE +pauseQueue +\d+ +c2/,
    );
    cluster.useToken((await cluster.cli(['cluster', 'access', 'tokens'])).stdout.trim());
    const before = load.jobIds.length;
    for (const id of cluster.coordinatorIds())
      await expect(clientOf('', id).queues.list()).rejects.toMatchObject(refusedFor('TOKEN_MISSING'));
    await until('more jobs', () => load.jobIds.length > before + 5 || undefined);
    await load.stop();
    expect(load.failures).toEqual([]);
    const job = await cluster.client.wait(load.jobIds.at(-1) ?? '');
    expect(`${job.state} ${job.principal}`).toMatch(/^succeeded token deploy /);
  });

  it('applies a revocation at once on a coordinator that was stopped meanwhile, and ends the streams there', async () => {
    const leader = await cluster.leader();
    const behind = leader === 'c3' ? 'c2' : 'c3';
    const { token, id } = await create({ role: 'submitter' });
    const client = clientOf(token, behind);
    await client.queues.list();
    const events = await fetch(`${cluster.httpOf(behind)}/v1/events`, {
      headers: { authorization: `Bearer ${token}` },
    });
    const cutOff = events.text().then(
      () => false,
      () => true,
    );
    const watching = client
      .watchEvents({ types: ['jobReopened'] })
      .next()
      .catch((error: unknown) => error);
    process.kill(cluster.process(behind).pid, 'SIGSTOP');
    await clientOf(cluster.token, leader).access.revokeToken(id);
    const tries = Promise.allSettled([client.queues.list(), client.submit(TRUE)]);
    process.kill(cluster.process(behind).pid, 'SIGCONT');
    expect(await tries).toMatchObject(Array(2).fill({ reason: { code: 'unauthenticated' } }));
    expect(await watching).toMatchObject(refusedFor('TOKEN_REVOKED'));
    expect([events.status, await cutOff]).toEqual([200, true]);
  });

  it('has the leader check the token of a forwarded request, and records the request', async () => {
    const follower = (await cluster.leader()) === 'c3' ? 'c2' : 'c3';
    const { token, id } = await create({ role: 'admin' });
    await expect(clientOf(token, follower).inviteMember()).resolves.toHaveProperty('token');
    expect(await cluster.client.access.audit({ principal: id }).next()).toMatchObject({
      value: { detail: 'invitation' },
    });
    // This client has the cluster key but no token. It mimics a lagging coordinator that doesn't know that tokens are
    // now required.
    const bare = new SynodClient({
      addresses: [cluster.addressOf('c1')],
      token: '',
      security: { clusterKeyFile: join(home, 'cluster.key') },
    });
    closers.push(() => bare.close());
    await expect(bare.removeMember('c2')).rejects.toMatchObject(refusedFor('TOKEN_MISSING'));
  });

  it('gives a handler worker the jobs of its token’s queues alone, and ends it with its token', async () => {
    const { token, id } = await create({ role: 'worker', queues: ['red'] });
    const workerAs = (workerId: string): SynodWorker => {
      const worker = new SynodWorker({
        addresses: cluster.addresses,
        token,
        workerId,
        handlers: { echo: () => Promise.resolve(1) },
      });
      closers.push(() => worker.stop({ graceMs: 0 }));
      return worker;
    };
    await expect(workerAs('w1').start()).rejects.toMatchObject(refusedFor('OTHER_NAME'));
    const red = clientOf((await create({ role: 'submitter', queues: ['red'] })).token);
    const jobOf = (queue: string) => ({ queue, handler: { handler: 'echo' } });
    const blue = await cluster.client.submit(jobOf('blue'));
    const { jobId } = await red.submit(jobOf('red'));
    const end = red.wait(jobId);
    const worker = workerAs('h1');
    await worker.start();
    expect(await end).toMatchObject({ state: 'succeeded' });
    expect((await cluster.client.explain(blue.jobId)).summary).toContain('tokens for other queues than blue');
    const stopped = worker.stopped.catch((error: unknown) => error);
    await cluster.client.access.revokeToken(id);
    expect(await stopped).toMatchObject(refusedFor('TOKEN_REVOKED'));
  });

  it('lets a user with write access to a coordinator’s directory log in, names them, and restores what they deleted', async () => {
    const env = { XDG_CONFIG_HOME: home, SYNOD_TOKEN: '' };
    const synod = async (...words: string[]) =>
      (await cluster.cli(words, { env: { ...env, SYNOD_ADDRESS: '' } })).stdout;
    await expect(clientOf('').access.bootstrapToken(home)).rejects.toMatchObject(refusedFor('PROOF_MISSING'));
    const { stdout: stdin } = await cluster.cli(['token', 'bootstrap', '--data', cluster.dataOf('c2')], { env });
    expect((await cluster.cli(['login', 'prod'], { env, stdin })).stdout).toMatch(
      /^the context is prod: token bootstrap .* role admin/,
    );
    expect(statSync(join(home, 'synod/contexts/prod.yaml')).mode & 0o777).toBe(0o600);
    const otherAddress = cluster.addressOf('c1').replace('127.0.0.1', 'localhost');
    expect((await cluster.cli(['whoami', '--address', otherAddress], { env })).stderr).toContain('needs a token');

    const { schedules } = cluster.client;
    await schedules.set('nightly', { cron: '0 2 * * *', timeZone: 'Europe/Berlin', job: TRUE });
    const { spec } = await schedules.get('nightly');
    await synod('schedule', 'delete', 'nightly');
    const audit = await synod('audit', '--since', '1h');
    expect(audit).toMatch(/user \d+ on the host of c2 +127.0.0.1 +created token/);
    const [, record = ''] = /^ *(\d+) .*deleted schedule nightly/m.exec(audit) ?? [];
    writeFileSync(join(home, 'back.yaml'), await synod('audit', '--former', record));
    await synod('submit', join(home, 'back.yaml'));
    expect((await schedules.get('nightly')).spec).toEqual(spec);
    expect(await synod('schedule', 'show', 'nightly')).toMatch(/^deleted by token bootstrap .* from 127.0.0.1/m);
  });

  it('has the setting, the tokens and the audit on a new member and in a backup, and no secret in a log', async () => {
    const deletedAt = async (id: string) => {
      await expect(clientOf('', id).queues.list()).rejects.toMatchObject(refusedFor('TOKEN_MISSING'));
      const actions: string[] = [];
      for await (const { action } of clientOf(cluster.token, id).access.audit({ target: 'nightly', pageSize: 2 }))
        actions.push(action);
      return actions;
    };
    await cluster.joinCoordinator('c4');
    expect(await deletedAt('c4')).toEqual(['set', 'deleted', 'set']);
    expect(await cluster.cli(['cluster', 'backup', join(home, 'backup')])).toMatchObject({ status: 0 });
    await cluster.startMember('c5', ['--restore', join(home, 'backup')]);
    expect(await deletedAt('c5')).toEqual(['set', 'deleted', 'set']);
    const refusals = readFileSync(join(cluster.dataOf('c1'), 'refusals.log'), 'utf8');
    expect([refusals, ...[...cluster.processes.values()].map(({ stderr }) => stderr)].join()).not.toMatch(
      /synod_[\w-]{43}/,
    );
  });
});
