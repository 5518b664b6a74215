import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readJsonResult, SynodClient, SynodWorker } from '@synod/client';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { LocalCluster } from '../index.js';

const ID = '1234567890123456789';
const PRINT = 'printf "[%s]" "$SYNOD_PARAM_TEXT" "$SYNOD_PARAM_ID" "$SYNOD_PARAM_ZIP_CODE" "$SYNOD_DATE"';
const printed = (...values: string[]) => values.map((value) => `[${value}]`).join('');

describe('parameters, in a cluster with tokens', () => {
  const home = mkdtempSync(join(tmpdir(), 'synod-parameters-'));
  /** This file appears only if a value is run as a command. */
  const marker = join(home, 'ran');
  const text = ` it's "quoted" \\ $(touch ${marker}) \`touch ${marker}\`; touch ${marker}\n$HOME é=😀\n`;
  let cluster: LocalCluster;
  let runner: SynodClient;
  let runnerToken: string;

  beforeAll(async () => {
    const key = join(home, 'cluster.key');
    writeFileSync(key, 'k'.repeat(32), { mode: 0o600 });
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 1,
      argsOf: () => ['--cluster-key-file', key],
      runCli: runCliInProcess,
    });
    cluster.useToken((await cluster.cli(['cluster', 'access', 'tokens'])).stdout.trim());
    runnerToken = (await cluster.client.access.createToken({ role: 'runner' })).token;
    runner = new SynodClient({ addresses: cluster.addresses, token: runnerToken });
  });
  afterAll(async () => {
    runner.close();
    await cluster.stop();
    rmSync(home, { recursive: true });
  });

  async function synod(...words: string[]): Promise<string> {
    const { status, stdout, stderr } = await cluster.cli(words);
    expect({ status, stderr }).toMatchObject({ status: 0 });
    return stdout;
  }

  function write(name: string, content: string): string {
    writeFileSync(join(home, name), content);
    return join(home, name);
  }

  async function outputOf(jobId: string): Promise<string> {
    const { attempts } = await cluster.client.wait(jobId);
    return Buffer.from(attempts.at(-1)?.stdoutTail ?? []).toString();
  }

  const triggerOverHttp = (scheduleId: string, body: string) =>
    fetch(`${cluster.httpOf('c1')}/v1/schedules/${scheduleId}:trigger`, {
      method: 'POST',
      headers: { authorization: `Bearer ${runnerToken}`, 'content-type': 'application/json' },
      body,
    });

  it('values arrive unchanged from defaults, flags and HTTP, in steps, items and conditions', async () => {
    const file = write(
      'exact.yaml',
      `schedules:
  exact:
    params:
      text: {default: ${JSON.stringify(text)}}
      id: {type: integer, default: ${ID}}
      zipCode: {default: 01069}
    jobs:
      print: {exec: '${PRINT}', when: params.id == ${ID} and params.zipCode == 01069}
      each: {exec: '${PRINT}', forEach: params.zipCode}
      rounded: {exec: 'false', when: params.id == 1234567890123456788 or params.zipCode == 1069}
`,
    );
    await synod('submit', file);
    const body = `{"date": "2024-02-29", "params": {"text": ${JSON.stringify(`${text}!`)}, "id": ${ID}}}`;
    const flags = ['--param', `text=${text}?`, '--param', `id=${ID}`, '--param', 'zipCode=01069'];
    const runs = [
      [(await synod('schedule', 'trigger', 'exact', '--date', '2024-02-29')).trim(), text],
      [(await synod('schedule', 'trigger', 'exact', '--date', '2024-02-29', ...flags)).trim(), `${text}?`],
      [((await (await triggerOverHttp('exact', body)).json()) as { jobId: string }).jobId, `${text}!`],
    ] as const;
    for (const [jobId, value] of runs) {
      expect(await runner.wait(jobId)).toMatchObject({ state: 'succeeded', parts: { succeeded: 2, skipped: 1 } });
      for (const child of ['print', 'each.0']) {
        expect(await outputOf(`${jobId}.${child}`)).toBe(printed(value, ID, '01069', '2024-02-29'));
      }
    }
    expect(existsSync(marker)).toBe(false);

    expect(await synod('job', 'show', runs[0][0])).toMatch(/date: +2024-02-29\n[^]* id=1234567890123456789\n/);
    expect(await synod('schedule', 'show', 'exact')).toContain('zipCode (string, default 01069)');
    expect(await synod('audit', '--output', 'json')).toContain(`date 2024-02-29, id=\\"${ID}\\"`);
    for (const command of ['schedule show exact --output json', 'cluster export']) {
      const again = write('again.yaml', await synod(...command.split(' ')));
      expect((await cluster.cli(['submit', again])).stderr).toContain('schedule exact is unchanged');
    }
  });

  it('a submitted workflow keeps its values in a copy, and in a retry with a corrected file', async () => {
    const fileWith = (command: string) =>
      write(
        'once.json',
        JSON.stringify({
          params: { text: {}, id: { type: 'integer' }, zipCode: { default: '007' } },
          jobs: { print: { exec: command, when: 'params.id > 1234567890123456788' } },
        }),
      );
    const flags = ['--param', `text=${text}`, '--param', `id=${ID}`];
    const jobId = (await synod('submit', fileWith(`${PRINT}; false`), ...flags)).trim();
    await runner.wait(jobId);
    const copyId = (await synod('job', 'resubmit', jobId)).trim();
    expect(await outputOf(`${copyId}.print`)).toBe(printed(text, ID, '007', ''));
    await synod('workflow', 'retry', jobId, '--file', fileWith(PRINT), '--param', 'zipCode=008');
    expect(await runner.wait(jobId)).toMatchObject({ state: 'succeeded' });
    expect(await outputOf(`${jobId}.print`)).toBe(printed(text, ID, '008', ''));
  });

  it('the handler of an onFailure job gets the typed values and the date of the run that failed', async () => {
    const { token } = await cluster.client.access.createToken({ role: 'worker' });
    const worker = new SynodWorker({
      addresses: cluster.addresses,
      token,
      handlers: { echo: ({ params, date }) => JSON.stringify({ params, date }) },
    });
    await worker.start();
    try {
      await cluster.client.schedules.set('fails', {
        params: [
          { name: 'text', default: text },
          { name: 'id', type: 'integer' },
          { name: 'dryRun', type: 'boolean', default: false },
        ],
        job: { exec: { command: 'false' }, onFailure: { handler: { handler: 'echo' } } },
      });
      const { jobId = '' } = await runner.schedules.trigger('fails', {
        params: { id: BigInt(ID) },
        date: '2024-02-29',
      });
      await runner.wait(jobId);
      const results: unknown[] = [];
      for await (const job of runner.list({ labels: { 'synod.failed-job': jobId } })) {
        results.push(readJsonResult((await runner.wait(job.jobId)).attempts.at(-1)?.result ?? new Uint8Array()));
      }
      expect(results).toEqual([{ params: { text, id: ID, dryRun: false }, date: '2024-02-29' }]);
    } finally {
      await worker.stop();
    }
  });

  it('a runner can make no command run that the schedule does not have', async () => {
    const touch = `touch ${marker}`;
    const { schedules } = cluster.client;
    const params = [{ name: 'text' }, { name: 'path', default: '/' }];
    const args = ['$SYNOD_PARAM_TEXT', '{{ params.text }}'];
    // Limits make the agent start the command through a shell of its own.
    const limits = { umask: 0o027, ulimits: [{ name: 'nofile', soft: 256, hard: 256 }] };
    await schedules.set('arguments', { params, job: { exec: { command: 'echo', args, limits } } });
    await schedules.set('script', { params, job: { exec: { command: '', script: 'echo $SYNOD_PARAM_TEXT' } } });
    for (const value of [text, `'; ${touch}; '`, `x\nBASH_ENV=$(${touch})`, `() { :; }; ${touch}`]) {
      const run = async (id: string) =>
        outputOf((await runner.schedules.trigger(id, { params: { text: value, path: home } })).jobId ?? '');
      expect(await run('arguments')).toBe(`${args.join(' ')}\n`);
      expect(await run('script')).toContain(touch);
    }

    const given = { text: 'x' };
    for (const body of [
      ...['BASH_ENV', 'PATH', 'Text', `text=x\nENV`, `$(${touch})`].map((name) => ({
        params: { ...given, [name]: 'x' },
      })),
      { params: { text: `x\0ENV=$(${touch})` } },
      { params: [{ name: 'text', default: 'x' }] },
      { params: given, date: `$(${touch})` },
      { params: given, date: `2024-02-29\nENV=x` },
      ...['job', 'spec', 'exec', 'env', 'args', 'paramValues', 'inputs', 'today'].map((field) => ({
        params: given,
        [field]: { command: 'touch', args: [marker] },
      })),
    ]) {
      expect([body, (await triggerOverHttp('script', JSON.stringify(body))).status]).toEqual([body, 400]);
    }
    const refused = await cluster.cli(['schedule', 'trigger', 'script', '--param', 'text=x', '--param', 'txet=x'], {
      env: { SYNOD_TOKEN: runnerToken },
    });
    expect(refused.stderr).toContain('--param txet: is not a parameter: known are text, path');
    expect((await schedules.get('script')).counts.fired).toBe(4);
    expect(existsSync(marker)).toBe(false);
  });
});
