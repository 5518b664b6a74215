import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SynodClient } from '@synod/client';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { LocalCluster } from '../index.js';

describe('schedules that run on request, in a cluster with tokens', () => {
  const home = mkdtempSync(join(tmpdir(), 'synod-on-request-'));
  const echo = (text: string) => ({ exec: { command: 'echo', args: [text] } });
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
    runnerToken = (await cluster.client.access.createToken({ role: 'runner', queues: ['default'] })).token;
    runner = new SynodClient({ addresses: cluster.addresses, token: runnerToken });
  });
  afterAll(async () => {
    runner.close();
    await cluster.stop();
    rmSync(home, { recursive: true });
  });

  const synod = (line: string) => cluster.cli(line.split(' '));
  const asRunner = (line: string) => cluster.cli(line.split(' '), { env: { SYNOD_TOKEN: runnerToken } });
  const triggerOverHttp = (scheduleId: string, body: object, headers = {}) =>
    fetch(`${cluster.httpOf('c1')}/v1/schedules/${scheduleId}:trigger`, {
      method: 'POST',
      headers: { authorization: `Bearer ${runnerToken}`, 'content-type': 'application/json', ...headers },
      body: JSON.stringify(body),
    });

  it('a runner can make no command run that the schedule does not have', async () => {
    const { schedules } = cluster.client;
    const other = echo('other');
    await schedules.set('deploy', { job: echo('stored') });
    await schedules.set('blue', { job: { ...other, queue: 'blue' } });
    await schedules.set('blue-step', {
      job: { workflow: { steps: [{ name: 'a', job: { ...other, queue: 'blue' } }] } },
    });
    await schedules.set('blue-on-failure', { job: { ...other, onFailure: { ...other, queue: 'blue' } } });
    const { jobId = '' } = await runner.schedules.trigger('deploy');
    expect(await runner.wait(jobId)).toMatchObject({ state: 'succeeded' });

    for (const forbidden of [
      () => runner.submit(other),
      () => runner.submitMany([other]),
      () => runner.retry(jobId),
      () => runner.cancel(jobId),
      () => runner.schedules.set('deploy', { job: other }),
      () => runner.schedules.set('own', { job: other }),
      () => runner.schedules.backfill('deploy', { fromMs: 1, toMs: 2 }),
      () => runner.schedules.trigger('deploy', { overlap: 'terminateOther' }),
      () => runner.access.createToken({ role: 'submitter' }),
    ]) {
      await expect(forbidden()).rejects.toMatchObject({ facts: { reason: 'WRONG_ROLE' } });
    }
    for (const scheduleId of ['blue', 'blue-step', 'blue-on-failure']) {
      expect((await triggerOverHttp(scheduleId, {})).status).toBe(403);
    }
    expect((await triggerOverHttp('deploy', { overlap: 'allowAll' })).status).toBe(403);
    for (const body of [{ job: other }, { spec: { job: other } }, { env: { BASH_ENV: 'x' } }, { args: ['x'] }]) {
      expect((await triggerOverHttp('deploy', body)).status).toBe(400);
    }

    const jobIds: string[] = [];
    for await (const job of cluster.client.list()) jobIds.push(job.jobId);
    expect(jobIds).toEqual([jobId]);
    expect((await asRunner(`job logs ${jobId}`)).stdout).toBe('stored\n');
  });

  it('trigger --wait exits as the job does, and its key names the same job in every interface', async () => {
    await cluster.cli(['schedule', 'create', 'fails', '--', 'sh', '-c', 'exit 7']);
    const { status, stdout } = await asRunner('schedule trigger fails --wait --idempotency-key v1');
    expect(status).toBe(7);
    const replay = { jobId: stdout.trim(), replayed: true };
    expect(await runner.schedules.trigger('fails', { idempotencyKey: 'v1' })).toMatchObject(replay);
    expect(await (await triggerOverHttp('fails', {}, { 'Idempotency-Key': 'v1' })).json()).toMatchObject(replay);
    expect(await (await triggerOverHttp('fails', { idempotencyKey: 'v1' })).json()).toMatchObject(replay);
  });

  it('runs overlap, and a wait ends at its timeout', async () => {
    await synod('schedule create slow -- sleep 600');
    await runner.schedules.trigger('slow');
    expect(await asRunner('schedule trigger slow --wait --timeout 10ms')).toMatchObject({ status: 124 });
    const { activeJobIds } = await runner.schedules.get('slow');
    expect(activeJobIds).toHaveLength(2);
    for (const jobId of activeJobIds) await cluster.client.cancel(jobId);
  });

  it('is shown, read back and edited without gaining a timing, until it is given one', async () => {
    const timing = async () => (await runner.schedules.get('report')).spec.timing;
    await synod('schedule create report --cron @yearly -- true');
    expect((await synod('schedule create report -- true')).stderr).toMatch(/no longer has .*cron @yearly/);
    await synod('schedule edit report --retries 2');
    expect((await synod('schedule show report')).stdout).toMatch(/when: +on request/);
    const file = join(home, 'report.yaml');
    for (const command of ['schedule show report --output yaml', 'cluster export']) {
      writeFileSync(file, (await synod(command)).stdout);
      expect((await synod(`submit ${file}`)).stderr).toContain('schedule report is unchanged');
    }
    await synod('schedule edit report --every 1d');
    expect(await timing()).toMatchObject({ everyMs: 86_400_000 });
    await synod('schedule edit report --unset every');
    expect(await timing()).toEqual({ onRequest: true });
  });
});
