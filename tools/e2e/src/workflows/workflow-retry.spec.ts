import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SynodClient } from '@synod/client';
import { LocalCluster } from '../harness/cluster.js';
import { runCliInProcess } from '../harness/in-process-cli.js';

let cluster: LocalCluster;
let client: SynodClient;

beforeAll(async () => {
  cluster = await LocalCluster.start({ coordinators: 1, agents: 1, capacity: 8, runCli: runCliInProcess });
  ({ client } = cluster);
});

afterAll(async () => {
  await cluster.stop();
});

function file(name: string, text: string): string {
  const path = join(cluster.directory, name);
  writeFileSync(path, text);
  return path;
}

/** Runs a command of the CLI, which must succeed, and waits for the end of the workflow. */
async function runToEnd(jobId: string, ...words: string[]) {
  const ran = await cluster.cli(words);
  expect(ran).toMatchObject({ status: 0 });
  return { ...ran, state: (await client.wait(jobId)).state };
}

async function submit(path: string): Promise<string> {
  return (await cluster.cli(['submit', path])).stdout.trim();
}

const logs = async (...words: string[]) => (await cluster.cli(['job', 'logs', ...words])).stdout.trim();

it('each way to retry runs just its items, and every attempt keeps its output', async () => {
  const ran = file('ran', '');
  const send = `printf $SYNOD_ITEM >> ${ran}; echo try $SYNOD_ATTEMPT; [ $SYNOD_ITEM = a ] || [ $SYNOD_ATTEMPT -gt 2 ]`;
  const id = await submit(file('mail.yaml', `jobs: {send: {forEach: [a, b, c], exec: '${send}'}}`));
  const itemsRun = async (...words: string[]) => {
    writeFileSync(ran, '');
    const { state } = await runToEnd(id, ...words);
    return `${state}: ${readFileSync(ran, 'utf8').split('').sort().join('')}`;
  };
  await client.wait(id);
  expect(await itemsRun('workflow', 'retry', id)).toBe('failed: bc');
  expect(await itemsRun('job', 'retry', `${id}.send.2`)).toBe('failed: c');
  expect(await itemsRun('job', 'retry', `${id}.send`)).toBe('succeeded: b');

  const items = [];
  for await (const { part, attempts } of client.list({ parent: `${id}.send` })) items.push([part, attempts.length]);
  expect(items).toEqual([
    ['0', 1],
    ['1', 3],
    ['2', 3],
  ]);
  expect([await logs(`${id}.send.0`), await logs(`${id}.send.1`)]).toEqual(['try 1', 'try 3']);
  expect(await logs(`${id}.send.1`, '--attempt', '1')).toBe('try 1');

  expect(await itemsRun('workflow', 'retry', id, '--from', 'send')).toBe('succeeded: abc');
});

it('a retry says that the schedule has changed, and --file brings the correction', async () => {
  const definition = (extract: string, load: string) =>
    `schedules: {nightly: {cron: '0 0 1 1 *', jobs: {extract: {exec: ${extract}}, load: {needs: [extract], exec: ${load}}}}}`;
  await submit(file('nightly.yaml', definition('echo old', 'echo typo; exit 3')));
  const { jobId: id = '' } = await client.schedules.trigger('nightly');
  await client.wait(id);
  expect((await runToEnd(id, 'workflow', 'retry', id)).stderr).not.toContain('schedule');

  const corrected = file('nightly.yaml', definition('echo new', 'echo loaded'));
  await submit(corrected);
  expect(await runToEnd(id, 'workflow', 'retry', id)).toMatchObject({
    state: 'failed',
    stderr: expect.stringContaining('the schedule has changed') as string,
  });
  expect(await runToEnd(id, 'workflow', 'retry', id, '--file', corrected)).toMatchObject({
    state: 'succeeded',
    stderr: expect.stringMatching(/run again: load\n.*don't run again: extract/) as string,
  });
  expect(await logs(`${id}.extract`)).toBe('old');
  expect([await logs(`${id}.load`, '--attempt', '1'), await logs(`${id}.load`)]).toEqual(['typo', 'loaded']);
});

it('the hint of a retry leads to the corrected script of a single job, with its date and parameters', async () => {
  const path = file(
    'single.yaml',
    'schedules: {single: {params: {region: {default: eu}}, job: {exec: sh run.sh, files: [run.sh]}}}',
  );
  file('run.sh', 'exit 3');
  await submit(path);
  const { jobId: id = '' } = await client.schedules.trigger('single', { date: '2025-03-03', params: { region: 'us' } });
  const { nominalMs } = await client.wait(id);
  file('run.sh', 'echo $SYNOD_DATE $SYNOD_PARAM_REGION');
  await submit(path);

  const { stderr } = await runToEnd(id, 'job', 'retry', id);
  expect(stderr).toContain(`synod job retry ${id} --file FILE`);
  const other = file('other.yaml', 'schedules: {other: {job: {exec: ls}}}');
  expect(await cluster.cli(['job', 'retry', id, '--file', other])).toMatchObject({ status: 2 });
  const keyed = file('keyed.yaml', 'schedules: {single: {job: {exec: ls, limitKey: $CUSTOMER}}}');
  expect(await cluster.cli(['job', 'retry', id, '--file', keyed])).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('$CUSTOMER in limitKey') as string,
  });
  expect(await runToEnd(id, 'workflow', 'retry', id, '--file', path, '--dry-run')).toMatchObject({ state: 'failed' });
  expect(await runToEnd(id, 'job', 'retry', id, '--file', path)).toMatchObject({ state: 'succeeded' });
  expect(await logs(id)).toBe('2025-03-03 us');
  expect(await client.get(id)).toMatchObject({ scheduleId: 'single', nominalMs });
});

it('a workflow goes on after a marked step, shows the mark, and ignores a repetition', async () => {
  const id = await submit(
    file('by-hand.yaml', 'jobs: {load: {exec: exit 3}, report: {needs: [load], exec: echo sent}}'),
  );
  await client.wait(id);
  const mark = ['workflow', 'retry', id, '--mark-succeeded', 'load'];
  expect(await runToEnd(id, ...mark)).toMatchObject({ state: 'succeeded' });
  expect((await runToEnd(id, ...mark)).stdout).toContain('nothing runs again');
  expect((await client.get(`${id}.report`)).attempts).toHaveLength(1);
  expect((await cluster.cli(['workflow', 'graph', id])).stdout).toMatch(/load +succeeded +marked as succeeded/);
  expect((await cluster.cli(['job', 'show', id])).stdout).toMatch(/^marked: +load/m);
  expect((await cluster.cli(['job', 'show', `${id}.load`])).stdout).toContain('succeeded (marked)');
});

it('a correction is taken over HTTP, and one with another step is refused with its line', async () => {
  const id = await submit(file('two.yaml', 'jobs: {a: {exec: exit 1}, b: {exec: exit 0}}'));
  const { revision } = await client.wait(id);
  const renamed = file('renamed.yaml', 'jobs:\n  a: {exec: exit 0}\n  c: {exec: exit 0}');
  expect(await cluster.cli(['workflow', 'retry', id, '--file', renamed])).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/renamed.yaml:3: step c.* is no step of this run/) as string,
  });
  const steps = ['b', 'a'].map((name) => ({ name, job: { exec: { command: 'true' } } }));
  const response = await fetch(`${cluster.httpOf('c1')}/v1/jobs/${id}:retry`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ ifRevision: revision, spec: { workflow: { steps } } }),
  });
  expect(await response.json()).toMatchObject({ correction: { retriedSteps: ['a'], keptSteps: ['b'] } });
  expect(await client.wait(id)).toMatchObject({ state: 'succeeded' });
});

it('a retry with another value asks for the approval that was skipped, and a dry run only says so', async () => {
  const release = file(
    'release.yaml',
    `params: {target: {default: test}}
jobs:
  approve: {when: params.target == live, wait: {prompt: Publish?}}
  publish: {needs: [approve], exec: 'echo $SYNOD_PARAM_TARGET; test $SYNOD_PARAM_TARGET = live'}`,
  );
  const id = await submit(release);
  const { revision } = await client.wait(id);
  const retry = ['workflow', 'retry', id, '--file', release, '--param', 'target=live'];
  const told = { status: 0, stderr: expect.stringContaining('step approve is decided again') as string };
  expect(await cluster.cli([...retry, '--dry-run'])).toMatchObject(told);
  expect(await client.get(id)).toMatchObject({ state: 'failed', revision });

  expect(await cluster.cli(retry)).toMatchObject(told);
  expect(await client.get(`${id}.approve`)).toMatchObject({ waitReason: 'signal' });
  expect(await runToEnd(id, 'job', 'signal', `${id}.approve`)).toMatchObject({ state: 'succeeded' });
  expect(await logs(`${id}.publish`)).toBe('live');
});

it('a retry with another list is refused until it names each step whose items would run twice', async () => {
  const loop = `{forEach: params.names, exec: 'echo $SYNOD_ITEM; test $SYNOD_ITEM != typo'}`;
  const lists = file('lists.yaml', `params: {names: {default: '["a", "typo"]'}}\njobs: {mail: ${loop}, text: ${loop}}`);
  const id = await submit(lists);
  await client.wait(id);
  const retry = ['workflow', 'retry', id, '--file', lists, '--param', 'names=["b", "a"]'];
  expect(await cluster.cli(retry)).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('--from mail --from text') as string,
  });
  expect(await runToEnd(id, ...retry, '--from', 'mail', '--from', 'text')).toMatchObject({ state: 'succeeded' });
  expect([await logs(`${id}.mail.0`), await logs(`${id}.text.0`)]).toEqual(['b', 'b']);
});

it('a step with always runs after its workflow has timed out', async () => {
  const text = 'timeout: 1s\njobs: {work: {exec: sleep 600}, tidy: {needs: [work], always: true, exec: echo tidied}}';
  const id = await submit(file('tidy.yaml', text));
  expect(await client.wait(id)).toMatchObject({ state: 'failed', parts: { failure: 'it ran longer than 1000 ms' } });
  expect(await logs(`${id}.tidy`)).toBe('tidied');
});

it('a run that has succeeded with failures says so, and each kind of retry runs only what failed', async () => {
  const ran = file('fetched', '');
  const fetch = `printf $SYNOD_ITEM >> ${ran}; echo $SYNOD_ITEM > $SYNOD_RESULT; [ $SYNOD_ITEM = a ] || [ $SYNOD_ATTEMPT -gt 3 ]`;
  const text = [
    'jobs:',
    `  fetch: {forEach: [a, b], allowFailure: true, exec: '${fetch}'}`,
    '  report: {needs: fetch, exec: cat $SYNOD_RESULTS/fetch $SYNOD_RESULTS/fetch.outcomes}',
  ];
  const submitted = await cluster.cli(['submit', file('feeds.yaml', text.join('\n')), '--wait']);
  const id = submitted.stdout.trim();
  expect(submitted.status).toBe(0);
  expect(submitted.stderr).toContain('step fetch: allowed failure: 1 of 2 items failed: "b" (index 1)');
  expect(submitted.stderr).toContain(`synod workflow retry ${id}`);
  expect((await cluster.cli(['job', 'show', id])).stdout).toContain('succeeded with failures');
  expect(await logs(`${id}.report`)).toBe(
    '["a",null][{"index":0,"item":"a","state":"succeeded"},{"index":1,"item":"b","state":"failed"}]',
  );

  await runToEnd(id, 'workflow', 'retry', id);
  await runToEnd(id, 'job', 'retry', `${id}.fetch.1`);
  await runToEnd(id, 'bulk', 'retry', '--child-jobs', '--text', 'fetched');
  const { state, parts } = await client.wait(id);
  expect([state, parts?.allowedFailures]).toEqual(['succeeded', undefined]);
  expect(readFileSync(ran, 'utf8').split('').sort().join('')).toBe('abbbb');
  expect(await logs(`${id}.report`)).toContain('["a","b"]');
});
