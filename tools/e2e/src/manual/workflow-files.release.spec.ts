import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { resultOf, SynodClient, SynodWorker, workflow } from '@synod/client';
import type { Job, JobFilter } from '@synod/client';
import { LocalCluster } from '../harness/cluster.js';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { FOLLOWED } from '../harness/pages.js';
import { ROOT, ownEnv } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';

const EXAMPLES = join(ROOT, 'examples/workflows');
const sh = (line: string) => ({ exec: { command: 'sh', args: ['-c', line] } });

let cluster: LocalCluster;
let client: SynodClient;
let ids: Readonly<Record<string, string | undefined>>;

beforeAll(async () => {
  cluster = await LocalCluster.start({
    coordinators: 1,
    agents: 2,
    capacity: 8,
    argsOf: (id) => (id === 'c1' ? [] : ['--resources', 'gpu=2']),
    runCli: runCliInProcess,
  });
  ({ client } = cluster);
  const names = readdirSync(EXAMPLES).map((name) => name.replace('.yaml', ''));
  const { stdout, stderr, status } = await cluster.cli([
    'submit',
    ...names.map((name) => join(EXAMPLES, `${name}.yaml`)),
  ]);
  if (status !== 0) throw new Error(stderr);
  ids = Object.fromEntries(
    names.filter((name) => name !== 'airflow-first-pipeline').map((name, at) => [name, stdout.split('\n')[at]]),
  );
});

afterAll(async () => {
  await cluster.stop();
});

async function output(jobId: string): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const { data } of client.logs(jobId, { follow: true })) chunks.push(data);
  return Buffer.concat(chunks).toString().trim();
}

async function listed(filter: JobFilter, by = client): Promise<Job[]> {
  const jobs: Job[] = [];
  for await (const job of by.list(filter)) jobs.push(job);
  return jobs;
}

const statesOf = ({ parts }: Job) => Object.fromEntries(parts?.steps.map(({ name, state }) => [name, state]) ?? []);

describe('examples/workflows', () => {
  it.each([
    ['airflow-taskflow', 'load', 'orders are worth 242.75'],
    ['argo-steps', 'right', 'right'],
    ['argo-dag', 'D', 'ABC'],
    ['argo-output-parameters', 'consume', 'grüß dich'],
    ['argo-loops', 'join', '[4,9,16]'],
    ['argo-loops', 'test.1', '{"os":"alpine","tag":3}'],
    ['argo-retries', 'next', 'through'],
    ['slurm-array', '5', '5 of 6'],
  ])('%s succeeds, and %s prints %s', async (name, part, printed) => {
    expect(await output(`${ids[name]}.${part}`)).toBe(printed);
    expect(await client.wait(ids[name] ?? '')).toMatchObject({ state: 'succeeded' });
  });

  it('airflow-first-pipeline: steps know the date of their run, which survives an export', async () => {
    const { jobId = '' } = await client.schedules.trigger('first-pipeline');
    const { state, date = '' } = await client.wait(jobId);
    const days = [0, 7].map((later) => new Date(Date.parse(date) + later * 86_400_000).toISOString().slice(0, 10));
    expect([state, await output(`${jobId}.templated`)]).toEqual(['succeeded', days.join('\n')]);
    const { stdout } = await cluster.cli(['cluster', 'export']);
    expect((await cluster.cli(['submit', '-f', '-'], { stdin: stdout })).stderr).toContain(
      'first-pipeline is unchanged',
    );
  });

  it('argo-conditionals: the other side of the coin is skipped, which is cancelled to a released client', async () => {
    const job = await client.wait(ids['argo-conditionals'] ?? '');
    const side = await output(`${job.jobId}.done`);
    const other = side === 'heads' ? 'tails' : 'heads';
    expect([job.state, statesOf(job)]).toMatchObject(['succeeded', { [side]: 'succeeded', [other]: 'skipped' }]);
    expect(await client.get(`${job.jobId}.${other}`)).toMatchObject({ state: 'cancelled', skipped: true });
  });

  it('argo-exit-handlers: handlers run, and HTTP tells why the rest did not', async () => {
    const job = await client.wait(ids['argo-exit-handlers'] ?? '');
    expect(job).toMatchObject({ state: 'failed', parts: { failure: 'step work failed: exit status 3' } });
    expect(statesOf(job)).toEqual({ work: 'failed', tidy: 'succeeded', publish: 'cancelled', alert: 'succeeded' });
    const answer = await fetch(`${cluster.httpOf('c1')}/v1/jobs?parent=${job.jobId}&states=cancelled`);
    expect(await answer.json()).toMatchObject({
      jobs: [{ part: 'publish', cancelReason: 'it needs work, which failed' }],
    });
  });

  it('lists have one row for each, and its child jobs in their order, page by page', async () => {
    expect((await listed({})).filter(({ parent }) => parent !== undefined)).toEqual([]);
    const parts = await listed({ parent: ids['slurm-array'] ?? '', pageSize: 4 });
    expect(parts.map(({ part, attempts }) => `${part}:${attempts.length}`).join()).toBe('0:1,1:1,2:1,3:1,4:1,5:1');
  });
});

it('the manual can be followed', async () => {
  const env = { ...ownEnv(), SYNOD_ADDRESS: cluster.addresses.join() };
  const prelude = `synod() { "${process.execPath}" "${ROOT}/dist/apps/cli/main.cjs" "$@"; }`;
  const run = new SnippetRun({ directory: cluster.directory, env, prelude });
  const commandCounts: number[] = [];
  for (const page of FOLLOWED['manual/workflow-files.release.spec.ts']) commandCounts.push(await run.follow(page));
  expect(commandCounts).toEqual([2, 2, 4, 2, 1]);
});

it('a step that True skipped in a comparison with "true" is explained wherever its user looks', async () => {
  const file = `jobs: {check: {exec: 'echo True > $SYNOD_RESULT'}, load: {when: check == "true", exec: ls}}`;
  const hint = 'check is "True", which differs from true only in upper and lower case';
  const { stdout, stderr } = await cluster.cli(['submit', '--wait', '-f', '-'], { stdin: file });
  expect(stderr).toContain(hint);
  const jobId = stdout.trim();
  expect((await cluster.cli(['job', 'show', jobId])).stdout).toContain(hint);
  expect((await client.get(`${jobId}.load`)).cancelReason).toContain(hint);
  for (const id of [jobId, `${jobId}.load`]) expect((await client.explain(id)).summary).toContain(hint);
});

it('the check of a job file names the line of a notification whose schedule the cluster lacks', async () => {
  const warningsFor = async (schedule: string) => {
    const body = JSON.stringify({ text: `notifications:\n  ops:\n    to: mailto:ops\n    schedule: ${schedule}` });
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    const answer = await fetch(`${cluster.httpOf('c1')}/v1/jobs:checkFile`, request);
    return ((await answer.json()) as { warnings: string[] }).warnings;
  };
  expect(await warningsFor('first-pipeline')).toEqual([]);
  expect(await warningsFor('renamed')).toEqual([expect.stringMatching(/^file:4: .*there is no schedule renamed/)]);
});

it('a retry keeps what succeeded, with its result; --from runs a step again after the workflow has left the state', async () => {
  const mended = join(cluster.directory, 'mended');
  const flow = workflow()
    .step('a', sh('printf $SYNOD_JOB_ID > $SYNOD_RESULT'))
    .step('b', sh(`cat ${mended} $SYNOD_RESULTS/a`), { needs: ['a'] });
  const { jobId } = await client.submit(flow.job());
  await expect(flow.result(client, jobId, 'b')).rejects.toMatchObject({ code: 'jobFailed' });
  const first = await flow.result(client, jobId, 'a');
  writeFileSync(mended, '');
  await client.retry(jobId);
  // Until the step has started again, following its output would begin with the attempt that failed.
  await client.wait(jobId);
  expect(await output(`${jobId}.b`)).toBe(first);

  const before = await client.wait(ids['argo-dag'] ?? '');
  expect(await cluster.cli(['workflow', 'retry', before.jobId, '--from', 'B'])).toMatchObject({ status: 0 });
  const after = await client.wait(before.jobId);
  const again = after.parts?.steps.filter((step, at) => step.jobId !== before.parts?.steps[at]?.jobId);
  expect([again?.map(({ name }) => name), await output(`${after.jobId}.D`)]).toEqual([['B', 'D'], 'ABC']);
});

it.each([
  ['head -c 65537 /dev/zero > $SYNOD_RESULT', 'more than 65536'],
  ['echo 1 > mine; ln -s $PWD/mine $SYNOD_RESULT', 'not a regular file'],
  ['mkfifo $SYNOD_RESULT', 'not a regular file'],
])('a command fails by its result: %s', async (line, why) => {
  const { state, attempts } = await client.wait((await client.submit(sh(line))).jobId);
  expect([state, attempts[0]?.message]).toEqual(['failed', expect.stringContaining(why)]);
});

(process.getuid?.() === 0 ? it : it.skip)('steps of another user hand on results too', async () => {
  const other = (line: string) => ({ exec: { ...sh(line).exec, user: 'nobody', cwd: '/' } });
  const flow = workflow()
    .step('a', other('echo 7 > $SYNOD_RESULT'))
    .step('b', other('cp $SYNOD_RESULTS/a $SYNOD_RESULT'), { needs: ['a'] });
  expect(await flow.result(client, (await client.submit(flow.job())).jobId, 'b')).toBe(7);
});

it('a request is sent earlier results, and later steps look into its answer', async () => {
  const server = createServer((request, response) => void text(request).then((body) => response.end(body)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const flow = workflow()
    .step('a', sh(`echo '["ä", "b"]' > $SYNOD_RESULT`))
    .step('echo', { http: { url, method: 'POST' } }, { needs: ['a'] })
    .step('each', sh('printf $SYNOD_ITEM > $SYNOD_RESULT'), { forEach: 'echo.body.results.a' });
  const { jobId } = await client.submit(flow.job());
  expect(await flow.result(client, jobId, 'each').finally(() => server.close())).toEqual(['ä', 'b']);
});

it('a broadcast runs on each agent, which names the GPUs that it holds', async () => {
  const { jobId } = await client.submit({
    ...sh('printf $SYNOD_WORKER_ID:$CUDA_VISIBLE_DEVICES > $SYNOD_RESULT'),
    broadcast: true,
    resources: { gpu: 2 },
  });
  await client.wait(jobId);
  expect((await listed({ parent: jobId })).map(resultOf)).toEqual(cluster.agentIds().map((id) => `${id}:0,1`));
});

it("a masked result reaches no later step, but a result with the mask's text does", async () => {
  const secret = { env: { PASSWORD: 'warehouse' }, secretEnv: ['PASSWORD'] };
  const writing = (text: string) => ({ exec: { ...sh(`printf '${text}' > $SYNOD_RESULT`).exec, ...secret } });
  const needs = ['masked', 'plain'] as const;
  const flow = workflow()
    .step('masked', writing('/exports/warehouse'))
    .step('plain', writing('[synod:secret]'))
    .step('list', sh('ls $SYNOD_RESULTS > $SYNOD_RESULT'), { needs })
    .step('read', sh('cat $SYNOD_RESULTS/masked'), { needs })
    .step('handle', { handler: { handler: 'read-results' } }, { needs, forEach: [1, 2] });
  const worker = new SynodWorker({
    addresses: cluster.addresses,
    handlers: {
      'read-results': ({ results, resultTexts }) => {
        expect(() => results['masked']).toThrow('a secret was masked');
        expect(() => resultTexts['masked']).toThrow('a secret was masked');
        return { plain: results['plain'] };
      },
    },
  });
  await worker.start();
  try {
    const { jobId } = await client.submit(flow.job());
    const { parts } = await client.wait(jobId);
    expect(parts?.steps[3]).toMatchObject({ state: 'failed', jobId: '' });
    expect(parts?.steps[3]?.reason).toContain('a secret was masked');
    expect(await flow.result(client, jobId, 'list')).toBe('plain\n');
    expect(await flow.result(client, jobId, 'handle')).toEqual(Array(2).fill({ plain: '[synod:secret]' }));
  } finally {
    await worker.stop();
  }
});

it('secrets of a step are in no spec and no result that is read', async () => {
  const exec = { ...sh('printf $KEY > $SYNOD_RESULT').exec, env: { KEY: 'open-sesame' }, secretEnv: ['KEY'] };
  const flow = workflow()
    .step('a', { exec })
    .step('never', { exec }, { needs: { a: 'failed' } });
  const { jobId } = await client.submit(flow.job());
  await expect(flow.result(client, jobId, 'a')).rejects.toMatchObject({ facts: { reason: 'RESULT_MASKED' } });
  expect((await client.wait(jobId)).parts?.steps[0]?.warning).toContain('a secret was masked');
  expect(JSON.stringify([await client.wait(jobId), await listed({ parent: jobId })])).not.toContain('sesame');
});

it('a token for one queue neither submits, reads nor retries a workflow with a step in another', async () => {
  const own = workflow({ queue: 'mine' }).step('a', sh('true'));
  const mixed = own.step('b', { ...sh('true'), queue: 'theirs' }).job();
  const { jobId } = await client.wait((await client.submit(mixed)).jobId);
  const { token } = await client.access.createToken({ role: 'submitter', queues: ['mine'] });
  const kept = new SynodClient({ addresses: cluster.addresses, token });
  try {
    const calls = [
      kept.submit(mixed),
      kept.plan([mixed]),
      kept.get(jobId),
      kept.get(`${jobId}.b`),
      kept.retry(`${jobId}.a`),
      listed({ parent: jobId }, kept),
    ];
    expect(await Promise.allSettled(calls)).toMatchObject(calls.map(() => ({ reason: { code: 'permissionDenied' } })));
    const allowed = await kept.submit(own.job());
    expect(await listed({ view: 'summary' }, kept)).toMatchObject([{ jobId: allowed.jobId }]);
  } finally {
    kept.close();
  }
});
