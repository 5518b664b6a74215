import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodWorker, type JobOptions, type JobSpec, type SynodWorkerOptions } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { Authority } from '../harness/authority.js';
import { installBun } from '../harness/bun.js';
import { LocalCluster, ROOT, until } from '../index.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';
import { testBlockedPredecessor } from './blocked-predecessor.spec-support.js';

const IDS = ['c1', 'c2', 'c3'];
const LOST_AFTER_MS = 10_000;

function job(handler: string, json: unknown, options: JobOptions = {}): JobSpec {
  return { handler: { handler, json }, lostAfterMs: HANG_LIMIT_MS, ...options };
}

describe('cluster (3 coordinators with TLS and tokens) and a TypeScript worker in a minified bundle', () => {
  let authority: Authority;
  let cluster: LocalCluster;
  let credentials: Pick<SynodWorkerOptions, 'security' | 'token'>;
  let blocking: WorkerProcess;
  let free: SynodWorker | undefined;
  let logFile: string;
  let command: string;
  let commandWith: (options: object, runtime?: string) => string;

  beforeAll(async () => {
    authority = await Authority.create();
    for (const id of IDS) await authority.issue('coordinator', id);
    const security = await authority.issue('client', 'ann');
    const argsOf = (id: string) => authority.flagsOf(id);
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, security, needsTokens: true, argsOf });
    credentials = { security, token: (await cluster.client.access.createToken({ role: 'worker' })).token };

    const bundle = join(cluster.directory, 'worker.cjs');
    const flags = ['--bundle', '--minify', '--keep-names', '--platform=node', '--log-level=error'];
    const source = join(__dirname, 'programs/blocking-worker.ts');
    execFileSync(join(ROOT, 'node_modules/.bin/esbuild'), [source, `--outfile=${bundle}`, ...flags]);
    logFile = join(cluster.directory, 'logs', 'blocking.log');
    commandWith = (options, runtime = process.execPath) => `'${runtime}' '${bundle}' '${JSON.stringify(options)}'`;
    command = commandWith(credentials);
    blocking = new WorkerProcess({ command, workerId: 'blocking', addresses: cluster.addresses, logFile });
    await blocking.untilRegistered(cluster.client);
  });

  afterAll(async () => {
    await blocking.kill();
    await free?.stop({ graceMs: 0 });
    await cluster.stop();
    authority.remove();
  });

  const finished = (jobId: string) => cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
  const run = async (spec: JobSpec) => finished((await cluster.client.submit(spec)).jobId);
  const untilScheduling = (scheduling: string) =>
    until(`the worker to be ${scheduling}`, async () => {
      const worker = await cluster.client.worker('blocking');
      return worker.scheduling === scheduling ? worker : undefined;
    });

  it('the errors of work that a failed attempt left behind do not end the worker', async () => {
    expect((await run(job('abandon', null))).attempts).toMatchObject([{ state: 'failed', message: 'out of paper' }]);
    expect((await run(job('echo', 1))).attempts).toMatchObject([{ state: 'succeeded' }]);
  });

  it.each([
    ['a timer', 'uncaught in a timer'],
    ['a promise', 'uncaught in a promise'],
    ['an event', expect.stringMatching(/^(spawn no-such-program ENOENT|Executable not found)/) as string],
  ])('an uncaught error in %s fails only its attempt, even if the handler never returns', async (where, message) => {
    const { attempts } = await run(job('uncaught', where, { killGraceMs: 100 }));
    expect(attempts).toMatchObject([{ state: 'failed', message }]);
  });

  it('an uncaught error after the end of its attempt is logged, and the worker goes on', async () => {
    expect((await run(job('uncaught', 'a late timer'))).state).toBe('succeeded');
    const warning = /SYNOD_UNCAUGHT_ERROR.*uncaught in a late timer/;
    await until('the warning', async () => warning.test(readFileSync(logFile, 'utf8')) || undefined);
    expect((await run(job('echo', 1))).attempts).toMatchObject([{ state: 'succeeded' }]);
  });

  it('a handler that heeds its signal after an uncaught error is reported without waiting for the grace period', async () => {
    const { attempts } = await run(job('uncaught', 'a promise', { killGraceMs: 10 * HANG_LIMIT_MS }));
    expect(attempts).toMatchObject([{ state: 'failed', message: 'uncaught in a promise' }]);
  });

  it('a blocked worker gives back what has not started, and keeps its job when the leader dies', async () => {
    const { client } = cluster;
    const releaseFile = join(cluster.directory, 'release');
    const [blockerId = '', queuedId = ''] = await client.submitMany([
      job('block', releaseFile, { lostAfterMs: LOST_AFTER_MS }),
      job('echo', 1, { mode: 'atMostOnce' }),
    ]);
    const { coordinatorId } = await untilScheduling('draining');
    free = new SynodWorker({
      ...credentials,
      addresses: cluster.addresses,
      workerId: 'free',
      handlers: { echo: () => 1 },
    });
    await free.start();
    expect(await finished(queuedId)).toMatchObject({
      lostAttempts: 0,
      attempts: [
        { workerId: 'blocking', state: 'lost', errorType: 'notStarted' },
        { workerId: 'free', state: 'succeeded' },
      ],
    });
    expect((await client.get(blockerId)).state).toBe('running');

    // The standby thread must find another coordinator, and another leader too.
    await until('the leader to hold the session', async () => {
      if ((await cluster.leader()) === coordinatorId) return true;
      await client.transferLeadership(coordinatorId);
      return undefined;
    });
    await cluster.process(coordinatorId).end('SIGKILL');
    const afterLease = await run(job('echo', 1, { delayMs: LOST_AFTER_MS + 1_000 }));
    expect(afterLease.attempts).toMatchObject([{ workerId: 'free' }]);

    writeFileSync(releaseFile, '');
    expect((await finished(blockerId)).attempts).toMatchObject([{ workerId: 'blocking', state: 'succeeded' }]);
    await untilScheduling('active');
    expect(readFileSync(logFile, 'utf8').match(/job \S+ on worker blocking was .*/g)).toEqual([
      expect.stringContaining(`job ${queuedId} on worker blocking was lost: the worker's event loop was blocked`),
    ]);
  });

  it('the standby thread does not keep a stopped worker alive', async () => {
    blocking.signal('SIGTERM');
    expect(await blocking.untilExited()).toBe(0);
  });

  describe('with a unique key', () => testBlockedPredecessor(() => ({ cluster, command, credentials }), 0));

  it("on Bun, a handler's uncaught error fails only its attempt, and the program's own ends the process", async () => {
    const onBun = commandWith(credentials, installBun());
    blocking = new WorkerProcess({ command: onBun, workerId: 'bun', addresses: cluster.addresses, logFile });
    await blocking.untilRegistered(cluster.client);
    for (const where of ['a timer', 'a promise']) {
      const { attempts } = await run(job('uncaught', where, { killGraceMs: 100 }));
      expect(attempts).toMatchObject([{ workerId: 'bun', state: 'failed', message: `uncaught in ${where}` }]);
    }
    blocking.signal('SIGUSR2');
    expect(await blocking.untilExited()).toBe(1);
  });

  it("an uncaught error of the program itself still ends its process, also after one of a handler's", async () => {
    blocking = new WorkerProcess({ command, workerId: 'crashing', addresses: cluster.addresses, logFile });
    await blocking.untilRegistered(cluster.client);
    expect((await run(job('uncaught', 'a promise'))).state).toBe('failed');
    blocking.signal('SIGHUP');
    expect(await blocking.untilExited()).toBe(1);
  });

  it("without the safeguard uncaught-errors, a handler's uncaught error ends the process", async () => {
    const options = { ...credentials, disableSafeguards: ['uncaught-errors'] };
    const { addresses } = cluster;
    blocking = new WorkerProcess({ command: commandWith(options), workerId: 'unguarded', addresses, logFile });
    await blocking.untilRegistered(cluster.client);
    await cluster.client.submit(job('uncaught', 'a timer'));
    expect(await blocking.untilExited()).toBe(1);
  });
});
