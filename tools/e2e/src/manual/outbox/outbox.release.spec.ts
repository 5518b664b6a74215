import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { Job } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../../harness/cluster.js';
import { killOnExit } from '../../harness/leftovers.js';
import { findPostgres, Postgres } from '../../harness/postgres.js';
import { ownEnv, runToEnd } from '../../harness/processes.js';
import { untilPasses } from '../../harness/until.js';
import { createWorkDirectory } from '../../harness/work-directory.js';
import { PROJECTS } from './projects.js';

interface Database {
  connect(): Promise<void>;
  query(text: string): Promise<{ rows: unknown[] }>;
  end(): Promise<void>;
}

interface Order {
  readonly id: number;
  readonly queue: string;
  readonly rollBack?: boolean;
}

/** The package has no types of its own. */
const pg = jest.requireActual<{ Client: new (url: string) => Database }>('pg');

/** While a test holds this advisory lock, relays wait between submitting a row and deleting it. */
const DELETE_LOCK = -1;
const DELETE_TRIGGER = `
  CREATE FUNCTION wait_for_test() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN PERFORM pg_advisory_xact_lock_shared(${DELETE_LOCK}); RETURN NULL; END';
  CREATE TRIGGER wait_for_test BEFORE DELETE ON outbox EXECUTE FUNCTION wait_for_test()`;
const WAITING_SESSIONS = `pg_locks WHERE locktype = 'advisory' AND NOT granted`;

const found = findPostgres();
const programs = 'path' in found ? found.path : '';

function payloadOf({ spec }: Job): { order: number } {
  return JSON.parse(new TextDecoder().decode(spec.handler?.payload)) as { order: number };
}

for (const project of PROJECTS) {
  const { name, interpreter = '' } = project;

  (interpreter && programs ? describe : describe.skip)(`examples/outbox (needs ${name} and Postgres)`, () => {
    const relays: { kill(): Promise<unknown> }[] = [];
    let directory: string;
    let postgres: Postgres;
    let cluster: LocalCluster;
    let database: Database;
    let env: NodeJS.ProcessEnv;

    const sql = async (text: string) => (await database.query(text)).rows;
    const count = async (rows: string) => (await sql(`SELECT FROM ${rows}`)).length;
    const untilCount = (rows: string, expected: number) =>
      untilPasses(`${expected} of ${rows}`, async () => expect(await count(rows)).toBe(expected));
    const skipRetryDelay = () => sql('UPDATE outbox SET next_try_at = created_at WHERE next_try_at > now()');
    const placeOrders = (...orders: Order[]) => run(...project.placeOrdersArgs, JSON.stringify(orders));

    async function run(...args: string[]): Promise<void> {
      const { status, stdout, stderr } = await runToEnd(interpreter, args, { cwd: directory, env });
      if (status !== 0) throw new Error(`${args.join(' ')} failed:\n${stdout}${stderr}`);
    }

    function startRelay(): void {
      const log = openSync(join(directory, 'relay.log'), 'a');
      const child = spawn(interpreter, project.relayArgs, { cwd: directory, env, stdio: ['ignore', log, log] });
      closeSync(log);
      killOnExit(child);
      const exited = once(child, 'exit');
      relays.push({
        kill() {
          child.kill('SIGKILL');
          return exited;
        },
      });
    }

    async function killRelays(): Promise<void> {
      const exits = await Promise.all(relays.splice(0).map((relay) => relay.kill()));
      for (const exit of exits) expect(exit).toEqual([null, 'SIGKILL']);
      // Postgres would otherwise finish a statement that a dead relay has already sent.
      await sql(`
        SELECT pg_terminate_backend(pid, ${HANG_LIMIT_MS}) FROM pg_stat_activity
        WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()`);
    }

    async function jobsIn(queue: string): Promise<Job[]> {
      const jobs: Job[] = [];
      for await (const { jobId } of cluster.client.list({ queue })) jobs.push(await cluster.client.get(jobId));
      return jobs;
    }

    async function submittedOrders(queue: string): Promise<number[]> {
      return (await jobsIn(queue)).map((job) => payloadOf(job).order).sort((a, b) => a - b);
    }

    beforeAll(async () => {
      directory = createWorkDirectory('synod-outbox-');
      postgres = await Postgres.start(programs);
      cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
      env = { ...ownEnv(), ...postgres.env, ...project.env(cluster) };
      database = new pg.Client(`postgres://${env.PGUSER}@${env.PGHOST}:${env.PGPORT}/${env.PGDATABASE}`);
      await database.connect();
      await project.install({ directory, run, sql });
      await sql(DELETE_TRIGGER);
    });

    afterEach(async () => {
      await killRelays();
      await sql('SELECT pg_advisory_unlock_all(); TRUNCATE outbox');
    });

    afterAll(async () => {
      await database?.end();
      await Promise.all([cluster?.stop(), postgres?.stop()]);
    });

    it('each committed row becomes one job, and no rolled-back row does, while two relays are killed repeatedly', async () => {
      const queue = 'killed';
      const committed: number[] = [];
      for (let round = 0; round < 3; round++) {
        const orders = Array.from({ length: 120 }, (_, i) => ({ id: round * 1000 + i, queue, rollBack: i % 3 === 0 }));
        await placeOrders(...orders);
        committed.push(...orders.filter(({ rollBack }) => !rollBack).map(({ id }) => id));

        await sql(`SELECT pg_advisory_lock(${DELETE_LOCK})`);
        startRelay();
        startRelay();
        await untilCount(WAITING_SESSIONS, 2);
        await killRelays();
        await sql(`SELECT pg_advisory_unlock(${DELETE_LOCK})`);
        // The surplus proves that a relay died between submitting and deleting: an order has both a job and a row.
        const rowsLeft = await count('outbox');
        expect((await jobsIn(queue)).length + rowsLeft).toBeGreaterThan(committed.length);

        // The next two relays are killed wherever they happen to be.
        await skipRetryDelay();
        startRelay();
        startRelay();
        await untilPasses('a deleted row', async () => expect(await count('outbox')).toBeLessThan(rowsLeft));
        await killRelays();
      }

      await skipRetryDelay();
      startRelay();
      await untilCount('outbox', 0);
      expect(await submittedOrders(queue)).toEqual(committed);
    });

    it('a row that two relays hold at once becomes one job, with its payload and options', async () => {
      await placeOrders({ id: 1, queue: 'shared' });
      await sql(`SELECT pg_advisory_lock(${DELETE_LOCK})`);
      startRelay();
      await untilCount(WAITING_SESSIONS, 1);
      await skipRetryDelay();
      startRelay();
      await untilCount(WAITING_SESSIONS, 2);
      await sql(`SELECT pg_advisory_unlock(${DELETE_LOCK})`);
      await untilCount('outbox', 0);

      const jobs = await jobsIn('shared');
      expect(jobs.map(payloadOf)).toEqual([{ order: 1, note: 'thé\0茶' }]);
      expect(jobs[0]?.spec).toMatchObject({ startToCloseTimeoutMs: 90_500, runAtMs: Date.UTC(2100, 0, 1) });
    });

    it('a row that commits after a later row is submitted, but not before its commit', async () => {
      const queue = 'late';
      startRelay();
      await sql('SELECT pg_advisory_lock(1)');
      const slowTransaction = placeOrders({ id: 1, queue });
      await untilCount(WAITING_SESSIONS, 1);
      await placeOrders({ id: 2, queue });
      await untilCount('outbox', 0);
      expect(await submittedOrders(queue)).toEqual([2]);

      await sql('SELECT pg_advisory_unlock(1)');
      await slowTransaction;
      await untilCount('outbox', 0);
      expect(await submittedOrders(queue)).toEqual([1, 2]);
    });

    it('a refused row keeps its error, blocks no other row, and is submitted once the cluster accepts it', async () => {
      const capQueue = async (cap: string) =>
        expect(await cluster.cli(['queue', 'set', 'capped', '--max-unfinished', cap])).toMatchObject({ status: 0 });
      await capQueue('1');
      await placeOrders(
        { id: 1, queue: 'not a name!' },
        { id: 2, queue: 'capped' },
        { id: 3, queue: 'capped' },
        { id: 4, queue: 'open' },
      );
      startRelay();
      await untilCount('outbox', 2);
      expect(await count(`outbox WHERE last_error LIKE '%queue%'`)).toBe(2);
      expect(await submittedOrders('open')).toEqual([4]);

      await capQueue('2');
      await skipRetryDelay();
      await untilCount('outbox', 1);
      expect(await submittedOrders('capped')).toEqual([2, 3]);
      expect(await count(`outbox WHERE job::text LIKE '%not a name!%'`)).toBe(1);
    });

    it('a row whose key may have expired is kept back until a person releases it', async () => {
      const queue = 'old';
      await placeOrders({ id: 1, queue });
      await sql(`UPDATE outbox SET created_at = created_at - interval '24 hours'`);
      await placeOrders({ id: 2, queue });
      await sql(`UPDATE outbox SET created_at = created_at - interval '143 hours'`);
      startRelay();
      await untilCount('outbox WHERE next_try_at IS NOT NULL', 0);
      expect(await submittedOrders(queue)).toEqual([2]);

      await sql('UPDATE outbox SET created_at = now(), next_try_at = now()');
      await untilCount('outbox', 0);
      expect(await submittedOrders(queue)).toEqual([1, 2]);
    });
  });
}
