import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildSync } from 'esbuild';
import { runToEnd, type LocalCluster } from '../index.js';

/** What the tests share with the rest of their suite. */
export interface Suite {
  readonly cluster: () => LocalCluster;
  /** Returns a folder with the packed client and BullMQ, and the variables that lead to the cluster. */
  readonly programs: () => Promise<{ readonly cwd: string; readonly env: NodeJS.ProcessEnv }>;
}

const BULLMQ = dirname(require.resolve('bullmq/package.json'));
const NOT_SEEN = 'SYNOD_BULLMQ_NOT_SEEN';
/** If a queue stays on Redis, this connection makes its program fail, because no server has this socket. */
const CONNECTION = "{ path: 'no-redis.sock', retryStrategy: () => null }";

/** The statements that add a job to the queue `name`, given the class `Queue`. */
function addTo(name: string, options = `connection: ${CONNECTION}`): string {
  return `{
    const queue = new Queue('${name}', { ${options} });
    queue.add('job', { org: 'acme' }).then(() => queue.close());
  }`;
}

/** Declares the tests of `@synod/client/bullmq/register` and of the variables. */
export function testPreload(suite: Suite): void {
  /** An application that has BullMQ, but not the client. */
  let application: string;
  let withClient: string;
  let preload: string;
  let access: NodeJS.ProcessEnv;

  function write(file: string, text: string, folder = application): void {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }

  function run(file: string, env: NodeJS.ProcessEnv = {}, cwd = application) {
    return runToEnd(process.execPath, [file], {
      cwd,
      env: { ...access, NODE_OPTIONS: `--require ${preload}`, ...env },
    });
  }

  async function expectQuiet(finished: ReturnType<typeof run>): Promise<void> {
    expect(await finished).toMatchObject({ status: 0, stderr: '' });
  }

  /** Returns the limit key of each job in a queue of Synod. */
  async function keysIn(queue: string): Promise<unknown[]> {
    const keys = [];
    for await (const job of suite.cluster().client.list({ queue })) keys.push(job.spec.limitKey);
    return keys;
  }

  // The preload is for Node. Bun has no `Module.prototype.load`.
  (process.versions['bun'] ? describe.skip : describe)('with the preload', () => {
    beforeAll(async () => {
      ({ cwd: withClient, env: access } = await suite.programs());
      preload = join(withClient, 'node_modules/@synod/client/bullmq/register');
      application = join(suite.cluster().directory, 'application');
      write('package.json', JSON.stringify({ scripts: { start: 'node started.cjs' } }));
      symlinkSync(dirname(BULLMQ), join(application, 'node_modules'));
      const nested = join(application, 'framework/node_modules/bullmq');
      cpSync(join(BULLMQ, 'dist/cjs'), join(nested, 'dist/cjs'), { recursive: true });
      cpSync(join(BULLMQ, 'package.json'), join(nested, 'package.json'));
      write('framework/index.cjs', `const { Queue } = require('bullmq'); ${addTo('nested')}`);
    });

    test('CommonJS, a deep import and a nested copy move to Synod, from a folder outside the application', async () => {
      write('deep.cjs', `const { Queue } = require('bullmq/dist/cjs/classes/queue'); ${addTo('deep')}`);
      write('copies.cjs', "require('./deep.cjs'); require('./framework/index.cjs');");
      await expectQuiet(run('copies.cjs'));
      expect([await keysIn('deep'), await keysIn('nested')]).toEqual([[undefined], [undefined]]);
    });

    test('an ES module moves with --require and --import, by path and by name, and after an earlier preload', async () => {
      write('module.mjs', `import { Queue } from 'bullmq'; ${addTo('module')}`, withClient);
      const forms = [
        '--require @synod/client/bullmq/register',
        '--import @synod/client/bullmq/register',
        `--require bullmq --import ${preload}`,
      ];
      for (const form of forms) await expectQuiet(run('module.mjs', { NODE_OPTIONS: form }, withClient));
      expect(await keysIn('module')).toHaveLength(forms.length);
    });

    test("a sandbox's queues move and inherit the key, in a process or thread, even with an env of its own", async () => {
      write('keys.mjs', 'export default ({ data }) => data.customer;');
      write(
        'processor.cjs',
        `module.exports = async () => {
          const queue = new (require('bullmq').Queue)('sandboxed', { connection: ${CONNECTION} });
          await queue.add('job', {});
          await queue.close();
        };`,
      );
      write(
        'sandboxes.mjs',
        `import { once } from 'node:events';
        import { resolve } from 'node:path';
        import { Queue, Worker } from 'bullmq';
        const connection = ${CONNECTION};
        const env = { SYNOD_TOKEN: process.env.SYNOD_TOKEN };
        const kinds = {
          process: {},
          thread: { useWorkerThreads: true },
          ownProcess: { workerForkOptions: { env } },
          ownThread: { useWorkerThreads: true, workerThreadsOptions: { env } },
        };
        for (const [customer, options] of Object.entries(kinds)) {
          const queue = new Queue(customer, { connection });
          const worker = new Worker(customer, resolve('processor.cjs'), { connection, ...options });
          worker.on('failed', (job, error) => worker.emit('error', error));
          await Promise.all([once(worker, 'completed'), queue.add('job', { customer })]);
          await Promise.all([worker.close(), queue.close()]);
        }`,
      );
      const env = {
        SYNOD_BULLMQ_PREFIX: 'shop',
        SYNOD_BULLMQ_LIMIT_KEY: 'keys.mjs',
        SYNOD_BULLMQ_INHERIT_LIMIT_KEY: 'true',
      };
      await expectQuiet(run('sandboxes.mjs', env));
      expect(await keysIn('shop.sandboxed')).toEqual(['ownThread', 'ownProcess', 'thread', 'process']);
    });

    test('a prefix or the statement settles a Redis database, but one prefix is refused for a second one', async () => {
      write('db.cjs', `const { Queue } = require('bullmq'); ${addTo('db', 'connection: { db: process.env.DB }')}`);
      expect((await run('db.cjs', { DB: '2' })).stderr).toMatch(/SYNOD_BULLMQ_PREFIX.*SYNOD_BULLMQ_SHARED_QUEUES/);
      await expectQuiet(run('db.cjs', { DB: '2', SYNOD_BULLMQ_SHARED_QUEUES: 'true' }));
      await expectQuiet(run('db.cjs', { DB: '2', SYNOD_BULLMQ_PREFIX: 'shop' }));
      const second = await run('db.cjs', { DB: '3', SYNOD_BULLMQ_PREFIX: 'shop' });
      expect(second.stderr).toContain('in the Redis databases 2 and 3');
      expect([await keysIn('db'), await keysIn('shop.db')]).toEqual([[undefined], [undefined]]);
    });

    test('two prefixes keep flows and workers apart that hard-code the same prefix', async () => {
      write(
        'flow.mjs',
        `import { once } from 'node:events';
        import { FlowProducer, Queue, Worker } from 'bullmq';
        const options = { connection: ${CONNECTION}, prefix: '{app}' };
        const flows = new FlowProducer(options);
        const queue = new Queue('flow', options);
        const data = process.env.SYNOD_BULLMQ_PREFIX;
        await flows.add({ name: 'parent', queueName: 'top', children: [{ name: 'child', queueName: 'flow', data }] });
        console.log((await queue.getWaiting()).map((job) => job.data).join());
        if (data === 'second') {
          const worker = new Worker('flow', async (job) => console.log(job.data), options);
          await once(worker, 'completed');
          await worker.close();
        }
        await Promise.all([flows.close(), queue.close()]);`,
      );
      expect(await run('flow.mjs', { SYNOD_BULLMQ_PREFIX: 'first' })).toMatchObject({ stdout: 'first\n' });
      expect(await run('flow.mjs', { SYNOD_BULLMQ_PREFIX: 'second' })).toMatchObject({ stdout: 'second\nsecond\n' });
    });

    test("useSynod's options add to the variables, for every copy", async () => {
      const client = JSON.stringify(join(withClient, 'node_modules/@synod/client/bullmq.cjs'));
      const call = `require(${client}).useSynod({ limitKey: () => 'option' });`;
      write('keys.cjs', 'module.exports = ({ data }) => data.org;');
      write('call-first.cjs', `${call} require('./framework/index.cjs');`);
      write('call-last.cjs', `require('./framework/index.cjs'); ${call}`);
      const env = { SYNOD_BULLMQ_PREFIX: 'both', SYNOD_BULLMQ_LIMIT_KEY: './keys.cjs' };
      await expectQuiet(run('call-first.cjs', env));
      expect((await run('call-last.cjs', env)).stderr).toContain('has only the settings of the variables');
      expect(await keysIn('both.nested')).toEqual(['acme', 'option']);
    });

    test.each([
      ['export const keyOf = () => 1;', 'must export a function'],
      ['await 1; export default () => 1;', 'must not use top-level await'],
    ])('the key module "%s" stops the program at its first queue', async (code, reason) => {
      write('bad-keys.mjs', code);
      const { status, stderr } = await run('framework/index.cjs', { SYNOD_BULLMQ_LIMIT_KEY: 'bad-keys.mjs' });
      expect([status, stderr]).toEqual([1, expect.stringContaining(reason)]);
    });

    test('a copy without pluggable backends fails each time that it is loaded, and is named', async () => {
      const old = 'old/node_modules/bullmq';
      write(`${old}/dist/cjs/classes/queue-base.js`, '');
      write(`${old}/dist/cjs/classes/queue-getters.js`, '');
      write(`${old}/index.js`, "require('./dist/cjs/classes/queue-base.js');");
      write('old/index.cjs', "try { require('bullmq'); } catch {} require('bullmq');");
      const { status, stderr } = await run('old/index.cjs');
      expect([status, stderr]).toEqual([1, expect.stringMatching(`${old} is older than version 6.*"overrides"`)]);
    });

    test("an application that reads a queue's keys with its own Redis client is warned", async () => {
      write(
        'own-client.cjs',
        `const connection = new (require('ioredis').Redis)(${CONNECTION}).on('error', () => {});
        new (require('bullmq').Queue)('own', { connection }).close();
        connection.pipeline().exists(process.env.KEY).exec().catch(() => {});`,
      );
      await expectQuiet(run('own-client.cjs', { KEY: 'cache:own:7' }));
      expect((await run('own-client.cjs', { KEY: 'bull:own:7' })).stderr).toContain('the Redis keys bull:own:* itself');
    });

    test('a process without BullMQ loads only the preload, and warns at its exit', async () => {
      write(
        'plain.cjs',
        'console.log(Object.keys(require.cache).map((file) => require("path").basename(file)).join());',
      );
      expect(await run('plain.cjs')).toMatchObject({
        stdout: 'register,register.js,plain.cjs\n',
        stderr: expect.stringContaining(NOT_SEEN) as string,
      });
    });

    test('npm, a launcher of a process or a thread, and a helper do not warn', async () => {
      const fork = (file: string) => `require('node:child_process').fork('${file}');`;
      write('started.cjs', fork('threads.cjs'));
      write('threads.cjs', "new (require('node:worker_threads').Worker)('./server.cjs');");
      write('server.cjs', `require('bullmq'); ${fork('helper.cjs')}`);
      write('helper.cjs', "console.log('helped');");
      const env = { ...access, NODE_OPTIONS: `--require ${preload}`, npm_config_update_notifier: 'false' };
      const finished = await runToEnd('npm', ['start'], { cwd: application, env });
      expect(finished).toMatchObject({ status: 0, stdout: expect.stringContaining('helped') as string });
      expect(finished.stderr).not.toContain(NOT_SEEN);
    });

    test('a bundled server warns while it runs, even if it has started another process', async () => {
      const contents = `
        require('node:child_process').exec('true');
        const running = setInterval(() => {}, 1000);
        const queue = new (require('bullmq').Queue)('bundled', { connection: ${CONNECTION} }).on('error', () => {});
        process.on('warning', ({ code }) => code === '${NOT_SEEN}' && clearInterval(running));`;
      const outfile = join(application, 'bundle.cjs');
      buildSync({ stdin: { contents, resolveDir: application }, bundle: true, platform: 'node', outfile });
      expect(await run('bundle.cjs')).toMatchObject({ status: 0, stderr: expect.stringContaining(outfile) as string });
    });
  });
}
