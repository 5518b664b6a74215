// Handlers that use popular libraries in the ordinary way get no wrong value, and no warning, delay or stopped job
// beyond what docs/reference/safeguards.md states. A failure here calls for a better rule, not one for that library.
import { join } from 'node:path';
import { findPostgres, Postgres } from '../harness/postgres.js';
import { hasEnded, LocalCluster, ROOT, until } from '../index.js';
import { findPython, nodeCommand, pythonCommand } from '../worker-conformance/commands.js';
import { ShopWorker, type Outcome } from './shop-worker.js';
import { StockService } from './stock-service.js';

const PROGRAMS = join(ROOT, 'tools/e2e/src/ordinary-programs/programs');

/** Each handler reads a quantity from a text with the help of its library. */
const GOOD = '21';
/** The library does its work, and then the handler throws. */
const NEGATIVE = '-1';
/** The library throws. */
const NO_NUMBER = 'many';

/** What a library creates on first use is then created by an attempt that fails. */
const FAILURE_FIRST = [NEGATIVE, GOOD, NO_NUMBER, GOOD];
const SUCCESS_FIRST = [GOOD, NEGATIVE, NO_NUMBER, GOOD];

/** A handler, the type of its library's error, and the texts that it gets in turn. */
type Use = readonly [handler: string, libraryError: string, texts?: readonly string[]];

const PYTHON_USES: Readonly<Record<string, readonly Use[]>> = {
  tqdm: [
    ['with_tqdm.progress_bar', 'ValueError'],
    ['with_tqdm.threads', 'ValueError'],
  ],
  joblib: [['with_joblib.processes', 'ValueError']],
  late_import: [['with_late_import.threads', 'ValueError']],
  multiprocessing: [
    ['with_multiprocessing.pool', 'ValueError'],
    ['with_multiprocessing.fork_server_pool', 'ValueError'],
    ['with_multiprocessing.executor', 'ValueError'],
    ['with_multiprocessing.lazy_executor', 'ValueError'],
  ],
  sqlalchemy: [
    ['with_sqlalchemy.engine_at_import', 'DataError'],
    ['with_sqlalchemy.lazy_engine', 'DataError'],
  ],
  psycopg: [
    ['with_psycopg.pool_at_import', 'InvalidTextRepresentation'],
    ['with_psycopg.lazy_pool', 'InvalidTextRepresentation'],
    ['with_psycopg.async_pool_at_start', 'InvalidTextRepresentation'],
  ],
  boto3: [
    ['with_boto3.client_at_import', 'NoSuchKey'],
    ['with_boto3.lazy_client', 'ClientError'],
  ],
  requests: [
    ['with_requests.session_at_import', 'HTTPError'],
    ['with_requests.lazy_session_in_threads', 'HTTPError'],
  ],
  browser: [
    ['with_browser.browser_at_import', 'PageError'],
    ['with_browser.lazy_browser', 'PageError', SUCCESS_FIRST],
  ],
};

const NODE_USES: Readonly<Record<string, readonly Use[]>> = {
  pg: [
    ['pg.poolAtImport', 'error'],
    ['pg.lazyPool', 'error'],
  ],
  undici: [
    ['undici.agentAtImport', 'HttpError'],
    ['undici.manyCallsOfLazyPool', 'HttpError'],
    ['undici.manyFetches', 'HttpError'],
  ],
  esbuild: [['esbuild.transform', 'Error']],
  browser: [
    ['browser.atImport', 'PageError'],
    ['browser.lazyWithUnref', 'PageError'],
    ['browser.lazy', 'PageError', SUCCESS_FIRST],
  ],
};

const CLEAN_STOP = { status: 0, warnings: [] };

function failedWith(errorType: string): Outcome {
  return { attempts: [`failed ${errorType}`] };
}

async function expectRightOutcomes(worker: ShopWorker, [handler, libraryError, texts = FAILURE_FIRST]: Use) {
  const expected: Readonly<Record<string, Outcome>> = {
    [GOOD]: { result: Number(GOOD) },
    [NEGATIVE]: failedWith('NegativeQuantityError'),
    [NO_NUMBER]: failedWith(libraryError),
  };
  for (const text of texts) {
    expect([handler, text, await worker.run(handler, { text })]).toEqual([handler, text, expected[text]]);
  }
}

/** Runs the handlers, and checks that one process runs them all. */
async function expectOneProcessToRun(worker: ShopWorker, uses: readonly Use[]): Promise<number> {
  const pid = await worker.pid();
  for (const use of uses) {
    await expectRightOutcomes(worker, use);
    expect({ after: use[0], pid: await worker.pid() }).toEqual({ after: use[0], pid });
  }
  return pid;
}

async function expectToBeLeftAlone(worker: ShopWorker, uses: readonly Use[]): Promise<void> {
  const neighbour = await worker.startNeighbour();
  const pid = await expectOneProcessToRun(worker, uses);
  expect(await neighbour.finish()).toEqual({ result: pid });
  expect(await worker.stop()).toEqual(CLEAN_STOP);
}

const python = findPython();
const found = findPostgres();
const postgresPrograms = 'path' in found ? found.path : undefined;

(postgresPrograms === undefined ? describe.skip : describe)('ordinary programs (needs Postgres)', () => {
  const workers: ShopWorker[] = [];
  let cluster: LocalCluster;
  let postgres: Postgres;
  let stock: StockService;

  beforeAll(async () => {
    stock = await StockService.start();
    postgres = await Postgres.start(postgresPrograms ?? '');
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
  });

  afterEach(() => Promise.all(workers.splice(0).map((worker) => worker.close())));

  afterAll(async () => {
    stock.stop();
    await Promise.all([postgres.stop(), cluster.stop()]);
  });

  async function start(command: string): Promise<ShopWorker> {
    const worker = new ShopWorker(cluster, command, {
      ...postgres.env,
      STOCK_URL: stock.url,
      NODE: process.execPath,
      BROWSER_SCRIPT: join(PROGRAMS, 'browser.cjs'),
      // boto3 must use neither this machine's credentials nor any address but the stock service's.
      AWS_ACCESS_KEY_ID: 'test',
      AWS_SECRET_ACCESS_KEY: 'test',
      AWS_DEFAULT_REGION: 'us-east-1',
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_CONFIG_FILE: '/dev/null',
      AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
      AWS_PROFILE: undefined,
      AWS_SESSION_TOKEN: undefined,
      no_proxy: '127.0.0.1',
    });
    workers.push(worker);
    await worker.untilRegistered();
    return worker;
  }

  describe('in Node', () => {
    let command: string;

    beforeAll(() => {
      command = nodeCommand(join(PROGRAMS, 'node/worker.mjs'), ['pg', 'undici', 'esbuild']);
    });

    it.each(Object.entries(NODE_USES))('handlers that use %s, and their neighbour, are left alone', async (_, uses) => {
      await expectToBeLeftAlone(await start(command), uses);
    });

    it('a browser that a failed attempt started without unref() causes one warning, and serves later jobs', async () => {
      const worker = await start(command);
      const neighbour = await worker.startNeighbour();

      const first = await worker.run('browser.lazy', { text: NEGATIVE }, { killGraceMs: 100 });

      expect(first).toEqual(failedWith('NegativeQuantityError'));
      const pid = await expectOneProcessToRun(worker, [['browser.lazy', 'PageError']]);
      expect(await neighbour.finish()).toEqual({ result: pid });
      const { status, warnings } = await worker.stop();
      expect(status).toBe(0);
      expect(warnings).toEqual([expect.stringContaining('SYNOD_SUBPROCESS_LEFT'), expect.stringMatching(/^\(Use /)]);
    });
  });

  (python === undefined ? describe.skip : describe)('in Python (needs Python)', () => {
    function startPython(args: string): Promise<ShopWorker> {
      return start(pythonCommand(python ?? '', join(PROGRAMS, 'python'), `${args} --processes 1`));
    }

    it.each(Object.entries(PYTHON_USES))(
      'handlers that use %s, and their neighbour, are left alone',
      async (library, uses) => {
        await expectToBeLeftAlone(await startPython(`with_${library} --concurrency 2`), uses);
      },
    );

    it('a process that runs one job at a time runs all of those handlers', async () => {
      const modules = Object.keys(PYTHON_USES).map((library) => `with_${library}`);
      const worker = await startPython(modules.join(' '));

      await expectOneProcessToRun(worker, Object.values(PYTHON_USES).flat());

      expect(await worker.stop()).toEqual(CLEAN_STOP);
    });

    it('a browser that a failed attempt started is killed, and later jobs get a new process and browser', async () => {
      const worker = await startPython('with_browser');
      const oldPid = await worker.pid();

      const first = await worker.run('with_browser.lazy_browser', { text: NEGATIVE });

      expect(first).toEqual(failedWith('NegativeQuantityError'));
      const pid = await expectOneProcessToRun(worker, [['with_browser.lazy_browser', 'PageError', SUCCESS_FIRST]]);
      expect(pid).not.toBe(oldPid);
      await until('the old process to end', () => hasEnded(oldPid) || undefined);
      expect(await worker.stop()).toEqual({ status: 0, warnings: [expect.stringContaining('leftovers')] });
    });

    it('a process above --max-memory ends, although its job has used a multiprocessing pool', async () => {
      const worker = await startPython('with_multiprocessing --max-memory 200Mi');
      const oldPid = await worker.pid();

      expect(await worker.run('with_multiprocessing.leak', { mebibytes: 200 })).toEqual({ result: 1 });

      await until('the old process to end', () => hasEnded(oldPid) || undefined);
      expect(await worker.run('with_multiprocessing.leak', { mebibytes: 1 })).toEqual({ result: 1 });
      expect(await worker.stop()).toEqual(CLEAN_STOP);
    });

    it('a cached client that sets a variable works in every job, and one warning names the variable', async () => {
      const worker = await startPython('shop with_variables --concurrency 2');
      const oldPid = await worker.pid();
      const neighbour = await worker.startNeighbour();

      for (let job = 0; job < 3; job += 1) {
        expect(await worker.run('with_variables.account')).toEqual({ result: 'shop.json' });
      }

      expect(await neighbour.finish()).toEqual({ result: oldPid });
      expect(await worker.stop()).toEqual({ status: 0, warnings: [expect.stringContaining('SHOP_KEY_FILE')] });
    });

    it('without the safeguard environment, that client and its variable stay in one process', async () => {
      const worker = await startPython('shop with_variables --disable-safeguards environment');
      const pid = await worker.pid();

      for (let job = 0; job < 2; job += 1) {
        expect(await worker.run('with_variables.account')).toEqual({ result: 'shop.json' });
      }

      expect(await worker.pid()).toBe(pid);
      expect(await worker.stop()).toEqual(CLEAN_STOP);
    });
  });
});
