import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, cpSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import type { Job } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../harness/cluster.js';
import { killOnExit } from '../harness/leftovers.js';
import { freePorts } from '../harness/ports.js';
import { findPostgres, Postgres } from '../harness/postgres.js';
import { ROOT, runToEnd } from '../harness/processes.js';
import { until } from '../harness/until.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { PACKAGE, PYTHON } from './python.spec-support.js';

/** Additions to the copy of the example: further ways to use the database, and a deadline for a busy machine. */
const EXTRA_SETTINGS = `
SYNOD["DEADLINE"] = timedelta(minutes=2)
POOLS = {"pooled": {"min_size": 8}, "default_pool": True, "on_demand": {"min_size": 0, "max_size": 2, "timeout": 600}}
for alias, pool in POOLS.items():
    DATABASES[alias] = {**DATABASES["default"], "CONN_MAX_AGE": 0, "OPTIONS": {"pool": pool}}
`;
const EXTRA_TASKS = `
import logging
from concurrent.futures import ThreadPoolExecutor
from logging.handlers import BufferingHandler

from django.db import connections

import synod
from shop.models import Order

threads = ThreadPoolExecutor(1)
pool_log = BufferingHandler(10_000)
logging.getLogger("psycopg.pool").addHandler(pool_log)
logging.getLogger("psycopg.pool").setLevel(logging.INFO)

@synod.task(name="plain")
def count(database):
    return Order.objects.using(database).count()

@synod.task(name="threaded")
def count_in_thread(database):
    return threads.submit(Order.objects.using(database).count).result()

@synod.task(name="async")
async def count_async(database):
    return await Order.objects.using(database).acount()

@synod.task(name="broken")
def count_broken_connections(database):
    pool_log.flush()
    connections[database].ensure_connection()
    return sum(record.getMessage().startswith("connection failed check") for record in pool_log.buffer)
`;

interface Span {
  readonly name: string;
  readonly context: { readonly trace_id: string; readonly span_id: string };
  readonly parent_id: string | null;
  readonly attributes: Readonly<Record<string, unknown>>;
}

const found = findPostgres();
const programs = 'path' in found ? found.path : undefined;

(PYTHON && programs ? describe : describe.skip)('examples/django (needs Python and Postgres)', () => {
  const processes: ChildProcess[] = [];
  const envelopes: string[] = [];
  const sentry = createServer((request, response) => {
    buffer(request)
      .then((body) => (request.headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body))
      .then((body) => envelopes.push(body.toString()))
      .then(() => response.end('{}'))
      .catch(() => response.destroy());
  });
  let directory: string;
  let cluster: LocalCluster | undefined;
  let postgres: Postgres | undefined;
  let env: NodeJS.ProcessEnv = {};
  let site: string;

  async function run(command: string, ...args: string[]): Promise<string> {
    const { status, stdout, stderr } = await runToEnd(command, args, { cwd: directory, env });
    if (status !== 0) throw new Error(`${args.join(' ')} failed:\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  const python = (...args: string[]) => run(join(directory, '.venv/bin/python'), ...args);

  function startCommand(name: string, ...args: string[]): void {
    const log = openSync(join(directory, `${name}.log`), 'a');
    const child = spawn(join(directory, '.venv/bin/python'), ['manage.py', name, ...args], {
      cwd: directory,
      env: { ...process.env, ...env },
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    killOnExit(child);
    processes.push(child);
  }

  async function install(): Promise<void> {
    cpSync(join(ROOT, 'examples/django'), directory, { recursive: true, filter: (path) => !path.endsWith('.venv') });
    appendFileSync(join(directory, 'config/settings.py'), EXTRA_SETTINGS);
    writeFileSync(join(directory, 'shop/counting.py'), EXTRA_TASKS);
    await run(PYTHON, '-m', 'pip', 'wheel', '--no-deps', '--wheel-dir', 'wheels', join(ROOT, PACKAGE));
    const wheels = readdirSync(join(directory, 'wheels')).map((name) => join('wheels', name));
    await run(PYTHON, '-m', 'venv', '--without-pip', '.venv');
    const packages = [...wheels, '-r', 'requirements.txt', 'psycopg-pool==3.3.4'];
    await run(PYTHON, '-m', 'pip', '--python', '.venv/bin/python', 'install', '--no-compile', ...packages);
  }

  beforeAll(async () => {
    directory = createWorkDirectory('synod-django-');
    await install();
    postgres = await Postgres.start(programs ?? '');
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
    await once(sentry.listen(0, '127.0.0.1'), 'listening');
    env = {
      ...postgres.env,
      SYNOD_ADDRESS: cluster.httpOf('c1'),
      SENTRY_DSN: `http://key@127.0.0.1:${(sentry.address() as AddressInfo).port}/1`,
      SPANS_FILE: join(directory, 'spans.jsonl'),
    };
    await python('manage.py', 'migrate');
    const [port = 0] = await freePorts(1);
    site = `http://127.0.0.1:${port}`;
    startCommand('runserver', '--noreload', `127.0.0.1:${port}`);
    startCommand('synod_worker', '--processes=1', '--concurrency=3', `--address=${cluster.addresses.join(',')}`);
    await until('the web server', async () => (await fetch(site)).text());
  });

  afterAll(async () => {
    for (const child of processes.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null)) {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    sentry.close().closeAllConnections();
    await Promise.all([postgres?.stop(), cluster?.stop()]);
  });

  function client() {
    if (cluster === undefined) throw new Error('the cluster has not started');
    return cluster.client;
  }

  /** Each request has a connection of its own, and so a new thread and database connection in the web server. */
  function request(path: string, form?: Record<string, string>): Promise<Response> {
    const post = form && { method: 'POST', body: new URLSearchParams(form) };
    return fetch(`${site}${path}`, { ...post, headers: { connection: 'close' } });
  }

  const order = (fields: Record<string, string> = {}) =>
    request('/orders', { product: 'tea', quantity: '2', currency: 'EUR', ...fields });

  async function receiptJobIds(): Promise<string[]> {
    const jobIds = [];
    for await (const job of client().list({ queue: 'receipts' })) jobIds.push(job.jobId);
    return jobIds;
  }

  /** Places an order, and returns its id and its finished job. */
  async function orderAndWait(fields: Record<string, string> = {}): Promise<{ id: number; job: Job }> {
    const earlier = await receiptJobIds();
    const response = await order(fields);
    expect(response.status).toBe(201);
    const { id } = (await response.json()) as { id: number };
    const jobId = (await receiptJobIds()).find((candidate) => !earlier.includes(candidate)) ?? '';
    return { id, job: await client().wait(jobId, { timeoutMs: HANG_LIMIT_MS }) };
  }

  it('passes its own tests, and has no missing migration', async () => {
    expect(await python('manage.py', 'test')).toContain('Ran 3 tests');
    await python('manage.py', 'makemigrations', '--check');
  });

  it('submits a job for a committed order, and none for one that is rolled back', async () => {
    expect((await order({ quantity: '11' })).status).toBe(409);
    const { id, job } = await orderAndWait();

    expect(await receiptJobIds()).toEqual([job.jobId]);
    expect(await (await request(`/orders/${id}`)).json()).toEqual({ id, receipt: '2 x tea: 8 EUR' });
  });

  async function runTask(handler: string, database: string): Promise<Job> {
    const { jobId } = await client().submit({
      handler: { handler, payload: Buffer.from(JSON.stringify({ database })) },
    });
    return client().wait(jobId, { timeoutMs: HANG_LIMIT_MS });
  }

  async function restartPostgres(): Promise<void> {
    await postgres?.stop();
    await postgres?.start();
  }

  it('fails no job after Postgres has restarted, however the job gets its connection', async () => {
    async function failures(): Promise<string[]> {
      const running = ['default', 'pooled', 'default_pool'].flatMap((database) =>
        ['plain', 'threaded', 'async'].map((handler) => runTask(handler, database)),
      );
      const jobs = [...(await Promise.all(running)), (await orderAndWait()).job];
      return jobs.filter(({ state }) => state !== 'succeeded').map(({ attempts }) => attempts[0]?.message ?? '');
    }
    expect(await failures()).toEqual([]);

    await restartPostgres();

    expect(await failures()).toEqual([]);
  });

  // From the second broken connection on, the pool would pause before it tries the next.
  it('lets a job meet only one broken connection of a pool', async () => {
    await runTask('broken', 'pooled');
    await restartPostgres();

    const { attempts } = await runTask('broken', 'pooled');

    expect(Buffer.from(attempts[0]?.result ?? []).toString()).toBe('1');
  });

  it('keeps reconnecting a pool, without backing off, while a job waits for Postgres', async () => {
    const rounds = () => readFileSync(join(directory, 'synod_worker.log'), 'utf8').split('reconnection attempt').length;
    const roundsBefore = rounds();
    await postgres?.stop();

    const job = runTask('plain', 'on_demand');
    await until('two rounds of reconnecting', () => rounds() >= roundsBefore + 2 || undefined);
    await postgres?.start();

    expect((await job).state).toBe('succeeded');
  });

  it('reports the exception of a task to Sentry', async () => {
    const { job } = await orderAndWait({ currency: 'XXX' });

    expect(job.state).toBe('failed');
    const envelope = await until('the event', () => envelopes.find((text) => text.includes(`"${job.jobId}"`)));
    expect(envelope).toMatch(/"type": ?"KeyError"/);
    expect(envelope).toMatch(/"function": ?"write_receipt"/);
  });

  it('records one trace from the request to the task', async () => {
    const { job } = await orderAndWait();

    const names = await until('the spans', () => {
      const lines = readFileSync(join(directory, 'spans.jsonl'), 'utf8').trim().split('\n');
      const spans = lines.map((line) => JSON.parse(line) as Span);
      const task = spans.find(
        ({ name, attributes }) => name.startsWith('process') && attributes['synod.job.id'] === job.jobId,
      );
      const trace = spans.filter(({ context }) => context.trace_id === task?.context.trace_id);
      const submission = trace.find(({ context }) => context.span_id === task?.parent_id);
      const web = trace.find(({ context }) => context.span_id === submission?.parent_id);
      return web && [web.name, submission?.name, task?.name];
    });
    expect(names).toEqual(['POST orders', 'send receipts', 'process shop.tasks.write_receipt']);
  });
});
