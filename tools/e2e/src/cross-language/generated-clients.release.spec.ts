import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { SynodWorker, defineHandler, resultOf } from '@synod/client';
import { findProgram } from '@synod/conformance';
import { LocalCluster } from '../harness/cluster.js';
import { ROOT, runToEnd, shell } from '../harness/processes.js';
import { commandOf, snippetsOf } from '../harness/snippets.js';
import { until } from '../harness/until.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';

const GUIDE = 'docs/using/clients.md';
const LARGE_RESULT = 'x'.repeat(100_000);

// The first run downloads gRPC for both languages, and compiles it for Go.
jest.setTimeout(30 * 60_000);

const forGo = findProgram('protoc.mjs', 'go');
const forJava = findProgram('protoc.mjs', 'java', 'mvn');
if ('missing' in forGo) process.stderr.write(`skipped: generated clients: ${forGo.missing}\n`);
if ('missing' in forJava) process.stderr.write(`skipped: a generated Java client: ${forJava.missing}\n`);

/** Builds a copy of examples/go as its README says, and returns the copy's folder. */
async function buildExample(protoc: string): Promise<string> {
  const root = createWorkDirectory('synod-e2e-go-');
  for (const path of ['proto', 'examples/go']) cpSync(join(ROOT, path), join(root, path), { recursive: true });
  const folder = join(root, 'examples/go');
  const recipe = snippetsOf(readFileSync(join(folder, 'README.md'), 'utf8'))[0]?.text ?? '';
  expect(recipe).toContain(commandOf(GUIDE, 'protoc'));
  await shell(folder, recipe, { PATH: [process.env['PATH'], dirname(protoc)].join(delimiter) });
  return folder;
}

('missing' in forGo ? describe.skip : describe)('generated clients (3 coordinators; needs Go and protoc)', () => {
  let example: string;
  let cluster: LocalCluster;
  let worker: WorkerProcess;
  /** The leader's address is first, so that the Go client and worker use the coordinator that a test kills. */
  let addresses: string[];

  const runClient = (handler: string, stdin: string) =>
    runToEnd(join(example, 'bin/client'), ['-handler', handler], {
      stdin,
      env: { SYNOD_ADDRESS: addresses.join(',') },
    });

  beforeAll(async () => {
    example = await buildExample('path' in forGo ? forGo.path : '');
    const coordinatorArgs = ['--value-store', createWorkDirectory('synod-values-')];
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, coordinatorArgs });
    addresses = [...new Set([cluster.addressOf(await cluster.leader()), ...cluster.addresses])];
    const logFile = join(cluster.directory, 'logs', 'go.log');
    worker = new WorkerProcess({ command: join(example, 'bin/worker'), workerId: 'go', addresses, logFile });
    await worker.untilRegistered(cluster.client);
  });
  afterAll(async () => {
    await worker?.kill();
    await cluster?.stop();
  });

  it('buf generates the same Go files as protoc, and they compile', async () => {
    const plugins = ['go', 'go-grpc'].map((name) => ({
      local: `bin/protoc-gen-${name}`,
      out: 'bufgen',
      opt: 'paths=source_relative',
    }));
    const env = { BUF: join(ROOT, 'node_modules/.bin/buf'), TEMPLATE: JSON.stringify({ version: 'v2', plugins }) };
    await shell(example, '"$BUF" generate proto --path proto/synod --template "$TEMPLATE"; go build ./bufgen/...', env);
    expect(readdirSync(join(example, 'bufgen/synod/v1'))).toEqual(readdirSync(join(example, 'gen/synod/v1')));
  });

  it('the Go worker gives each task of an array its own index', async () => {
    const { jobId } = await cluster.client.submit(defineHandler<string, number>('echo').job('', { array: 20 }));
    await cluster.client.wait(jobId);
    for (let index = 0; index < 20; index += 1)
      expect(resultOf(await cluster.client.get(`${jobId}.${index}`))).toBe(index);
  });

  it('the Go client reads a stored result', async () => {
    const handlers = [defineHandler<number, string[]>('large').handler(() => [LARGE_RESULT])];
    const storingWorker = new SynodWorker({ addresses, handlers });
    await storingWorker.start();
    try {
      expect(await runClient('large', '1')).toMatchObject({ status: 0, stdout: `["${LARGE_RESULT}"]\n` });
    } finally {
      await storingWorker.stop();
    }
  });

  it('a result over the limit fails its job, and the Go client prints the cause', async () => {
    const { status, stderr } = await runClient('echo', LARGE_RESULT);
    expect(stderr).toContain('JOB_STATE_FAILED: the result has 100000 bytes');
    expect(status).toBe(1);
  });

  it('the Go client does not retry a request that is too large', async () => {
    const { status, stderr } = await runClient('echo', 'x'.repeat(9 * 1024 * 1024));
    expect(stderr).toContain('ResourceExhausted');
    expect(stderr).not.toMatch(/retrying.*ResourceExhausted/);
    expect(status).toBe(1);
  });

  ('missing' in forJava ? it.skip : it)('a Java client runs a job with the released names of classes', async () => {
    const folder = createWorkDirectory('synod-e2e-java-');
    cpSync(join(__dirname, 'java'), folder, { recursive: true });
    cpSync(join(ROOT, 'proto/synod'), join(folder, 'src/main/protobuf/synod'), { recursive: true });
    await shell(folder, 'mvn --batch-mode --quiet protobuf:generate compile dependency:copy-dependencies');
    const output = await shell(folder, `java -cp 'target/classes:target/dependency/*' Client ${addresses[0]} hello`);
    expect(output).toBe('JOB_STATE_SUCCEEDED hello\n');
  });

  it('the Go client and worker finish 100 jobs through a killed leader, and submit none twice', async () => {
    const leader = await cluster.leader();
    const durations = Array.from({ length: 100 }, (_, index) => `${400 + index}\n`).join('');
    const finished = runClient('sleep', durations);
    await until('the first attempt', async () => {
      for await (const job of cluster.client.list({ handler: 'sleep' })) if (job.attempts.length > 0) return job;
      return undefined;
    });
    await cluster.process(leader).end('SIGKILL');

    expect(await finished).toMatchObject({ status: 0, stdout: durations });
    const states = [];
    for await (const { state } of cluster.client.list({ handler: 'sleep' })) states.push(state);
    expect(states).toEqual(Array.from({ length: 100 }, () => 'succeeded'));
  });

  it('the Go worker exits with 0 on SIGTERM', async () => {
    worker.signal('SIGTERM');
    expect(await worker.untilExited()).toBe(0);
  });
});
