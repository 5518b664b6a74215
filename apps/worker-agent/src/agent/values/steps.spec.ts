import { chmodSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecTask, Output } from '@synod/jobs';
import { RESULT_MAX_BYTES, VALUE_MAX_BYTES } from '@synod/wire/limits';
import { NO_RULES } from '../assignments/start-order.js';
import type { StartOrder } from '../../shared/protocol/guard-protocol.js';
import { outputOf, shellOrder, startGuard, TestAgent } from '../../guard/guard.spec-support.js';
import { hostClock, hostTimers } from '../../shared/platform/platform.js';
import { bundleEntry, cleanUp, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { DirectoryPreparer } from '../preparation/directory-preparer.js';
import { DownloadCache } from '../preparation/download-cache.js';
import { log, NEVER } from '../preparation/preparation.spec-support.js';
import { attemptDirectory, dataDirectory } from '../../shared/storage/data-directory.js';
import type { StoredInputs } from './stored-inputs.js';
import { ValueStorer } from './value-storer.js';
import { FakeValues } from './values.spec-support.js';

// These tests run commands under a real guard, between the agent's downloads and uploads.

const COMMAND: ExecTask = { kind: 'exec', command: 'true', args: [], env: {}, cwd: '', stdin: '', user: '' };
const NO_INPUTS: StoredInputs = { outputs: [], results: [], resultLists: {} };
const USERS = process.getuid?.() === 0 ? ['', 'nobody'] : [''];

const data = temporaryFolder();
const directory = dataDirectory(data);
const workDirectory = temporaryFolder();
let values: FakeValues;
let agent: TestAgent;
let jobs = 0;

beforeAll(async () => {
  chmodSync(workDirectory, 0o755);
  await startGuard(bundleEntry('guard/main.ts', temporaryFolder(), 'guard.cjs'), data);
  agent = await TestAgent.connect(data);
});
beforeEach(() => (values = new FakeValues()));
afterAll(cleanUp);

const refOf = (jobId: string) => ({ jobId, attempt: 1, fencingToken: { generation: 1, counter: 1 } });

function preparer(): DirectoryPreparer {
  const cache = new DownloadCache({ directory: directory.cache, maxBytes: 0 }, { clock: hostClock, log });
  const bundles = () => Promise.reject(new Error('these jobs have no files'));
  return new DirectoryPreparer(
    { directory, rules: { ...NO_RULES, workDirectory }, maxFetchBytes: 0 },
    { cache, bundles, values, clock: hostClock, timers: hostTimers, log, onPrepared: () => undefined },
  );
}

interface Step extends Partial<StartOrder> {
  readonly outputs?: readonly string[];
  readonly inputs?: StoredInputs;
  readonly inlineResultBytes?: number;
}

async function run(script: string, { outputs = [], inputs, inlineResultBytes = RESULT_MAX_BYTES, ...rest }: Step = {}) {
  const ref = refOf(`job${(jobs += 1)}`);
  const valuesOrder = { inlineResultBytes, outputs, hasInputs: inputs !== undefined };
  const order = shellOrder(ref.jobId, script, { values: valuesOrder, workDirectory, results: {}, ...rest });
  if (inputs !== undefined)
    expect(await preparer().prepare(ref, { ...COMMAND, user: order.user }, NEVER, inputs)).toBeUndefined();
  agent.start(order);
  const ofGuard = await agent.ended(order.key);
  const storer = new ValueStorer(directory, { values, clock: hostClock, log, onStored: () => undefined });
  const ending = ofGuard.toStore === undefined ? ofGuard : await storer.store(ref, ofGuard, ofGuard.toStore, NEVER);
  const resultRef = 'resultRef' in ending ? ending.resultRef : undefined;
  return {
    key: order.key,
    ofGuard,
    ending,
    outputs: ('outputs' in ending && ending.outputs) || ([] as Output[]),
    storedResult: values.contents.get(resultRef?.sha256 ?? '')?.toString(),
    stdout: outputOf(data, order, 'stdout'),
    stderr: outputOf(data, order, 'stderr'),
  };
}

test.each(USERS)(
  "a step of the user '%s' finds the outputs of earlier steps, which are removed after it",
  async (user) => {
    const script = "mkdir -p out/d; echo a > out/d/a; printf '#!/bin/sh\\necho ran' > tool; chmod +x tool";
    const first = await run(script, { outputs: ['out/d', 'tool'], user });
    expect(first.ending).toMatchObject({ outcome: 'succeeded', exitCode: 0, message: '' });
    const [folder, tool] = first.outputs as [Output, Output];
    const outputs = [
      { step: 'build', index: undefined, output: folder },
      { step: 'each', index: 3, output: tool },
    ];
    const second = await run('cd "$SYNOD_INPUTS"; cat build/out/d/a; each/3/tool; rm each/3/tool', {
      inputs: { ...NO_INPUTS, outputs },
      user,
    });
    expect(second).toMatchObject({ stdout: 'a\nran\n', ending: { outcome: 'succeeded' } });

    await preparer().removeInputs(second.key);
    const left = readdirSync(attemptDirectory(directory, second.key).root, { recursive: true });
    expect(left.filter((path) => path.includes('inputs'))).toEqual([]);
  },
);

test('a step without inputs gets an empty $SYNOD_INPUTS', async () => {
  expect((await run('ls -A "$SYNOD_INPUTS" && echo empty')).stdout).toBe('empty\n');
});

test('outputs are relative to the cwd of a job that has one', async () => {
  const { outputs } = await run('printf x > report', { outputs: ['report'], cwd: temporaryFolder() });
  expect(outputs).toEqual([{ path: 'report', value: values.put('x') }]);
});

test('the guard calls a success lost as long as its outputs are not stored', async () => {
  const { ofGuard } = await run(': > x', { outputs: ['x'] });
  expect(ofGuard).toMatchObject({ outcome: 'lost', message: expect.stringContaining('before its outputs') as string });
});

test('a command that fails stores nothing', async () => {
  const { ending } = await run('seq 100000 | tee x > "$SYNOD_RESULT"; exit 1', { outputs: ['x'] });
  expect(ending).toMatchObject({ outcome: 'failed', exitCode: 1 });
  expect(values.contents.size).toBe(0);
});

test('a missing output fails the attempt before anything is uploaded', async () => {
  const { ending } = await run(': > x', { outputs: ['x', 'y'] });
  expect(ending).toMatchObject({ outcome: 'failed', exitCode: null, errorType: 'outputMissing' });
  expect(values.contents.size).toBe(0);
});

test("a wait for the store is noted once in the job's output", async () => {
  values.waitsBecause = 'The store is full.';
  const { stderr, ending } = await run('touch x y; printf unfinished >&2', { outputs: ['x', 'y'] });
  expect(stderr).toMatch(/^unfinished\nsynod: [^\n]*The store is full\.\n$/);
  expect(ending.outcome).toBe('succeeded');
});

describe('a result', () => {
  test.each(USERS)("above the inline limit is stored with its secrets masked, for the user '%s'", async (user) => {
    const hidden = [Buffer.from('hunter2hunter2').toString('base64')];
    const step = await run('yes hunter2hunter2 | head -n 20000 > "$SYNOD_RESULT"', { hidden, user });
    expect(step.ending.result).toBeUndefined();
    expect(step.ending.resultMasked).toBe(true);
    expect(step.storedResult).toBe('[synod:secret]\n'.repeat(20_000));
    expect(existsSync(attemptDirectory(directory, step.key).largeResultFile)).toBe(false);
  });

  test('at the inline limit stays in the report, unless the assignment lowers that limit', async () => {
    const script = `head -c ${RESULT_MAX_BYTES} /dev/zero > "$SYNOD_RESULT"`;
    expect((await run(script)).ofGuard.outcome).toBe('succeeded');
    expect((await run(script, { inlineResultBytes: 64 })).storedResult).toHaveLength(RESULT_MAX_BYTES);
  });

  test('above its share of a workflow is stored, and also stays in the report', async () => {
    const order = { values: { inlineResultBytes: 2, copiesResult: true, outputs: [], hasInputs: false } } as const;
    const { ending, storedResult } = await run('printf abc > "$SYNOD_RESULT"', order);
    expect([storedResult, ending.result]).toEqual(['abc', btoa('abc')]);
  });

  test('above the limit of the store fails the attempt, and the message recommends outputs', async () => {
    const { ending } = await run(`dd of="$SYNOD_RESULT" bs=1 count=0 seek=${VALUE_MAX_BYTES + 1}`);
    expect(ending).toMatchObject({ outcome: 'failed', message: expect.stringContaining('outputs') as string });
  });

  test('that is too large for a cluster without a store fails the attempt, and the message names the option', async () => {
    agent.start(shellOrder('plain', 'seq 100000 > "$SYNOD_RESULT"'));
    const ending = await agent.ended('plain.1');
    expect(ending).toMatchObject({ outcome: 'failed', message: expect.stringContaining('--value-store') as string });
  });

  test.each(USERS)(
    "of an earlier step reaches the user '%s' as a file, and an item's within its list",
    async (user) => {
      const results = [
        { step: 'big', index: undefined, value: values.put('text\n') },
        { step: 'each', index: 1, value: values.put('{"n": 12345678901234567890}\n') },
        { step: 'each', index: 3, value: values.put('plain "text"\n') },
      ];
      const inputs = { outputs: [], results, resultLists: { each: '["a,b",null,null,null,[1.50]]' } };
      const { stdout } = await run('cd "$SYNOD_RESULTS"; cat small big each', {
        inputs,
        results: { small: '1 ' },
        user,
      });
      expect(stdout).toBe('1 text\n["a,b",{"n": 12345678901234567890},null,"plain \\"text\\"",[1.50]]');
    },
  );
});

describe('an input that can’t be downloaded', () => {
  function prepareWith(failure: FakeValues['downloadFailure']) {
    values.downloadFailure = failure;
    const outputs = [{ step: 'build', index: 2, output: { path: 'out/x', value: values.put('x') } }];
    return preparer().prepare(refOf('failing'), COMMAND, NEVER, { ...NO_INPUTS, outputs });
  }

  test.each(['valueMissing', 'valueDamaged', 'valueExpired'] as const)(
    'fails the job for good with %s',
    async (code) => {
      const message = `the output "out/x" of item 2 of step build (${values.put('x').sha256}) could not be downloaded: the cause`;
      expect(await prepareWith(code)).toEqual({
        outcome: 'failed',
        exitCode: null,
        errorType: code,
        isFinal: true,
        message,
      });
    },
  );

  test('makes the job wait if the store is unavailable, and leaves no file', async () => {
    expect(await prepareWith('unavailable')).toMatchObject({ outcome: 'failed', waitsForValueStore: true });
    expect(existsSync(join(attemptDirectory(directory, 'failing.1').root, 'inputs'))).toBe(false);
  });
});
