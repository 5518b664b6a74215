import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { SynodClient, SynodWorker } from '@synod/client';
import type { JobSpec } from '@synod/client';
import { LocalCluster, Receivers, until, untilPasses } from '../index.js';

/** These are in the command, the input and the output of the jobs that are deleted, and of the job that stays. */
const SECRET = 'personal-data';
const HARMLESS = 'harmless-data';
/** A backup's first frame follows its magic number and its salt. */
const BACKUP_START_BYTES = 24;

/** A job that prints the text, and enough else for the log archive to copy its output if it fails. */
function printing(text: string, status = 0) {
  const args = ['-c', `cat; seq 2000 >&2; exit ${status} # ${text}`];
  return { queue: 'people', exec: { command: 'sh', args, stdin: Buffer.from(text) } };
}

/** Whether the bytes hold the text, either plainly or in base64. */
function mentions(bytes: Buffer | string, text: string): boolean {
  return bytes.includes(text) || bytes.includes(Buffer.from(text).toString('base64'));
}

/** Takes a backup, and returns the uncompressed contents of its frames. */
async function backupContents(client: SynodClient): Promise<Buffer> {
  const file = Buffer.concat(await all(client.backup()));
  const frames: Buffer[] = [];
  for (let at = BACKUP_START_BYTES; at < file.length; at += 4 + file.readUInt32BE(at))
    frames.push(gunzipSync(file.subarray(at + 4, at + 4 + file.readUInt32BE(at))));
  return Buffer.concat(frames);
}

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list: Item[] = [];
  for await (const item of items) list.push(item);
  return list;
}

describe('the deletion of jobs (3 coordinators, 1 agent)', () => {
  let cluster: LocalCluster;
  let receivers: Receivers;

  beforeAll(async () => {
    receivers = await Receivers.start();
    const coordinatorArgs = ['--log-kept-slots', '100', '--smtp', receivers.smtp];
    cluster = await LocalCluster.start({ coordinators: 3, agents: 1, coordinatorArgs });
  });

  afterAll(() => Promise.all([cluster.stop(), receivers.stop()]));

  async function finished(spec: JobSpec): Promise<string> {
    const { jobId } = await cluster.client.submit(spec);
    await cluster.client.wait(jobId);
    return jobId;
  }

  const hasArchived = (id: string, jobId: string) =>
    readdirSync(join(cluster.dataOf(id), 'logs', 'attempts')).some((name) => name.startsWith(jobId));

  /** A backup also makes the member write its history and a checkpoint. */
  function backupOf(id: string): Promise<Buffer> {
    const client = new SynodClient({ addresses: [cluster.addressOf(id)] });
    return backupContents(client).finally(() => client.close());
  }

  /** Adds log entries until the running members have trimmed all that the absent one needs. Returns its last slot. */
  async function trimLogsWithout(absentId: string): Promise<number> {
    const lastSlot = Math.max(...(await cluster.status()).members.map(({ appliedSlot }) => appliedSlot));
    await until('the others to trim their logs', async () => {
      for (let entry = 0; entry < 110; entry += 1) await cluster.client.queues.pause('filler');
      const others = (await cluster.status()).members.filter(({ id }) => id !== absentId);
      for (const { id } of others) await backupOf(id);
      return others.every(({ trimmedThroughSlot }) => trimmedThroughSlot > lastSlot) || undefined;
    });
    return lastSlot;
  }

  /** Checks every way to read jobs on one coordinator. */
  async function expectOnlyHarmlessData(id: string, deletedIds: readonly string[]): Promise<void> {
    const client = new SynodClient({ addresses: [cluster.addressOf(id)] });
    const http = (path: string) => fetch(`${cluster.httpOf(id)}/v1/${path}`);
    try {
      for (const jobId of deletedIds) {
        for (const path of ['', '/logs', '/lines', '/explain'])
          expect([id, jobId, path, (await http(`jobs/${jobId}${path}`)).status]).toEqual([id, jobId, path, 404]);
        await expect(client.retry(jobId)).rejects.toMatchObject({ code: 'notFound' });
        await expect(client.resubmit(jobId)).rejects.toMatchObject({ code: 'notFound' });
      }
      await until(`${id} to have its whole history`, () => client.bulk.count());
      await until(`${id} to purge its archive`, () => !deletedIds.some((jobId) => hasArchived(id, jobId)) || undefined);
      const paths = ['jobs', 'jobs?childJobs=true', 'jobs?states=failed', 'queues/people', 'audit'];
      const answers = (await Promise.all(paths.map(async (path) => (await http(path)).text()))).join();
      for (const contents of [answers, await backupContents(client)])
        expect([id, mentions(contents, SECRET), mentions(contents, HARMLESS)]).toEqual([id, false, true]);
    } finally {
      client.close();
    }
  }

  it('is refused for an unfinished job, and for a child of one', async () => {
    const { client } = cluster;
    const steps = [
      { name: 'first', job: { exec: { command: 'true' } } },
      { name: 'never', job: { handler: { handler: 'nobody' } } },
    ];
    const { jobId } = await client.submit({ workflow: { steps } });
    await client.wait(`${jobId}.first`);
    for (const id of [jobId, `${jobId}.first`])
      await expect(client.delete(id)).rejects.toMatchObject({ code: 'failedPrecondition' });
    expect((await client.bulk.delete({ jobIds: [jobId] })).jobIds).toEqual([]);
    await client.cancel(jobId);
  });

  it('leaves a waiting caller its result, and the idempotency key in force', async () => {
    const { client } = cluster;
    const submit = () => client.submit({ exec: { command: 'true' }, delayMs: 3_600_000 }, { idempotencyKey: 'once' });
    const { jobId } = await submit();
    const waiting = client.wait(jobId);
    await client.cancel(jobId);
    await client.delete(jobId);
    expect(await waiting).toMatchObject({ state: 'cancelled' });
    expect(await submit()).toMatchObject({ jobId });
    await expect(client.get(jobId)).rejects.toMatchObject({ code: 'notFound' });
  });

  it('leaves the payload in no answer and no later backup, even on a member that was away', async () => {
    const { client } = cluster;
    await client.notifications.set('ops', { to: ['mailto:ops@example.org'], on: ['failed'], queue: 'people' });
    const steps = [{ name: 'each', job: printing(SECRET), items: ['a', 'b'] }];
    const labels = { customer: '42' };
    const [succeeded = '', failed = '', workflow = '', array = ''] = await Promise.all(
      [
        printing(SECRET),
        printing(SECRET, 1),
        { labels, workflow: { steps } },
        { labels, ...printing(SECRET), array: { size: 2 } },
        printing(HARMLESS),
      ].map(finished),
    );
    await client.retry(succeeded);
    await client.wait(succeeded);
    const children = await Promise.all(
      [`${workflow}.each`, `${workflow}.each.1`, `${array}.0`].map(async (name) => (await client.get(name)).jobId),
    );
    const leader = await cluster.leader();
    const awayId = cluster.coordinatorIds().find((id) => id !== leader) ?? '';
    await untilPasses('the output to be archived', async () => expect(hasArchived(awayId, failed)).toBe(true));
    expect(mentions(await backupOf(awayId), SECRET)).toBe(true);
    await cluster.process(awayId).end('SIGKILL');

    const meanwhile = await finished(printing(SECRET));
    expect(await cluster.cli(['job', 'delete', succeeded, failed])).toMatchObject({ status: 0 });
    expect((await cluster.cli(['bulk', 'delete', '--label', 'customer=42'])).stderr).toContain('2 jobs deleted');
    expect((await fetch(`${cluster.httpOf(leader)}/v1/jobs/${meanwhile}`, { method: 'DELETE' })).status).toBe(200);
    const deletedIds = [succeeded, failed, workflow, array, meanwhile, ...children];
    await expectOnlyHarmlessData(leader, deletedIds);

    const lastSlot = await trimLogsWithout(awayId);
    await cluster.startCoordinator(awayId);
    await untilPasses('the member to install a snapshot', async () => {
      const back = (await cluster.status()).members.find(({ id }) => id === awayId);
      expect(back?.trimmedThroughSlot).toBeGreaterThan(lastSlot);
    });
    await cluster.allHealthy();
    for (const id of cluster.coordinatorIds()) await expectOnlyHarmlessData(id, deletedIds);
    const audited = await all(client.access.audit({ subject: 'job', target: failed }));
    expect(audited).toMatchObject([{ action: 'deleted' }]);
  });

  it('keep policies remove jobs from lists and counts, free their keys, and still answer waiting callers', async () => {
    const { client } = cluster;
    const queue = 'kept';
    const job = (uniqueKey: string, keep: JobSpec['keep'] = {}): JobSpec => ({
      queue,
      handler: { handler: 'kept' },
      uniqueKey,
      uniqueForMs: 3_600_000,
      waitForWorker: true,
      keep: { cancelled: { forMs: 0 }, freesKey: true, ...keep },
    });
    const cancelled = await client.submit({ ...job('a'), priority: -1 });
    expect(await client.queues.get(queue)).toMatchObject({ ready: 1, readyWithPriority: 1 });
    await client.cancel(cancelled.jobId);

    const keep = { succeeded: { maxJobs: 1 } };
    const worker = new SynodWorker({ addresses: cluster.addresses, handlers: { kept: () => undefined }, keep });
    await worker.start();
    try {
      const first = await finished(job('a'));
      expect(await finished(job('a'))).toBe(first);
      const second = await finished(job('b'));
      const notKept = await finished(job('a', { succeeded: { forMs: 0 } }));
      expect(new Set([cancelled.jobId, first, notKept]).size).toBe(3);
      expect(await client.wait(notKept)).toMatchObject({ state: 'succeeded', removed: true });
      expect(await all(client.list({ queue }))).toMatchObject([{ jobId: second }]);
      expect(await client.queues.get(queue)).toMatchObject({ ready: 0, keptSucceeded: 1 });

      await client.delete(second, { immediate: true });
      expect(await finished(job('b'))).not.toBe(second);
    } finally {
      await worker.stop();
    }
  });
});
