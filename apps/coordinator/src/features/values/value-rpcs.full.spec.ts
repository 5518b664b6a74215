import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { request } from 'node:http';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { Metadata } from '@grpc/grpc-js';
import { defineHandler, SynodClient, SynodWorker } from '@synod/client';
import { connect, messagesOf, receiveValue, sendValue, sourceOfBytes } from '@synod/rpc';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { services, VALUE_MAX_BYTES } from '@synod/wire';
import type { WireAssignment, WireSessionResponse } from '@synod/wire';
import { eventually, objectsIn, refOf, refusedWith, Site } from './values.spec-support.js';
import type { Headers, TestCoordinator } from './values.spec-support.js';

const MIB = 1024 * 1024;
const NO_SIGNAL = { signal: undefined };

const site = new Site();
const store = site.path('values');
let coordinator: TestCoordinator;
let values: InstanceType<typeof services.ValueService>;

beforeAll(async () => {
  coordinator = await site.start('c1', '--value-store', store, '--value-budget', '60Mi');
  values = connect(services.ValueService, coordinator.address, { insecure: true });
});
afterAll(async () => {
  values.close();
  await site.stop();
});

function metadataOf({ authorization }: Headers): Metadata {
  const metadata = new Metadata();
  if (authorization !== undefined) metadata.set('authorization', authorization);
  return metadata;
}

const downloadOverGrpc = (jobId: string, bytes: Buffer) =>
  receiveValue(values.downloadValue({ jobId, sha256: refOf(bytes).sha256 }), NO_SIGNAL);

describe('a value', () => {
  it('can be uploaded in the first moments of a cluster, and comes back unchanged over HTTP and gRPC', async () => {
    const bytes = randomBytes(3 * MIB + 1);
    const jobId = await coordinator.submitWith(bytes);
    expect(refOf((await coordinator.download(jobId, bytes)).bytes)).toEqual(refOf(bytes));
    expect(refOf(await buffer(downloadOverGrpc(jobId, bytes)))).toEqual(refOf(bytes));
  });

  it('is stored once, however often and over whichever protocol it is uploaded', async () => {
    const bytes = randomBytes(MIB);
    const before = objectsIn(store).length;
    for (const type of ['application/x-www-form-urlencoded', 'application/json', 'text/plain']) {
      expect(await coordinator.upload(bytes, { 'content-type': type })).toMatchObject({
        json: { sha256: refOf(bytes).sha256 },
      });
    }
    await sendValue((done) => values.uploadValue(done), { sizeBytes: bytes.length }, sourceOfBytes(bytes), NO_SIGNAL);
    await eventually(() => expect(objectsIn(store)).toHaveLength(before + 1));
  });

  it('can be read through the schedule that names it', async () => {
    const bytes = randomBytes(100);
    const job = { handler: { handler: 'resize', payloadRef: (await coordinator.upload(bytes)).json } };
    await coordinator.send('PUT', '/v1/schedules/yearly', { spec: { cron: '@yearly', job } });
    expect(refOf((await coordinator.fetch(`/v1/schedules/yearly/values/${refOf(bytes).sha256}`)).bytes)).toEqual(
      refOf(bytes),
    );
  });

  it('can’t be read through another job, or through a job that was deleted', async () => {
    const bytes = randomBytes(100);
    const jobId = await coordinator.submitWith(bytes);
    const otherId = await coordinator.submitWith(randomBytes(100));
    expect(await coordinator.download(otherId, bytes)).toMatchObject(refusedWith(404, 'VALUE_UNKNOWN'));
    await coordinator.send('POST', `/v1/jobs/${jobId}:cancel`);
    expect(await coordinator.download(jobId, bytes)).toMatchObject({ status: 200 });
    expect(await coordinator.fetch(`/v1/jobs/${jobId}`, { method: 'DELETE' })).toMatchObject({ status: 200 });
    expect(await coordinator.download(jobId, bytes)).toMatchObject(refusedWith(404, 'JOB_UNKNOWN'));
  });

  it('can be neither read nor named with a token for another queue that knows its hash', async () => {
    const bytes = randomBytes(100);
    const owner = await coordinator.tokenOf({ name: 'owner', role: 'submitter', queues: ['billing'] });
    const other = await coordinator.tokenOf({ name: 'other', role: 'submitter', queues: ['mail'] });
    const jobId = await coordinator.submitWith(bytes, { queue: 'billing' }, owner);
    const otherJobId = await coordinator.submitWith(randomBytes(100), { queue: 'mail' }, other);
    expect(refOf((await coordinator.download(jobId, bytes, owner)).bytes)).toEqual(refOf(bytes));
    expect(await coordinator.download(jobId, bytes, other)).toMatchObject(refusedWith(403, 'WRONG_QUEUE'));
    expect(await coordinator.download(otherJobId, bytes, other)).toMatchObject(refusedWith(404, 'VALUE_UNKNOWN'));
    const naming = { queue: 'mail', handler: { handler: 'resize', payloadRef: refOf(bytes) } };
    expect(await coordinator.send('POST', '/v1/jobs', naming, other)).toMatchObject(
      refusedWith(409, 'VALUE_NOT_UPLOADED'),
    );
  });
});

describe('the stored result of a durable step', () => {
  it.each([
    ['can be read through its job', false, { status: 200 }],
    ['is hidden if the job’s payload is secret', true, refusedWith(404, 'VALUE_UNKNOWN')],
  ])('%s', async (_what, secretPayload, answer) => {
    const text = randomBytes(100_000).toString('hex');
    const worker = new SynodWorker({
      addresses: [coordinator.address],
      handlers: { draft: async (job) => (await job.step('write', () => text)).length },
    });
    await worker.start();
    try {
      const handler = { handler: 'draft', payload: Buffer.from('1').toString('base64'), secretPayload };
      const jobId = String((await coordinator.send('POST', '/v1/jobs', { handler })).json['jobId']);
      await eventually(async () =>
        expect((await coordinator.fetch(`/v1/jobs/${jobId}`)).json['state']).toBe('succeeded'),
      );
      expect(await coordinator.download(jobId, Buffer.from(JSON.stringify(text)))).toMatchObject(answer);
    } finally {
      await worker.stop({ graceMs: 0 });
    }
  });
});

it('the store holds no plain text of a secret job’s steps, calls, result or refused message', async () => {
  const secret = 'made-up-token';
  const long = (what: string) => `${what} ${secret.repeat(30_000)}`;
  const echo = defineHandler<string, string>('echo');
  const sync = defineHandler('sync', { secretPayload: true });
  const handlers = [
    echo.handler(({ payload }) => `echo of ${payload}`),
    sync.handler(async ({ step, call }) => {
      const page = await step('page', () => long('page'));
      return `${page} ${await call('echo', echo.job(long('payload')))}`;
    }),
  ];
  const addresses = [coordinator.address];
  const worker = new SynodWorker({ addresses, handlers });
  const client = new SynodClient({ addresses });
  const earlier = objectsIn(store);
  try {
    const { jobId } = await client.submit(sync.job(secret, { delayMs: 3_600_000 }));
    await expect(client.send(jobId, 'rows', secret.repeat(400_000))).rejects.toThrow('secret payload');
    await worker.start();
    expect(await client.run(sync.job(secret))).toBe(`${long('page')} echo of ${long('payload')}`);
  } finally {
    await worker.stop({ graceMs: 0 });
    client.close();
  }
  const added = objectsIn(store).filter((path) => !earlier.includes(path));
  expect(added).toHaveLength(5);
  expect(added.filter((path) => readFileSync(path).includes(secret))).toEqual([]);
});

describe('an upload', () => {
  it('is refused if it is empty, too large, without a length, beyond the budget, or from another web site', async () => {
    const chunked = { method: 'POST', body: Readable.from([Buffer.from('data')]), duplex: 'half' } as const;
    const foreign = { origin: 'https://other.example', 'content-type': 'text/plain' };
    expect(await coordinator.upload(Buffer.alloc(0))).toMatchObject(refusedWith(400, 'INVALID_REQUEST'));
    expect(await coordinator.upload(Buffer.alloc(VALUE_MAX_BYTES + 1))).toMatchObject(
      refusedWith(413, 'REQUEST_TOO_LARGE'),
    );
    expect(await coordinator.fetch('/v1/values', chunked)).toMatchObject(refusedWith(411, 'LENGTH_REQUIRED'));
    expect(await coordinator.upload(Buffer.alloc(61 * MIB))).toMatchObject(refusedWith(409, 'VALUE_BUDGET_EXCEEDED'));
    expect(await coordinator.upload(Buffer.from('data'), foreign)).toMatchObject(refusedWith(403, 'ORIGIN_REFUSED'));
  });

  it.each([9, 11])('that declares 10 bytes and sends %i is refused', async (sentBytes) => {
    const error = await new Promise((resolve) =>
      values.uploadValue(resolve).end({ sizeBytes: 10, data: randomBytes(sentBytes) }),
    );
    expect(error).toMatchObject({ details: expect.stringContaining('size_bytes: is 10') as string });
  });

  it('whose caller goes away leaves no object, and takes nothing from the budget', async () => {
    // A refused upload frees its bytes after it is answered, so earlier tests may still change the shared coordinator.
    const emptyStore = site.path('empty-values');
    const fresh = await site.start('fresh', '--value-store', emptyStore);
    const usedBytes = async () => Number((await fresh.status()).valueStore?.usedBytes);
    const call = request(`${fresh.url}/v1/values`, { method: 'POST', headers: { 'content-length': 5 * MIB } });
    call.write(randomBytes(MIB));
    await eventually(() => expect(objectsIn(emptyStore)).toHaveLength(1));
    expect(await usedBytes()).toBe(5 * MIB);
    await once(call.destroy(), 'error');
    await eventually(() => expect(objectsIn(emptyStore)).toEqual([]));
    await eventually(async () => expect(await usedBytes()).toBe(0));
  });
});

describe('a batch of values', () => {
  const uploadAll = (contents: readonly Buffer[], headers: Headers = {}) =>
    coordinator.send('POST', '/v1/values:batch', { values: contents.map((it) => it.toString('base64')) }, headers);
  const newObjects = (earlier: readonly string[]) => objectsIn(store).filter((path) => !earlier.includes(path));
  const submitNaming = (bytes: Buffer, headers: Headers = {}) =>
    coordinator.send('POST', '/v1/jobs', { handler: { handler: 'resize', payloadRef: refOf(bytes) } }, headers);
  const readBack = async (bytes: Buffer) =>
    coordinator.download(String((await submitNaming(bytes)).json['jobId']), bytes);

  it('takes one encrypted object, from which each value comes back by itself', async () => {
    const contents = [randomBytes(1), randomBytes(256 * 1024), randomBytes(256 * 1024 - 1)];
    const earlier = objectsIn(store);
    const { json } = await uploadAll(contents);
    expect(json['values']).toEqual(contents.map((it) => ({ ...refOf(it), sizeBytes: String(it.length) })));
    expect(newObjects(earlier).map((path) => readFileSync(path).includes(contents[1] as Buffer))).toEqual([false]);
    for (const bytes of contents) expect(refOf((await readBack(bytes)).bytes)).toEqual(refOf(bytes));
  });

  it('can be named only with the token that has uploaded it', async () => {
    const bytes = randomBytes(100);
    const uploader = await coordinator.tokenOf({ name: 'batch-uploader', role: 'submitter' });
    const stranger = await coordinator.tokenOf({ name: 'batch-stranger', role: 'submitter' });
    await uploadAll([randomBytes(100), bytes], uploader);
    expect(await submitNaming(bytes, stranger)).toMatchObject(refusedWith(409, 'VALUE_NOT_UPLOADED'));
    expect(await submitNaming(bytes, uploader)).toMatchObject({ status: 201 });
  });

  it.each([
    ['no value', []],
    ['an empty value', [1, 0]],
    ['too many values', Array<number>(257).fill(1)],
    ['too many bytes', [256 * 1024, 256 * 1024, 1]],
  ])('with %s is refused', async (_what, sizes) => {
    expect(await uploadAll(sizes.map((size) => randomBytes(size)))).toMatchObject(refusedWith(400, 'INVALID_REQUEST'));
  });

  it('whose object was cut short loses only its last values, until the batch is uploaded again', async () => {
    const contents = [randomBytes(100), randomBytes(100), randomBytes(100)];
    const statuses = () => Promise.all(contents.map(async (bytes) => (await readBack(bytes)).status));
    const earlier = objectsIn(store);
    await uploadAll(contents);
    truncateSync(newObjects(earlier)[0] ?? '', 150);
    expect(await statuses()).toEqual([200, 500, 500]);
    await uploadAll(contents);
    expect(await statuses()).toEqual([200, 200, 200]);
  });

  it('carries the payloads of a submission that is too large, whose jobs are created together or not at all', async () => {
    const client = new SynodClient({ addresses: [coordinator.address] }, { minTryMs: HANG_LIMIT_MS });
    const payloads = Array.from({ length: 600 }, () => randomBytes(8 * 1024));
    const jobs = payloads.map((payload) => ({ queue: 'bulk', handler: { handler: 'resize', payload } }));
    try {
      await client.queues.set('closed', { maxUnfinished: 1 });
      const beyondCap = { queue: 'closed', handler: { handler: 'resize' } };
      const earlier = objectsIn(store);
      await expect(client.submitMany([...jobs, beyondCap, beyondCap])).rejects.toThrow('closed');
      expect(await client.bulk.count({ queue: 'bulk' })).toMatchObject({ total: 0 });
      // At this size, 256 payloads stay inline, and 64 payloads fill a batch.
      expect(newObjects(earlier)).toHaveLength(Math.ceil((600 - 256) / 64));

      const [jobId = ''] = await client.submitMany(jobs);
      expect(await client.bulk.count({ queue: 'bulk' })).toMatchObject({ total: 600 });
      const [payload = Buffer.alloc(0)] = payloads;
      expect((await coordinator.download(jobId, payload)).bytes).toEqual(payload);
      await eventually(() => expect(newObjects(earlier)).toHaveLength(Math.ceil((600 - 256) / 64)));
    } finally {
      client.close();
    }
  });
});

describe('a lost object', () => {
  const flipLastByte = (path: string) => {
    const content = readFileSync(path);
    writeFileSync(path, content.fill(content.readUInt8(content.length - 1) ^ 1, content.length - 1));
  };

  it.each([
    ['is missing', 'VALUE_MISSING', (path: string) => rmSync(path)],
    ['has a changed byte', 'VALUE_DAMAGED', flipLastByte],
    ['is too short', 'VALUE_DAMAGED', (path: string) => truncateSync(path, MIB)],
    ['is too long', 'VALUE_DAMAGED', (path: string) => appendFileSync(path, '!')],
  ])('that %s is reported as %s, until its content is uploaded again', async (_what, reason, damage) => {
    const bytes = randomBytes(2 * MIB);
    const earlier = objectsIn(store);
    const jobId = await coordinator.submitWith(bytes);
    damage(objectsIn(store).find((path) => !earlier.includes(path)) ?? '');
    const answer = await coordinator.download(jobId, bytes);
    expect(answer).toMatchObject(refusedWith(500, reason));
    expect(answer.json['detail']).toContain(`in ${store}, read by coordinator c1`);
    let receivedBytes = 0;
    const receive = async () => {
      for await (const chunk of downloadOverGrpc(jobId, bytes)) receivedBytes += chunk.length;
    };
    await expect(receive()).rejects.toMatchObject({ status: 'DATA_LOSS', reason });
    expect(receivedBytes).toBeLessThan(bytes.length);
    await coordinator.upload(bytes);
    expect(refOf((await coordinator.download(jobId, bytes)).bytes)).toEqual(refOf(bytes));
  });
});

describe('a worker', () => {
  it('transfers only the values of an attempt that it holds with its own token', async () => {
    const payload = randomBytes(100);
    const ofOnFailure = randomBytes(100);
    const own = metadataOf(await coordinator.tokenOf({ name: 'own', role: 'worker', queues: ['work'] }));
    const other = metadataOf(await coordinator.tokenOf({ name: 'stranger', role: 'worker', queues: ['mail'] }));
    const onFailure = { handler: { handler: 'resize', payloadRef: (await coordinator.upload(ofOnFailure)).json } };
    await coordinator.submitWith(payload, { queue: 'work', onFailure, lostAfterMs: 3_600_000 });
    const agents = connect(services.AgentService, coordinator.address, { insecure: true });
    const session = agents.session(own);
    const responses = messagesOf<WireSessionResponse>(session);
    try {
      session.write({
        hello: { workerId: 'w1', incarnation: 1, capacity: 1, handlers: ['resize'], features: ['values'] },
      });
      let assignment: WireAssignment | undefined;
      while (assignment === undefined) assignment = (await responses.next()).value?.assignments?.assignments[0];
      const attempt = { jobId: assignment.jobId, attempt: 1, fencingToken: assignment.fencingToken };
      const claim = { workerId: 'w1', attempt };
      const download = (bytes: Buffer, changes = {}, metadata = own) =>
        buffer(
          receiveValue(values.downloadAttemptValue({ ...claim, ...refOf(bytes), ...changes }, metadata), NO_SIGNAL),
        );
      const upload = (bytes: Buffer, changes = {}, metadata = own) => {
        const header = { ...claim, sizeBytes: bytes.length, ...changes };
        return sendValue((done) => values.uploadAttemptValue(metadata, done), header, sourceOfBytes(bytes), NO_SIGNAL);
      };

      expect(await download(payload)).toEqual(payload);
      expect(await upload(Buffer.alloc(0))).toEqual(refOf(Buffer.alloc(0)));
      for (const valueSizes of [
        [1, 2],
        [4, 0],
      ]) {
        await expect(upload(randomBytes(4), { valueSizes })).rejects.toMatchObject({ status: 'INVALID_ARGUMENT' });
      }
      await expect(download(ofOnFailure)).rejects.toMatchObject({ reason: 'VALUE_UNKNOWN' });
      for (const transfer of [download, upload]) {
        const notHeld = { reason: 'ATTEMPT_NOT_HELD' };
        await expect(transfer(payload, {}, other)).rejects.toMatchObject(notHeld);
        await expect(transfer(payload, { workerId: 'w2' })).rejects.toMatchObject(notHeld);
        await expect(transfer(payload, { attempt: { ...attempt, fencingToken: '999999' } })).rejects.toMatchObject(
          notHeld,
        );
      }
    } finally {
      session.cancel();
      agents.close();
    }
  });
});

describe('an object that can’t be read', () => {
  it('is reported in the status, and doesn’t count as lost', async () => {
    const alone = await site.start('unreadable', '--value-store', site.path('unreadable-values'));
    const bytes = randomBytes(100);
    const jobId = await alone.submitWith(bytes);
    const [path = ''] = objectsIn(site.path('unreadable-values'));
    rmSync(path);
    mkdirSync(path);
    expect(await alone.download(jobId, bytes)).toMatchObject(refusedWith(503, 'VALUE_STORE_UNAVAILABLE'));
    expect((await alone.status()).valueStore).toMatchObject({
      available: true,
      warnings: [expect.stringMatching(/a value could not be read from .*EISDIR/)],
    });
  });
});

describe('a directory that is not mounted', () => {
  it('makes the store unavailable and no value missing, until it is back', async () => {
    const bytes = randomBytes(100);
    const jobId = await coordinator.submitWith(bytes);
    const unavailable = refusedWith(503, 'VALUE_STORE_UNAVAILABLE');
    renameSync(store, `${store}-mounted`);
    mkdirSync(store);
    expect(await coordinator.upload(randomBytes(100))).toMatchObject(unavailable);
    expect(await coordinator.download(jobId, bytes)).toMatchObject(unavailable);
    await eventually(async () => expect((await coordinator.status()).valueStore?.available).toBe(false));
    expect((await coordinator.status()).verdict).toContain(
      `c1 can't use the value store: ${store} is not the cluster's store`,
    );
    expect(readdirSync(store)).not.toContain('markers');

    rmSync(store, { recursive: true });
    renameSync(`${store}-mounted`, store);
    await eventually(async () =>
      expect((await coordinator.status()).valueStore).toMatchObject({ available: true, warnings: [] }),
    );
    expect(refOf((await coordinator.download(jobId, bytes)).bytes)).toEqual(refOf(bytes));
  });
});
