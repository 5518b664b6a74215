import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LocalCluster } from '../index.js';

describe('unique jobs', () => {
  const home = mkdtempSync(join(tmpdir(), 'synod-unique-'));
  const delayed = (uniqueKey: string, text = '') =>
    ({ exec: { command: 'echo', args: [text] }, uniqueKey, onDuplicate: 'replace', delayMs: 3_600_000 }) as const;
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 1 });
  });
  afterAll(async () => {
    await cluster.stop();
    rmSync(home, { recursive: true });
  });

  const synod = (line: string) => cluster.cli(line.split(' '));

  it('a debounce runs its last submission, under the id of its first', async () => {
    const flags = '--unique-key index --on-duplicate replace';
    const jobId = (await synod(`submit ${flags} --delay 1h --max-delay 2h -- echo first`)).stdout.trim();
    expect((await cluster.client.get(jobId)).spec.maxDelayMs).toBe(7_200_000);
    const last = await synod(`run ${flags} -- echo last`);
    expect(last.stdout).toBe('last\n');
    expect(last.stderr).toContain(`duplicate: job ${jobId}`);
  });

  it('a submission during a run waits for that run, and says so', async () => {
    const { client } = cluster;
    const first = await client.submit({
      exec: { command: 'sh', args: ['-c', 'echo started; sleep 3600'] },
      uniqueKey: 'sync',
    });
    for await (const _chunk of client.logs(first.jobId, { follow: true })) break;
    const { jobId } = await client.submit({ exec: { command: 'true' }, uniqueKey: 'sync' });
    expect(await client.resubmit(first.jobId)).toEqual({ jobId, replayed: false, duplicate: true });
    expect((await synod(`job explain ${jobId}`)).stdout).toContain(`${first.jobId} has the same unique key`);
    expect((await synod(`job show ${jobId}`)).stdout).toContain('the started job with its unique key\n');
    await expect(client.retry(jobId)).rejects.toMatchObject({ facts: { reason: 'UNIQUE_KEY_TAKEN' } });
    await client.cancel(first.jobId);
    expect(await client.wait(jobId)).toMatchObject({ state: 'succeeded' });
  });

  it('--on-duplicate cancel stops the running command, and then runs its own', async () => {
    const exec = { command: 'sh', args: ['-c', 'echo started; sleep 3600'] };
    const old = await cluster.client.submit({ exec, uniqueKey: 'preview' });
    for await (const _chunk of cluster.client.logs(old.jobId, { follow: true })) break;
    expect((await synod('run --unique-key preview --on-duplicate cancel -- echo newest')).stdout).toBe('newest\n');
    expect((await cluster.client.get(old.jobId)).state).toBe('cancelled');
  });

  it('a submission of up to 1,000 jobs is merged, and gets the same answer again', async () => {
    const specs = Array.from({ length: 1_000 }, (_, index) => delayed(`large-${index % 100}`));
    const results = await cluster.client.submitBatch(specs, { idempotencyKey: 'large' });
    expect(results.filter(({ duplicate }) => !duplicate)).toEqual(results.slice(0, 100));
    const again = await cluster.client.submitBatch(specs, { idempotencyKey: 'large' });
    expect(again).toEqual(results.map((result) => ({ ...result, replayed: true })));
    await expect(cluster.client.submitMany([...specs, delayed('more')])).rejects.toThrow('at most 1000 jobs');
  });

  it("a submitter's last replacement wins, even if an earlier batch has to be sent again", async () => {
    const submitter = cluster.client.submitter({ maxBatchJobs: 2 });
    const specs = [delayed('\n'), delayed('stream', 'old'), delayed('stream', 'new')];
    const outcomes = await Promise.allSettled(specs.map((spec) => submitter.submit(spec)));
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'fulfilled', 'fulfilled']);
    const jobId = await submitter.submit({ ...delayed('stream'), onDuplicate: 'keep' });
    await submitter.close();
    expect((await cluster.client.get(jobId)).spec.exec?.args).toEqual(['new']);
  });

  it("each way of submitting refuses a job for another handler's key, and a replacement gets a warning", async () => {
    const { client } = cluster;
    const call = (handler: string) => ({ handler: { handler }, uniqueKey: 'user-7', delayMs: 3_600_000 });
    const finished = await client.submit(call('copied'));
    await client.cancel(finished.jobId);
    await client.submit(call('mail'));

    const refusal = { facts: { reason: 'HANDLER_CONFLICT' } };
    const submitter = client.submitter();
    await expect(client.submit(call('mail'))).resolves.toMatchObject({ duplicate: true });
    await expect(client.submit(call('single'))).rejects.toMatchObject(refusal);
    await expect(client.submitMany([call('many')])).rejects.toMatchObject(refusal);
    await expect(submitter.submit(call('streamed'))).rejects.toMatchObject(refusal);
    await expect(client.resubmit(finished.jobId)).rejects.toMatchObject(refusal);
    await submitter.close();

    const { stderr } = await synod('submit --handler bill --unique-key user-7 --on-duplicate replace');
    expect(stderr).toMatch(/^synod: warning: a job of the handler mail will not run.*"user-7".*bill/m);
  });

  it('HTTP names the duplicates', async () => {
    const post = (body: object) =>
      fetch(`${cluster.httpOf('c1')}/v1/jobs`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      });
    expect(await (await post({ jobs: [delayed('http'), delayed('http')] })).json()).toMatchObject({ duplicates: [1] });
    const single = await post(delayed('http'));
    expect(single.status).toBe(200);
    expect(await single.json()).toMatchObject({ duplicate: true });
  });

  it('a job file debounces a whole workflow', async () => {
    const file = join(home, 'deploy.yaml');
    const steps = 'jobs: {build: {exec: date}, ship: {exec: date, needs: build}}';
    writeFileSync(file, `uniqueKey: deploy\nonDuplicate: replace\ndelay: 1h\nmaxDelay: 2h\n${steps}\n`);
    const jobId = (await synod(`submit ${file}`)).stdout.trim();
    const second = await synod(`submit ${file} --output json`);
    expect(JSON.parse(second.stdout)).toEqual({ jobIds: [jobId], duplicates: [0] });
    await cluster.client.retry(jobId);
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded' });
  });

  it('jobs are listed, counted and cancelled by their unique key', async () => {
    const { client } = cluster;
    const uniqueKey = 'scan:7';
    const scan = { exec: { command: 'sh', args: ['-c', 'echo started; sleep 3600'] }, uniqueKey };
    const finished = await client.submit({ exec: { command: 'true' }, uniqueKey, onDuplicate: 'drop' });
    await client.wait(finished.jobId);
    const running = await client.submit({ ...scan, onDuplicate: 'drop' });
    for await (const _chunk of client.logs(running.jobId, { follow: true })) break;
    expect(await client.submit({ ...scan, onDuplicate: 'drop' })).toEqual({ ...running, duplicate: true });
    const successor = await client.submit(scan);
    const elsewhere = await client.submit({ ...delayed(uniqueKey), queue: 'other' });

    const listed = await synod(`jobs --unique-key ${uniqueKey} --output json`);
    const newestFirst = [elsewhere, successor, running, finished].map(({ jobId }) => ({ jobId }));
    expect(JSON.parse(listed.stdout)).toMatchObject(newestFirst);
    const overHttp = await fetch(`${cluster.httpOf('c1')}/v1/jobs?uniqueKey=${uniqueKey}`);
    expect(await overHttp.json()).toMatchObject({ jobs: newestFirst });
    expect(await client.bulk.count({ uniqueKey, queue: 'default' })).toMatchObject({ total: 3 });

    const cancelled = await synod(`bulk cancel --queue default --unique-key ${uniqueKey}`);
    expect(cancelled.stdout).toBe(`${successor.jobId}\n${running.jobId}\n`);
    expect(await client.wait(successor.jobId)).toMatchObject({ state: 'cancelled', attempts: [] });
    expect(await client.get(elsewhere.jobId)).toMatchObject({ state: 'waiting' });
  });

  it('a filter with an empty key is refused, and never selects all jobs', async () => {
    const jobs = `${cluster.httpOf('c1')}/v1/jobs`;
    for (const path of ['', ':count']) expect((await fetch(`${jobs}${path}?uniqueKey=`)).status).toBe(400);
    for (const uniqueKey of ['', null]) {
      const response = await fetch(`${jobs}:cancel`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ filter: { queue: 'default', uniqueKey } }),
      });
      expect(response.status).toBe(400);
    }
    const { stderr } = await cluster.cli(['bulk', 'cancel', '--queue', 'default', '--unique-key', '']);
    expect(stderr).toContain('Give a key');
  });

  it.each([1, 1_001])('an idempotency key for %d jobs matches from a second trace', async (length) => {
    const submitIn = (digit: string) => {
      const labels = { traceparent: `00-${digit.repeat(32)}-${digit.repeat(16)}-01` };
      const specs = Array.from({ length }, () => ({ exec: { command: 'true' }, delayMs: 3_600_000, labels }));
      return cluster.client.submitMany(specs, { idempotencyKey: `traced-${length}` });
    };
    expect(await submitIn('a')).toEqual(await submitIn('b'));
  });

  it('a schedule is told to use its overlap policy', async () => {
    await expect(cluster.client.schedules.set('nightly', { job: delayed('k') })).rejects.toThrow('bufferOne');
  });
});
