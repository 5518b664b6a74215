import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { freePorts, ROOT, runToEnd } from '../index.js';
import type { Finished } from '../index.js';
import { FOLLOWED } from '../harness/pages.js';
import { SnippetRun } from '../harness/snippets.js';
import { RUN_TYPESCRIPT_FILES } from '../harness/typescript-files.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { InstalledPackages } from './installed-packages.js';
import type { DevPlace } from './installed-packages.js';

const CONSUMER = `
import { defineHandler, isFinal, SynodClient, SynodClientError, SynodWorker, typedHandler, type Job, type PayloadSchema } from '@synod/client';
import { useSynod } from '@synod/client/bullmq';
import { moveJobs, type MovedQueue } from '@synod/client/bullmq/move';
import { traceAttempts, traceSubmissions } from '@synod/client/opentelemetry';
import { TestClient } from '@synod/client/testing';

export const client = new SynodClient({ addresses: ['127.0.0.1:7401'], deadlineMs: 1_000 });
export const moved: Promise<MovedQueue[]> = moveJobs({ from: 'redis://cache', queues: ['mail'], synod: { prefix: 'shop' } });
export async function use(schema: PayloadSchema<{ readonly id: number }>): Promise<number> {
  const job: Job = await client.wait((await client.submit({ exec: { command: 'true' }, priority: 3 })).jobId);
  for await (const chunk of client.logs(job.jobId)) process.stdout.write(chunk.data);
  await client.queues.set('q', { maxRunning: 1 });
  const submitter = client.submitter({ maxBatchJobs: 10 });
  await submitter.submit({ handler: { handler: 'work', json: { id: 1 } } });
  const worker = new SynodWorker({ handlers: { work: typedHandler(schema, ({ payload, signal }) => [payload.id, signal.aborted]) } });
  await worker.stop({ graceMs: 1 });
  // @ts-expect-error a job must have a task, such as exec or handler
  await client.submit({ priority: 3 });
  // @ts-expect-error the payload's schema has no field "name"
  typedHandler(schema, ({ payload }) => payload.name);
  return isFinal(job.state) ? (job.attempts.at(-1)?.exitCode ?? 0) : 1;
}
export async function test(schema: PayloadSchema<{ readonly id: number }>): Promise<number> {
  const next = defineHandler('next', { payload: schema, result: schema, queue: 'q' });
  const anyClient: SynodClient = new TestClient({ handlers: [next.handler(({ payload }) => ({ id: payload.id + 1 }))] });
  // @ts-expect-error the result has no such field
  (await anyClient.run(next.job({ id: 1 }))).name;
  // @ts-expect-error this handler's payload is declared as a number, not a string
  defineHandler<number, string>('length').job('text');
  return (await anyClient.run(next.job({ id: 1 }))).id;
}
export const traced = new TestClient({ middleware: [traceAttempts], submitMiddleware: [traceSubmissions] });
traced.on('failed', ({ outcome }): 'failed' | 'timedOut' => outcome);
// @ts-expect-error there is no such event
traced.on('completed', () => undefined);
export const redirect = (): void => useSynod({ addresses: ['127.0.0.1:7401'], prefetch: true });
export const isOurs = (error: unknown): boolean => error instanceof SynodClientError && error.code === 'notFound';
`;

/** A program for bundling. It uses the parts of the client that load Node's modules late, such as packing files. */
const BUNDLED = `
import { defineHandler, SynodClient, SynodWorker } from '@synod/client';
import { TestClient } from '@synod/client/testing';

async function main() {
  const double = defineHandler('bundled-double', { queue: 'bundled' });
  const handlers = [double.handler(({ payload }) => payload * 2)];
  const worker = new SynodWorker({ handlers });
  await worker.start();
  const client = new SynodClient();
  const testClient = new TestClient({ handlers });
  const files = await testClient.uploadFiles([process.argv[2]]);
  const error = await client.get('j999999').catch((error) => error);
  console.log(await client.run(double.job(21)), await testClient.run(double.job(2)), files.length, error.name);
  client.close();
  await worker.stop();
}
main();
`;

/** These tests start from what a new user has: an empty folder, Node and the two package archives. */
describe('the npm packages, installed in an empty folder without a registry', () => {
  const packages = new InstalledPackages();
  const { directory, env } = packages;
  const command = (name: string, args: readonly string[]) => packages.run(name, args);

  beforeAll(() => packages.install());
  afterAll(() => packages.stopDev());

  it('bring no other package with them', () => {
    const lock = JSON.parse(readFileSync(join(directory, 'package-lock.json'), 'utf8')) as { packages: object };
    expect(Object.keys(lock.packages).sort()).toEqual(['', 'node_modules/@synod/client', 'node_modules/synod']);
    const client = join(directory, 'node_modules', '@synod', 'client');
    expect(readFileSync(join(client, 'THIRD_PARTY_LICENSES.txt'), 'utf8')).toContain('@grpc/grpc-js');
  });

  it('name the licences of what is bundled, copied, and built into the native library', () => {
    const text = readFileSync(join(directory, 'node_modules', 'synod', 'THIRD_PARTY_LICENSES.txt'), 'utf8');
    const wanted = ['\ncommander ', '\nfastify ', '\nlmdb ', 'Swagger UI', 'The OpenLDAP Public License'];
    expect(wanted.filter((it) => !text.includes(it))).toEqual([]);
  });

  it('hold the JSON Schema of job files', () => {
    const packed = readFileSync(join(directory, 'node_modules', 'synod', 'synod.schema.json'), 'utf8');
    const published = readFileSync(join(ROOT, 'docs/reference/job-file.schema.json'), 'utf8');
    expect(JSON.parse(packed)).toEqual(JSON.parse(published));
  });

  it('are imported as ESM and as CommonJS, and both are the same objects', async () => {
    writeFileSync(
      join(directory, 'both.mjs'),
      `import { createRequire } from 'node:module';
      import * as esm from '@synod/client';
      const cjs = createRequire(import.meta.url)('@synod/client');
      const { default: _default, ...names } = esm;
      console.log(Object.keys(names).sort().join() === Object.keys(cjs).sort().join(), esm.SynodClient === cjs.SynodClient);
      import { TestClient } from '@synod/client/testing';
      console.log(new TestClient() instanceof cjs.SynodClient);
      try { new esm.SynodClient({ addresses: [] }); } catch (error) { console.log(error instanceof cjs.SynodClientError, error.code, error.name); }`,
    );
    const both = await command(process.execPath, ['both.mjs']);
    expect(both).toMatchObject({ status: 0, stdout: 'true true\ntrue\ntrue invalidArgument SynodClientError\n' });
  });

  it('have types that hold as ESM and as CommonJS, and name nothing that is not there', async () => {
    const consumers = ['consumer.mts', 'consumer.cts'];
    for (const file of consumers) writeFileSync(join(directory, file), CONSUMER);
    mkdirSync(join(directory, 'node_modules', '@types'), { recursive: true });
    for (const name of ['@types/node', 'undici-types'])
      symlinkSync(join(ROOT, 'node_modules', name), join(directory, 'node_modules', name));
    const strict = [
      '--strict',
      '--exactOptionalPropertyTypes',
      '--noEmit',
      '--skipLibCheck',
      'false',
      '--skipDefaultLibCheck',
      '--preserveSymlinks',
    ];
    const target = ['--module', 'nodenext', '--target', 'es2023', '--types', 'node'];
    const tsc = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
    const { stdout } = await command(process.execPath, [tsc, ...strict, ...target, ...consumers]);
    // Ignore errors inside Node's own type declarations.
    const ours = stdout.split('\n').filter((line) => line !== '' && !/^node_modules\/@types\/|^ /.test(line));
    expect(ours).toEqual([]);
  });

  describe('with `synod dev` from the package', () => {
    let place: DevPlace;
    let address: string;

    beforeAll(async () => {
      place = await packages.startDev(1);
      address = place.env.SYNOD_ADDRESS;
    });

    it.each(FOLLOWED['manual/packages.spec.ts'].filter((page) => page !== 'README.md'))(
      '%s can be followed',
      async (page) => {
        // Only one page runs its commands through npx, because npx adds almost a second to every command.
        const withNpx = { directory, env: place.env, prelude: RUN_TYPESCRIPT_FILES };
        await expectFollowed(page, page === 'docs/using/start-typescript.md' ? withNpx : place);
      },
    );

    it.each([
      ['esm', 'program.mjs'],
      ['cjs', 'program.cjs'],
    ])('the client works in a minified %s bundle by esbuild, with no file beside it', async (format, name) => {
      const alone = createWorkDirectory('synod-bundle-');
      writeFileSync(join(directory, 'bundled.mjs'), BUNDLED);
      const flags = ['--bundle', '--minify', '--platform=node', `--format=${format}`, '--log-level=warning'];
      const esbuild = join(ROOT, 'node_modules', '.bin', 'esbuild');
      const built = await command(esbuild, ['bundled.mjs', ...flags, `--outfile=${join(alone, name)}`]);
      expect(built).toMatchObject({ status: 0, stderr: '' });
      const ran = await runToEnd(process.execPath, [name, name], {
        cwd: alone,
        env: { ...env, SYNOD_ADDRESS: address },
      });
      expect(ran).toMatchObject({ status: 0, stdout: '42 4 1 SynodClientError\n' });
    });

    describe('under fake timers', () => {
      beforeAll(() => cpSync(join(__dirname, '../packaging/programs/fake-timers'), directory, { recursive: true }));

      async function runTests(args: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<Finished> {
        const [unusedPort] = await freePorts(1);
        const addresses = { SYNOD_ADDRESS: address, UNUSED_ADDRESS: `127.0.0.1:${unusedPort}` };
        return runToEnd(process.execPath, args, { cwd: directory, env: { ...env, ...addresses, ...variables } });
      }

      it("calls settle under Jest's modern and legacy fake timers, installed before or after the import", async () => {
        const config = { testMatch: ['<rootDir>/with-jest.cjs'], transform: {}, testTimeout: HANG_LIMIT_MS };
        const args = [join(ROOT, 'node_modules/jest/bin/jest.js'), '--config', JSON.stringify(config)];
        expect(await runTests(args)).toMatchObject({ status: 0 });
      });

      it.each(['before', 'after'])(
        'calls settle under the fake timers of node:test, installed %s the import',
        async (moment) => {
          expect(await runTests(['with-node-test.mjs'], { FAKED: moment })).toMatchObject({ status: 0 });
        },
      );
    });
  });

  it('README.md, which kills the leader, can be followed on three coordinators', async () => {
    await expectFollowed('README.md', await packages.startDev(3));
  });
});

async function expectFollowed(page: string, place: ConstructorParameters<typeof SnippetRun>[0]): Promise<void> {
  const run = new SnippetRun(place);
  try {
    expect(await run.follow(page)).toBeGreaterThan(0);
  } finally {
    await run.close();
  }
}
