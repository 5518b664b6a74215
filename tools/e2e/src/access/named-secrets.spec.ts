import { createHash, randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient } from '@synod/client';
import type { JobSpec, TokenRequest } from '@synod/client';
import { Receivers } from '../harness/receivers.js';
import { tokenCluster } from '../harness/token-cluster.js';
import { createWorkDirectory, releaseWorkDirectory } from '../harness/work-directory.js';
import { until } from '../index.js';
import type { LocalCluster } from '../index.js';

const MASK = '[synod:secret]';
const PLANTED = 'planted-3f9a1c-correct-horse';
const REPLACED = 'planted-77be20-battery-staple';
const secrets = { PGPASSWORD: 'cluster:db' };
/** Prints the secret in all three places that are kept, and then in upper case, which proves that the job had it. */
const SCRIPT = 'echo $PGPASSWORD; echo $PGPASSWORD >&2; echo $PGPASSWORD >$SYNOD_RESULT; echo $PGPASSWORD | tr a-z A-Z';
const exec = { command: 'sh', args: ['-c', SCRIPT], secrets };
const failing = { command: 'false' };
/** A long heartbeat timeout, so that a busy test machine doesn't cause an attempt to be declared lost. */
const patient = { lostAfterMs: 600_000 };
const inEtl = { ...patient, queue: 'etl', exec };
const printed = (value: string) => `${MASK}\n${value.toUpperCase()}\n`;

/** Returns a workflow in the queue `web`, whose job `ID.each.0.inner.load` is `job`. */
function nestedTwice(job: JobSpec): JobSpec {
  const inner = { workflow: { steps: [{ name: 'load', job }] }, queue: 'web' };
  const item = { workflow: { steps: [{ name: 'inner', job: inner }] } };
  return { queue: 'web', workflow: { steps: [{ name: 'each', items: ['a'], job: item }] } };
}

const refusal = (reason: string) => ({ facts: { reason } });

/** Returns the value in clear, and in base64 as it appears at each of the three offsets within longer data. */
function formsOf(value: string): string[] {
  const encoded = ['', 'x', 'xx'].map((prefix) => Buffer.from(prefix + value).toString('base64'));
  return [value, ...encoded.map((text) => text.slice(4, -4))];
}

function hasValue(content: Buffer | string): boolean {
  return [PLANTED, REPLACED].flatMap(formsOf).some((form) => content.includes(form));
}

describe('named secrets (3 coordinators with tokens, 1 agent)', () => {
  let cluster: LocalCluster;
  let keyDirectory: string;
  let admin: SynodClient;
  /** A client with an operator's token for the queue `web`, which is not granted the secret. */
  let other: SynodClient;
  const clients: SynodClient[] = [];

  beforeAll(async () => {
    keyDirectory = createWorkDirectory('synod-e2e-');
    const keyFile = join(keyDirectory, 'secrets.key');
    writeFileSync(keyFile, randomBytes(32).toString('base64'), { mode: 0o600 });
    cluster = await tokenCluster(3, 1, ['--secrets-key-file', keyFile]);
    await cluster.startAll();
    admin = cluster.client;
    other = await clientWith({ role: 'operator', queues: ['web'] });
    const set = await cluster.cli(['secret', 'set', 'db', '--queue', 'etl'], { stdin: `${PLANTED}\n` });
    expect(set).toMatchObject({ status: 0, stdout: 'secret db is created\n' });
  });

  afterAll(async () => {
    for (const client of clients) client.close();
    await cluster.stop();
    releaseWorkDirectory(keyDirectory);
  });

  async function clientWith(request: TokenRequest): Promise<SynodClient> {
    const { token } = await admin.access.createToken(request);
    const client = new SynodClient({ addresses: cluster.addresses, token });
    clients.push(client);
    return client;
  }

  async function printedBy(jobId: string | undefined): Promise<string> {
    const { attempts } = await admin.wait(jobId ?? '');
    return Buffer.from(attempts.at(-1)?.stdoutTail ?? []).toString();
  }

  it('a command gets the value, which is masked in its output and its result', async () => {
    const submitter = await clientWith({ role: 'submitter', queues: ['etl'] });
    const { jobId } = await submitter.submit(inEtl);
    expect(await printedBy(jobId)).toBe(printed(PLANTED));
    const [attempt] = (await admin.get(jobId)).attempts;
    expect(Buffer.from(attempt?.result ?? []).toString()).toContain(MASK);
    expect(await printedBy((await submitter.resubmit(jobId)).jobId)).toBe(printed(PLANTED));
    await expect(submitter.secrets.set('db', { value: 'mine' })).rejects.toMatchObject(refusal('WRONG_ROLE'));
  });

  it('the tasks of an array, and the runs of a schedule, get it too', async () => {
    const { jobId } = await admin.submit({ ...inEtl, array: 3 });
    await admin.wait(jobId);
    expect(await printedBy(`${jobId}.2`)).toBe(printed(PLANTED));
    await admin.schedules.set('nightly', { cron: '0 0 29 2 *', job: inEtl });
    expect(await printedBy((await admin.schedules.trigger('nightly')).jobId)).toBe(printed(PLANTED));
  });

  it('a command gets the largest value, and a key of several lines, unchanged', async () => {
    const values = { large: 'x'.repeat(64 * 1024), key: `BEGIN\r\n${PLANTED}\r\nEND\r\n` };
    for (const [name, value] of Object.entries(values)) await admin.secrets.set(name, { value, queues: ['etl'] });
    const script = 'echo "$B" >&2; printf %s "$A$B" | sha256sum';
    const task = { command: 'sh', args: ['-c', script], secrets: { A: 'cluster:large', B: 'cluster:key' } };
    const { jobId } = await admin.submit({ ...inEtl, exec: task });
    const hash = createHash('sha256').update(values.large).update(values.key);
    expect(await printedBy(jobId)).toContain(hash.digest('hex'));
  });

  it('a request gets it as a header, and is refused if no header can hold the value', async () => {
    const receivers = await Receivers.start();
    const send = async (secret: string) => {
      const http = { url: `${receivers.url}/hook`, secrets: { 'X-Key': `cluster:${secret}` } };
      return admin.wait((await admin.submit({ ...patient, queue: 'etl', http })).jobId);
    };
    try {
      await send('db');
      await admin.secrets.set('lines', { value: `${PLANTED}\nsecond line\n`, queues: ['etl'] });
      await expect(send('lines')).rejects.toMatchObject(refusal('SECRET_UNFIT'));
      expect(receivers.all.map(({ headers }) => headers['x-key'])).toEqual([PLANTED]);
    } finally {
      await receivers.stop();
    }
  });

  describe('a token for another queue', () => {
    const workflowOf = (job: JobSpec): JobSpec => ({ queue: 'web', workflow: { steps: [{ name: 'load', job }] } });

    it.each([
      ['its own queue', 'web', 'SECRET_NOT_GRANTED'],
      ['the queue of the secret', 'etl', 'WRONG_QUEUE'],
    ])('gets nothing through a job, a step, an on-failure job, a schedule or a correction in %s', async (...row) => {
      const [, queue, reason] = row;
      const job = { queue, exec };
      const failed = await other.wait((await other.submit(workflowOf({ ...patient, exec: failing }))).jobId);
      for (const tryIt of [
        () => other.submit(job),
        () => other.submit(workflowOf(job)),
        () => other.submit(nestedTwice(job)),
        () => other.schedules.set('mine', { cron: '0 0 29 2 *', job: nestedTwice(job) }),
        () => other.submit({ queue: 'web', exec: failing, onFailure: job }),
        () => other.schedules.set('mine', { cron: '0 0 29 2 *', job }),
        () => other.retry(failed.jobId, { spec: workflowOf(job) }),
      ]) {
        await expect(tryIt()).rejects.toMatchObject(refusal(reason));
      }
    });

    it('can neither see nor change a workflow with an inner step in another queue', async () => {
      const { jobId } = await admin.submit(nestedTwice(inEtl));
      await admin.wait(jobId);
      expect(await printedBy(`${jobId}.each.0.inner.load`)).toBe(printed(PLANTED));
      const names = ['each', 'each.0', 'each.0.inner', 'each.0.inner.load'];
      const innerIds = await Promise.all(names.map(async (name) => (await admin.get(`${jobId}.${name}`)).jobId));
      for (const id of [jobId, ...innerIds, ...names.map((name) => `${jobId}.${name}`)]) {
        for (const tryIt of [() => other.get(id), () => other.retry(id), () => other.delete(id)])
          await expect(tryIt()).rejects.toMatchObject(refusal('WRONG_QUEUE'));
      }
      const listed: string[] = [];
      for (const childJobs of [false, true]) for await (const job of other.list({ childJobs })) listed.push(job.jobId);
      expect(listed.filter((id) => id === jobId || innerIds.includes(id))).toEqual([]);
    });

    it('gets nothing through a move, not even with the help of an admin', async () => {
      const { jobId } = await admin.submit({ ...inEtl, delayMs: 3_600_000 });
      await expect(other.change(jobId, { queue: 'web' })).rejects.toMatchObject(refusal('WRONG_QUEUE'));
      await expect(admin.change(jobId, { queue: 'web' })).rejects.toMatchObject(refusal('SECRET_NOT_GRANTED'));
      expect(await admin.bulk.change({ jobIds: [jobId], queue: 'web' })).toMatchObject({
        jobIds: [],
        skipped: [{ jobId, reason: expect.stringContaining('not granted') as string }],
      });
      await admin.cancel(jobId);
    });

    it('gets nothing from a job whose on-failure job is in its queue', async () => {
      const onFailure = { ...patient, queue: 'web', exec: { command: 'sh', args: ['-c', 'echo "[$PGPASSWORD]"'] } };
      const { jobId } = await admin.submit({ ...inEtl, exec: { ...failing, secrets }, onFailure });
      const heir = await until('the on-failure job', async () => {
        for await (const job of other.list({ labels: { 'synod.failed-job': jobId } })) return job;
        return undefined;
      });
      expect(await printedBy(heir.jobId)).toBe('[]\n');
    });

    it('can neither see the secret, nor grant it to itself, nor delete it', async () => {
      expect(await other.secrets.list()).toEqual([]);
      await expect(other.secrets.set('db', { queues: ['web'] })).rejects.toMatchObject(refusal('WRONG_QUEUE'));
      await expect(other.secrets.delete('db')).rejects.toMatchObject(refusal('WRONG_QUEUE'));
    });
  });

  it('a waiting job fails with the reason when its grant is withdrawn, and its redrive gets the new value', async () => {
    await admin.secrets.set('db', { queues: ['etl', 'later'] });
    await admin.queues.pause('later');
    const job = { ...inEtl, queue: 'later' };
    const { jobId } = await admin.submit(job);
    await admin.schedules.set('monthly', { cron: '0 0 29 2 *', job });
    expect((await admin.secrets.set('db', { queues: ['etl'] })).warnings).toEqual([
      'it is no longer granted to later',
      expect.stringMatching(/schedules: monthly$/),
    ]);
    expect(await admin.plan([job])).toMatchObject([{ outcome: 'refused' }]);
    await admin.queues.resume('later');
    expect(await admin.wait(jobId)).toMatchObject({ state: 'failed', attempts: [] });
    expect((await cluster.cli(['job', 'show', jobId])).stdout).toContain('db is not granted to the queue later');

    await admin.secrets.set('db', { value: REPLACED, queues: ['etl', 'later'] });
    await admin.queues.redrive('later');
    expect(await printedBy(jobId)).toBe(printed(REPLACED));
  });

  it('no reply, export or audit record has the value', async () => {
    const headers = { authorization: `Bearer ${cluster.token}` };
    const get = async (path: string) => {
      const response = await fetch(`${cluster.httpOf('c2')}/${path}`, { headers });
      expect([path, response.status]).toEqual([path, 200]);
      return response.text();
    };
    const paths = [
      'v1/secrets',
      'v1/jobs',
      'v1/schedules',
      'v1/schedules/nightly',
      'v1/audit',
      'v1/cluster',
      'metrics',
    ];
    for await (const { jobId, attempts } of admin.list({ queue: 'etl' })) {
      paths.push(`v1/jobs/${jobId}`);
      if (attempts.length > 0) paths.push(`v1/jobs/${jobId}/logs`);
    }
    const replies = await Promise.all(paths.map(get));
    const exported = (await cluster.cli(['cluster', 'export'])).stdout;
    expect(exported).toContain('cluster:db');
    expect(await get('v1/audit')).toContain('secret db');
    expect([...replies, exported].filter(hasValue)).toEqual([]);
  });

  it('no file of a coordinator and no log has the value, in clear or in base64', async () => {
    // A stop flushes the logs, and writes the checkpoints.
    await cluster.process('w1').end('SIGTERM');
    await Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGTERM')));
    const files = [...cluster.coordinatorIds(), 'logs']
      .flatMap((folder) => readdirSync(cluster.dataOf(folder), { recursive: true, withFileTypes: true }))
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
    const filesWith = (isFound: (content: Buffer) => boolean) => files.filter((file) => isFound(readFileSync(file)));
    // The search must be able to find what the jobs printed, which the coordinators keep in base64.
    const upperCase = formsOf(PLANTED.toUpperCase()).slice(1);
    expect(filesWith((content) => upperCase.some((form) => content.includes(form)))).not.toEqual([]);
    expect(filesWith(hasValue)).toEqual([]);
  });
});
