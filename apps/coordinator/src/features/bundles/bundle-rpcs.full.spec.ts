import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { packBundle } from '@synod/bundles';
import { connect, knownFieldsMetadata, messagesOf } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireAssignment, WireSessionResponse } from '@synod/wire';
import { callPatiently } from '../../testing/calls.spec-support.js';
import { HttpBench } from '../../testing/http.spec-support.js';
import { CHUNK_BYTES } from './bundle-uploads.js';

const MIB = 1024 * 1024;
const DAY_MS = 86_400_000;

type Headers = Record<string, string>;

let bench: HttpBench;

/** Packs one file with the given content. */
async function pack(content: Uint8Array | string, name = 'data.bin') {
  const directory = mkdtempSync(join(tmpdir(), 'synod-bundle-'));
  try {
    writeFileSync(join(directory, name), content);
    const { archive, sha256 } = await packBundle(directory, [name]);
    return { archive: Buffer.from(archive), sha256, exec: { command: 'true', files: [{ sha256, paths: [name] }] } };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function upload(archive: Uint8Array, headers: Headers = {}) {
  const response = await fetch(`${bench.url}/v1/bundles`, {
    method: 'POST',
    body: archive,
    headers: { 'content-type': 'application/gzip', ...headers },
  });
  return { status: response.status, json: (await response.json()) as Record<string, unknown> };
}

async function tokenOf(request: object): Promise<Headers> {
  return { authorization: `Bearer ${String((await bench.post('/v1/tokens', request)).json?.['token'])}` };
}

async function usedBytes(): Promise<number> {
  return Number(/^synod_bundle_used_bytes\S* (\d+)/m.exec((await bench.get('/metrics')).text)?.[1]);
}

const refusedWith = (status: number, code: string) => ({ status, json: { code } });

describe('bundles', () => {
  beforeAll(async () => {
    bench = await HttpBench.start(undefined, { bundles: { bundleBudget: 2 * MIB, bundleRetention: DAY_MS } });
  });
  afterAll(() => bench.stop());

  it('an archive of several chunks comes back byte for byte, and is stored once whatever its compression', async () => {
    const { archive, sha256 } = await pack(randomBytes(2 * CHUNK_BYTES + 1));
    const before = await usedBytes();
    expect(await upload(archive)).toMatchObject({ status: 200, json: { sha256, sizeBytes: archive.length } });
    expect(await upload(gzipSync(gunzipSync(archive), { level: 0 }))).toMatchObject({ json: { sha256 } });
    expect((await usedBytes()) - before).toBe(archive.length);
    const response = await fetch(`${bench.url}/v1/bundles/${sha256}`);
    expect(response.headers.get('content-type')).toBe('application/gzip');
    expect(archive.equals(Buffer.from(await response.arrayBuffer()))).toBe(true);
  });

  it('a bundle beyond the budget is refused with its largest files, and takes no room', async () => {
    const before = await usedBytes();
    const answer = await upload((await pack(randomBytes(2 * MIB), 'model.bin')).archive);
    expect(answer).toMatchObject(refusedWith(409, 'BUNDLE_BUDGET_EXCEEDED'));
    expect(answer.json['detail']).toContain('"model.bin" (2 MiB)');
    expect(await usedBytes()).toBe(before);
  });

  it('what is no archive is refused', async () => {
    const { archive } = await pack(randomBytes(5_000));
    for (const body of [Buffer.of(), Buffer.from('text'), archive.subarray(0, 2_000)]) {
      expect(await upload(body)).toMatchObject({ status: 400 });
    }
    const asJson = await upload(archive, { 'content-type': 'application/json' });
    expect(asJson).toMatchObject(refusedWith(415, 'MEDIA_TYPE_UNKNOWN'));
    expect(asJson.json['detail']).toContain('application/gzip');
    expect(await bench.get(`/v1/bundles/${'0'.repeat(64)}`)).toMatchObject(refusedWith(404, 'BUNDLE_UNKNOWN'));
    expect(await bench.get('/v1/bundles/abc')).toMatchObject({ status: 400 });
  });

  it('a token that only knows the hash can’t use the bundle, and can after it has uploaded the content', async () => {
    const { archive, sha256, exec } = await pack('of the red team');
    const red = await tokenOf({ role: 'submitter', queues: ['red'] });
    const blue = await tokenOf({ role: 'submitter', queues: ['blue'] });
    await upload(archive, red);
    const job = { queue: 'blue', exec };
    const notUploaded = refusedWith(409, 'BUNDLE_NOT_UPLOADED');
    expect(await bench.post('/v1/jobs', job, blue)).toMatchObject(notUploaded);
    expect(await bench.call('PUT', '/v1/schedules/blue', { spec: { job } }, blue)).toMatchObject(notUploaded);
    expect(await upload(archive, blue)).toMatchObject({ json: { sha256 } });
    expect(await bench.post('/v1/jobs', job, blue)).toMatchObject({ status: 201 });
  });

  it('a copy of a job keeps its bundle, whoever asks for it', async () => {
    const { archive, exec } = await pack('copied');
    await upload(archive);
    const jobId = await bench.submit({ exec });
    const other = await tokenOf({ role: 'submitter' });
    expect(await bench.post(`/v1/jobs/${jobId}:resubmit`, {}, other)).toMatchObject({ status: 200 });
  });

  it('an upload is in the audit log, once however many chunks it has', async () => {
    const { archive, sha256 } = await pack(randomBytes(CHUNK_BYTES + 1));
    await upload(archive, await tokenOf({ role: 'submitter', name: 'ci' }));
    const records = (await bench.get('/v1/audit')).json?.['records'] as readonly { readonly target: string }[];
    expect(records.filter(({ target }) => target === `bundle ${sha256}`)).toMatchObject([
      { action: 'uploaded', count: '1', principal: expect.stringContaining('token ci') as string },
    ]);
  });

  it('an older client can’t drop the files of a schedule, of its steps or of its onFailure job', async () => {
    const { archive, exec } = await pack('scheduled');
    await upload(archive);
    const plain = { exec: { command: 'true' } };
    const steps = [{ name: 'a', job: plain }];
    const client = connect(services.ScheduleService, bench.address, { insecure: true });
    try {
      for (const [job, without] of [
        [{ exec }, plain],
        [{ workflow: { steps, files: exec.files } }, { workflow: { steps } }],
        [
          { ...plain, onFailure: { exec } },
          { ...plain, onFailure: plain },
        ],
      ] as const) {
        const metadata = knownFieldsMetadata('ScheduleSpec');
        await callPatiently(client, 'setSchedule', { scheduleId: 's', spec: { cron: '@yearly', job } }, { metadata });
        await expect(
          callPatiently(client, 'setSchedule', { scheduleId: 's', spec: { cron: '@yearly', job: without } }),
        ).rejects.toMatchObject({ reason: 'CLIENT_TOO_OLD' });
      }
    } finally {
      client.close();
    }
  });
});

describe('an agent', () => {
  beforeAll(async () => {
    bench = await HttpBench.start();
  });
  afterAll(() => bench.stop());

  it('gets the bundles of an attempt that it holds, and no others', async () => {
    const own = await pack('of the command');
    const ofOnFailure = await pack('of the onFailure job');
    for (const { archive } of [own, ofOnFailure]) await upload(archive);
    await bench.submit({ exec: own.exec, onFailure: { exec: ofOnFailure.exec }, lostAfterMs: 3_600_000 });
    const agents = connect(services.AgentService, bench.address, { insecure: true });
    const bundles = connect(services.BundleService, bench.address, { insecure: true });
    const session = agents.session();
    const responses = messagesOf<WireSessionResponse>(session)[Symbol.asyncIterator]();
    const next = async () => (await responses.next()).value as WireSessionResponse;
    try {
      session.write({ hello: { workerId: 'w1', incarnation: 1, capacity: 1, runsExec: true, features: ['files'] } });
      let assignment: WireAssignment | undefined;
      while (assignment === undefined) assignment = (await next()).assignments?.assignments[0];
      const attempt = { jobId: assignment.jobId, attempt: 1, fencingToken: assignment.fencingToken };
      const download = (changes: object) =>
        callPatiently(bundles, 'downloadAttemptBundle', { workerId: 'w1', attempt, sha256: own.sha256, ...changes });
      expect(own.archive.equals((await download({})).archive)).toBe(true);

      const notHeld = { status: 'PERMISSION_DENIED', reason: 'ATTEMPT_NOT_HELD' };
      for (const changes of [
        { workerId: 'w2' },
        { sha256: ofOnFailure.sha256 },
        { attempt: { ...attempt, attempt: 2 } },
        { attempt: { ...attempt, fencingToken: '999999' } },
      ]) {
        await expect(download(changes)).rejects.toMatchObject(notHeld);
      }
      const end = { outcome: 'ATTEMPT_STATE_SUCCEEDED', exitCode: 0 } as const;
      session.write({ reports: { sequence: 1, reports: [{ ...attempt, startedAtMs: 1, finishedAtMs: 2, end }] } });
      while (!(await next()).reportsAcknowledged);
      await expect(download({})).rejects.toMatchObject(notHeld);
    } finally {
      session.cancel();
      agents.close();
      bundles.close();
    }
  });
});

describe('a bundle that has expired', () => {
  const settings = { bundleBudget: MIB, bundleRetention: DAY_MS };
  beforeAll(async () => {
    bench = await HttpBench.start(undefined, { bundles: settings });
  });
  afterAll(() => bench.stop());

  it('is the stated cause why a job from the history can’t run again', async () => {
    const { archive, exec } = await pack('brief', 'brief.py');
    await upload(archive);
    const jobIds = [
      await bench.submit({ exec }),
      await bench.submit({ workflow: { steps: [{ name: 'a', job: { exec } }] } }),
    ];
    // The retention is shortened only now, while the jobs keep the bundle from expiring.
    settings.bundleRetention = 1;
    await upload(archive);
    for (const jobId of jobIds) await bench.post(`/v1/jobs/${jobId}:cancel`);
    while ((await usedBytes()) > 0);

    for (const jobId of jobIds) {
      expect((await bench.get(`/v1/jobs/${jobId}`)).json).toMatchObject({ filesNotKept: true });
      const summary = expect.stringContaining('displaced by newer uploads') as string;
      expect((await bench.get(`/v1/jobs/${jobId}/explain`)).json).toMatchObject({ summary });
    }
    const reason = expect.stringContaining('(brief.py) have expired') as string;
    for (const path of jobIds.flatMap((jobId) => [`/v1/jobs/${jobId}:retry`, `/v1/jobs/${jobId}:resubmit`])) {
      expect(await bench.post(path)).toMatchObject({ status: 409, json: { code: 'BUNDLE_EXPIRED', detail: reason } });
    }
    const filter = { states: ['cancelled'] };
    for (const selection of [
      { filter, dryRun: true },
      { filter, jobIds, dryRun: true },
      { filter },
      { filter, jobIds },
    ]) {
      const bulk = await bench.post('/v1/jobs:retry', selection);
      expect(bulk.json).toMatchObject({ jobIds: [], skipped: [{ reason }, { reason }] });
    }
  });
});
