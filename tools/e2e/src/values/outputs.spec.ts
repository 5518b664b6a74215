import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Job } from '@synod/client';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { LocalCluster, until } from '../index.js';

const text = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString();
const on = (name: string) => ({ workerLabels: { name } });

describe('files between steps (1 coordinator, 2 agents)', () => {
  let cluster: LocalCluster;
  let store: string;

  beforeAll(async () => {
    store = join(createWorkDirectory('synod-values-'), 'store');
    mkdirSync(store);
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 2,
      coordinatorArgs: ['--value-store', store],
      argsOf: (id) => (id === 'c1' ? [] : [`--labels=name=${id}`, '--restart-grace=60s']),
      runCli: runCliInProcess,
    });
    await untilStoreIsAvailable();
  });

  afterAll(() => cluster.stop());

  function untilStoreIsAvailable(): Promise<unknown> {
    return until('the value store', async () => (await cluster.status()).valueStore?.available || undefined);
  }

  async function submit(jobFile: object): Promise<string> {
    const submitted = await cluster.cli(['submit', '-f', '-'], { stdin: JSON.stringify(jobFile) });
    expect(submitted).toMatchObject({ status: 0 });
    return submitted.stdout.trim();
  }

  async function run(jobFile: object): Promise<Job> {
    return cluster.client.wait(await submit(jobFile));
  }

  async function stdoutOf(jobId: string): Promise<string> {
    return text((await cluster.client.get(jobId)).attempts.at(-1)?.stdoutTail);
  }

  /** Returns a script that waits until the test calls `open`. */
  function gate(name: string) {
    const file = join(cluster.directory, name);
    return { script: `until [ -e ${file} ]; do sleep 0.05; done`, open: () => writeFileSync(file, '') };
  }

  function untilRunning(jobId: string): Promise<unknown> {
    return until(`${jobId} to run`, async () => (await cluster.client.get(jobId)).state === 'running' || undefined);
  }

  it('files, directories and the outputs of items reach a step on another agent, and job download', async () => {
    const { jobId, state } = await run({
      jobs: {
        build: {
          script:
            'mkdir -p out/site/css; echo page > out/site/index.html; echo "echo tool" > tool; chmod +x tool; : > empty',
          outputs: ['out/site', 'tool', 'empty'],
          ...on('w1'),
        },
        each: { forEach: ['a', 'b'], script: 'echo "$SYNOD_ITEM" > item', outputs: ['item'], ...on('w1') },
        use: {
          needs: ['build', 'each'],
          script:
            'cd "$SYNOD_INPUTS"; cat build/out/site/index.html build/empty each/*/item; build/tool; ls build/out/site',
          ...on('w2'),
        },
      },
    });
    expect(state).toBe('succeeded');
    expect(await stdoutOf(`${jobId}.use`)).toBe('page\na\nb\ntool\ncss\nindex.html\n');
    await until('the inputs to be removed', () => {
      const paths = readdirSync(join(cluster.dataOf('w2'), 'attempts'), { recursive: true, encoding: 'utf8' });
      return !paths.some((path) => path.includes('inputs')) || undefined;
    });

    const all = join(cluster.directory, 'all');
    expect(await cluster.cli(['job', 'download', jobId, '--to', all])).toMatchObject({ status: 0, stderr: '' });
    expect(readFileSync(join(all, 'build/out/site/index.html'), 'utf8')).toBe('page\n');
    expect(readFileSync(join(all, 'each/1/item'), 'utf8')).toBe('b\n');
    const one = join(cluster.directory, 'one');
    expect(await cluster.cli(['job', 'download', `${jobId}.build`, '--to', one])).toMatchObject({ status: 0 });
    expect(readdirSync(one)).toEqual(['empty', 'out', 'tool']);
  });

  it('a step and its retry get the files of the attempt that counted', async () => {
    const { jobId, state } = await run({
      jobs: {
        make: {
          script: 'echo "attempt $SYNOD_ATTEMPT" > file; [ "$SYNOD_ATTEMPT" = 2 ]',
          outputs: ['file'],
          retry: { maxAttempts: 2, initial: '10ms' },
          ...on('w1'),
        },
        use: { needs: ['make'], script: 'cat "$SYNOD_INPUTS/make/file"; [ "$SYNOD_ATTEMPT" = 2 ]', ...on('w2') },
      },
    });
    expect(state).toBe('failed');
    expect(await stdoutOf(`${jobId}.use`)).toBe('attempt 2\n');
    await cluster.client.retry(jobId);
    expect((await cluster.client.wait(jobId)).state).toBe('succeeded');
    expect(await stdoutOf(`${jobId}.use`)).toBe('attempt 2\n');
  });

  it('a missing output fails the command that should have created it', async () => {
    const finished = await cluster.cli(['run', '--outputs', 'report.csv', '--output', 'json', '--', 'true']);
    expect(finished.status).toBe(1);
    expect(finished.stderr).toContain('has not created its output "report.csv"');
    expect(JSON.parse(finished.stdout)).toMatchObject({ attempts: [{ state: 'failed', errorType: 'outputMissing' }] });
  });

  it('large results of a step and of items reach the next step whole, and job download', async () => {
    const script = 'seq 100000 > "$SYNOD_RESULT"';
    const { jobId } = await run({
      jobs: {
        one: { script },
        each: { forEach: [1, 100_000], script: 'seq -s , "$SYNOD_ITEM" | sed "s/.*/[&]/" > "$SYNOD_RESULT"' },
        use: { needs: ['one', 'each'], script: 'cd "$SYNOD_RESULTS"; wc -l < one; head -c 10 each; tail -c 9 each' },
      },
    });
    expect(await stdoutOf(`${jobId}.use`)).toBe('100000\n[[1],[1,2,,100000]]');
    const { stdout } = await cluster.cli(['job', 'download', `${jobId}.one`, '--result']);
    expect(stdout.split('\n')).toHaveLength(100_001);
  });

  it('stored results and outputs pass out of nested workflows through their result, also for each item', async () => {
    const script =
      'seq -s , "$SYNOD_PARAM_COUNT" | sed "s/.*/[&]/" > "$SYNOD_RESULT"; echo "$SYNOD_PARAM_COUNT" > file';
    const make = { params: { count: {} }, jobs: { make: { script, outputs: ['file'], ...on('w1') } }, result: 'make' };
    const passOn = {
      params: { count: {} },
      jobs: { inner: { ...make, with: { count: 'params.count' } } },
      result: 'inner',
    };
    const { jobId, state } = await run({
      jobs: {
        one: { ...passOn, with: { count: { value: 100_000 } } },
        each: { ...passOn, forEach: [2, 100_000], with: { count: 'item' } },
        use: {
          needs: ['one', 'each'],
          script:
            'cd "$SYNOD_INPUTS"; cat one/file each/*/file; cd "$SYNOD_RESULTS"; tail -c 9 one; head -c 12 each; tail -c 9 each',
          ...on('w2'),
        },
      },
    });
    expect(state).toBe('succeeded');
    expect(await stdoutOf(`${jobId}.use`)).toBe('100000\n2\n100000\n,100000]\n[[1,2],[1,2,,100000]]');
    const { stdout, stderr } = await cluster.cli(['job', 'download', `${jobId}.each.1`, '--result']);
    expect(stderr).toBe('');
    expect(JSON.parse(stdout)).toHaveLength(100_000);
    const saved = join(cluster.directory, 'nested');
    expect(await cluster.cli(['job', 'download', jobId, '--to', saved])).toMatchObject({ status: 0, stderr: '' });
    expect(readFileSync(join(saved, 'each/0/inner/make/file'), 'utf8')).toBe('2\n');
  });

  it('a finished command waits for the store, also through a restart of its agent, and runs only once', async () => {
    const { script, open } = gate('store-is-away');
    const jobId = await submit({ script: `${script}; echo waited > file`, outputs: ['file'], ...on('w1') });
    await untilRunning(jobId);
    renameSync(store, `${store}.away`);
    try {
      open();
      const logs = async () => (await cluster.cli(['job', 'logs', jobId])).stderr;
      await until('the note in the output', async () => (await logs()).includes('waits to store') || undefined);
      await cluster.process('w1').end('SIGKILL');
      await cluster.startAgent('w1');
    } finally {
      renameSync(`${store}.away`, store);
    }
    const { attempts } = await cluster.client.wait(jobId);
    expect(attempts).toMatchObject([{ state: 'succeeded', outputs: [{ path: 'file', value: { sizeBytes: 7 } }] }]);
    await untilStoreIsAvailable();
  });

  it('an input that the store has lost fails its step for good, by name', async () => {
    const { script, open } = gate('value-is-lost');
    const jobId = await submit({
      jobs: {
        make: { script: 'head -c 4321 /dev/zero > file', outputs: ['file'] },
        // The last step runs on an agent that doesn't have the file in its cache.
        pause: { needs: ['make'], script, ...on('w1') },
        use: { needs: ['make', 'pause'], script: 'true', retries: 3, ...on('w2') },
      },
    });
    await cluster.client.wait(`${jobId}.make`);
    await untilRunning(`${jobId}.pause`);
    for (const entry of readdirSync(store, { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name);
      // Objects are encrypted, so only the size identifies the file.
      if (statSync(path, { throwIfNoEntry: false })?.size === 4321) rmSync(path);
    }
    open();
    await cluster.client.wait(jobId);
    const { attempts } = await cluster.client.get(`${jobId}.use`);
    expect(attempts).toMatchObject([{ state: 'failed', errorType: 'valueMissing' }]);
    expect(attempts[0]?.message).toMatch(/"file" of step make \([\da-f]{64}\)/);
  });
});
