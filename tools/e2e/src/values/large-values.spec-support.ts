import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resultOf, type ValueRef } from '@synod/client';
import { LocalCluster, type ClusterOptions } from '../harness/cluster.js';
import { runToEnd } from '../harness/processes.js';
import { until } from '../harness/until.js';
import { findPython, PROGRAMS, pythonCommand, typeScriptCommand } from '../worker-conformance/commands.js';
import { handlerJob } from '../worker-conformance/fixture.js';
import type { Operation } from '../worker-conformance/programs/durable.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';

const MIB = 1024 * 1024;
const STEP_RESULT_BYTES = 100_000;

/** Runs the handler `echo` on the JSON in a file, and prints the hash of the result's JSON. */
const PYTHON_CLIENT = `
import hashlib, json, pathlib, sys, synod
with synod.Client() as client:
    result = client.run({"handler": {"handler": "echo", "payload": pathlib.Path(sys.argv[1]).read_bytes()}})
print(hashlib.sha256(json.dumps(result).encode()).hexdigest())
`;

function hashOf(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}

/** Returns a new text of 10 MiB, so that no test finds the value of another in the store. */
function largeText(): string {
  return randomBytes(5 * MIB).toString('hex');
}

/**
 * Declares the tests of large values on one cluster. `prepare` runs once, and returns the options that give the
 * coordinators their store. The long loop runs only on the workers of `loop.languages`.
 * `loop.steps` is a multiple of five.
 */
export function largeValues(
  loop: { readonly languages: readonly string[]; readonly steps: number },
  prepare: () => Promise<Pick<ClusterOptions, 'coordinatorArgs' | 'coordinatorWrapper'>>,
) {
  const python = findPython();
  const itWithPython = python === undefined ? it.skip : it;
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, ...(await prepare()) });
    await until('the value store', async () => (await cluster.status()).valueStore?.available || undefined);
  });

  afterAll(() => cluster.stop());

  async function curl(...args: string[]): Promise<string> {
    const { status, stdout, stderr } = await runToEnd('curl', ['-sS', '--noproxy', '*', '--fail-with-body', ...args]);
    if (status !== 0) throw new Error(`curl failed: ${stderr}${stdout}`);
    return stdout;
  }

  function fileWith(name: string, content: string): string {
    const file = join(cluster.directory, name);
    writeFileSync(file, content);
    return file;
  }

  const languages = [
    { language: 'TypeScript', command: () => typeScriptCommand('worker.ts'), isAvailable: true },
    {
      language: 'Python',
      command: () => pythonCommand(python ?? '', PROGRAMS, 'handlers durable_sync --processes 1'),
      isAvailable: python !== undefined,
    },
  ];

  for (const { language, command: commandOf, isAvailable } of languages) {
    (isAvailable ? describe : describe.skip)(`with a ${language} worker`, () => {
      const workerId = language.toLowerCase();
      let command: string;
      let worker: WorkerProcess;

      function startWorker(): void {
        const logFile = join(cluster.directory, 'logs', `${workerId}.log`);
        worker = new WorkerProcess({ command, workerId, addresses: cluster.addresses, logFile });
      }

      beforeAll(async () => {
        command = commandOf();
        startWorker();
        await worker.untilRegistered(cluster.client);
      });

      afterAll(async () => {
        await worker.kill();
        await cluster.client.setWorkerScheduling(workerId, { scheduling: 'cordoned' });
      });

      it('a payload and a result of 10 MiB pass unchanged from and to the TypeScript client', async () => {
        const text = largeText();
        const result = await cluster.client.run<string>({ handler: { handler: 'echo', json: text } });
        expect(hashOf(result)).toBe(hashOf(text));
      });

      itWithPython('a payload and a result of 10 MiB pass unchanged from and to the Python client', async () => {
        const json = JSON.stringify(largeText());
        const env = { SYNOD_ADDRESS: cluster.httpOf('c2') };
        const finished = await runToEnd(python ?? '', ['-c', PYTHON_CLIENT, fileWith('payload.json', json)], { env });
        expect(finished).toMatchObject({ status: 0, stdout: `${hashOf(json)}\n` });
      });

      it('a payload and a result of 10 MiB pass unchanged from and to curl', async () => {
        const json = JSON.stringify(largeText());
        const body = ['-H', 'Content-Type: application/octet-stream', '--data-binary', `@${fileWith('value', json)}`];
        const payloadRef = JSON.parse(await curl(`${cluster.httpOf('c1')}/v1/values`, ...body)) as ValueRef;
        expect(payloadRef.sha256).toBe(hashOf(json));

        const spec = JSON.stringify({ handler: { handler: 'echo', payloadRef } });
        const answer = await curl(
          `${cluster.httpOf('c2')}/v1/jobs`,
          '-H',
          'Content-Type: application/json',
          '-d',
          spec,
        );
        const { jobId } = JSON.parse(answer) as { jobId: string };
        const { attempts } = await cluster.client.wait(jobId);
        const result = await curl(`${cluster.httpOf('c3')}/v1/jobs/${jobId}/values/${attempts[0]?.resultRef?.sha256}`);
        expect(hashOf(result)).toBe(hashOf(json));
      });

      it('concurrent messages of any size arrive in one batch, and only once if they are sent again', async () => {
        const script: Operation[] = [
          { receive: 'start', topics: ['go'] },
          { receive: 'all', max: 100 },
        ];
        const file = fileWith(`messages-${workerId}`, '');
        const { jobId } = await cluster.client.submit(handlerJob('durable', { file, script }));
        const sizes = [...Array<number>(10).fill(50_000), MIB, 5 * MIB];
        const texts = sizes.map((size) => randomBytes(size / 2).toString('hex'));
        const send = (text: string) => cluster.client.send(jobId, 'add', text, { idempotencyKey: hashOf(text) });
        await Promise.all(texts.map(send));
        await Promise.all(texts.map(send));
        await cluster.client.send(jobId, 'go');

        const [, batch = []] = resultOf<{ data: string }[][]>(await cluster.client.wait(jobId));
        expect(batch.map(({ data }) => hashOf(data)).sort()).toEqual(texts.map(hashOf).sort());
      });

      if (!loop.languages.includes(language)) return;

      it(`a loop of ${loop.steps} steps of 100 kB survives two kills of its worker, and repeats no stored step`, async () => {
        const file = fileWith(`steps-${workerId}`, '');
        const names = Array.from({ length: loop.steps }, (_, index) => String(index).padStart(4, '0'));
        const fifth = loop.steps / 5;
        const copies = STEP_RESULT_BYTES / 4;
        const script: Operation[] = names.map((step) => ({ step, copies }));
        // The worker is killed while it works. The pauses only keep a fast worker from getting too far before that.
        script.splice(4 * fifth, 0, { pause: 'second' });
        script.splice(2 * fifth, 0, { pause: 'first' });
        const { jobId } = await cluster.client.submit(handlerJob('durable', { file, script }, { lostAfterMs: 60_000 }));

        /** The attempt that has run each step, for the steps that were stored at a kill. */
        const storedAttempts = new Map<string, number>();
        for (const [pause, step] of [
          ['first', names[fifth]],
          ['second', names[3 * fifth]],
        ]) {
          await until(`the step ${step}`, () => readFileSync(file, 'utf8').includes(`\n${step} `) || undefined);
          worker.signalAll('SIGKILL');
          await worker.untilExited();
          const { journal } = await cluster.client.get(jobId);
          for (const { name, attempt } of journal?.entries ?? []) storedAttempts.set(name, attempt);
          appendFileSync(file, `${pause} resumed\n`);
          startWorker();
        }

        const job = await cluster.client.wait(jobId);
        const outcomes = resultOf<({ attempt: number; text: string } | null)[]>(job).filter((it) => it !== null);
        expect(job.attempts.map(({ state }) => state)).toEqual(['lost', 'lost', 'succeeded']);
        expect(names.filter((name, index) => outcomes[index]?.text !== name.repeat(copies))).toEqual([]);
        expect(storedAttempts.size).toBeGreaterThanOrEqual(3 * fifth);
        for (const [name, attempt] of storedAttempts) expect(outcomes[Number(name)]?.attempt).toBe(attempt);
        expect(readFileSync(file, 'utf8').match(/^\d{4} /gm)?.length).toBeLessThanOrEqual(loop.steps + 2);
      });
    });
  }
}
