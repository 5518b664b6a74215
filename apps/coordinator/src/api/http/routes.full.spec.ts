import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { EventReader, HttpBench } from '../../testing/http.spec-support.js';
import type { Answer } from '../../testing/http.spec-support.js';

// These tests use one real coordinator without workers, so submitted jobs stay ready and their state is predictable.
let bench: HttpBench;

beforeAll(async () => {
  bench = await HttpBench.start();
});
afterAll(() => bench.stop());

/** Checks that a response is a well-formed problem, and returns its status and code. */
const problem = ({ status, headers, json }: Answer): unknown[] => {
  expect(headers.get('content-type')).toMatch(/^application\/problem\+json/);
  expect(json).toMatchObject({ status, type: expect.stringMatching(/^urn:synod:problem:[a-z-]+$/) as unknown });
  expect(json?.['detail']).not.toBe('');
  return [status, json?.['code']];
};

const fieldsOf = ({ json }: Answer): string[] =>
  ((json?.['violations'] ?? []) as { readonly field: string }[]).map(({ field }) => field);

describe('jobs over HTTP', () => {
  it('a submitted job can be read at the returned location', async () => {
    const { status, json, headers } = await bench.post('/v1/jobs', {
      exec: { command: 'echo', args: ['hello'], stdinText: 'in' },
      queue: 'one',
      labels: { team: 'red' },
      priority: 3,
      mode: 'atMostOnce',
    });
    expect(status).toBe(201);
    expect(json).toEqual({ jobId: expect.any(String) as unknown, replayed: false });
    expect(headers.get('location')).toBe(`/v1/jobs/${String(json?.['jobId'])}`);
    const job = await bench.get(headers.get('location') ?? '');
    expect(job.json).toMatchObject({
      jobId: json?.['jobId'],
      state: 'ready',
      revision: '1',
      spec: {
        exec: { command: 'echo', args: ['hello'], stdin: Buffer.from('in').toString('base64') },
        queue: 'one',
        labels: { team: 'red' },
        priority: 3,
        mode: 'atMostOnce',
      },
      attempts: [],
    });
  });

  it('several are submitted all or none, and the payload of a handler may be JSON', async () => {
    const handler = (image: string) => ({ handler: { handler: 'resize', json: { image } }, queue: 'several' });
    const { status, json } = await bench.post('/v1/jobs', { jobs: [handler('a'), handler('b')] });
    expect(status).toBe(201);
    const [first = ''] = json?.['jobIds'] as string[];
    expect((await bench.get(`/v1/jobs/${first}`)).json).toMatchObject({
      spec: { handler: { payload: Buffer.from('{"image":"a"}').toString('base64') } },
    });
    const refused = await bench.post('/v1/jobs', { jobs: [handler('c'), { ...handler('d'), lostAfterMs: 1 }] });
    expect(problem(refused)).toEqual([400, 'INVALID_REQUEST']);
    expect(fieldsOf(refused)).toEqual(['jobs[1].lostAfterMs']);
    expect((await bench.get('/v1/jobs?queue=several')).json?.['jobs']).toHaveLength(2);
  });

  it('the response to a submission mentions duplicates only if there are any, and another handler gets 409', async () => {
    const job = (handler: string) => ({ handler: { handler }, queue: 'merged', uniqueKey: 'k' });
    const submit = async (body: object) => (await bench.post('/v1/jobs', body)).json;
    const first = await submit({ jobs: [job('a')] });
    const [jobId] = first?.['jobIds'] as string[];

    expect(first).toEqual({ jobIds: [jobId], replayed: false });
    expect(await submit(job('a'))).toEqual({ jobId, replayed: false, duplicate: true });
    expect(await submit({ jobs: [job('a')] })).toEqual({ ...first, duplicates: [0] });
    expect(await bench.post('/v1/jobs', job('b'))).toMatchObject({ status: 409, json: { code: 'HANDLER_CONFLICT' } });
  });

  it('an Idempotency-Key replays the first response, and is refused for different jobs', async () => {
    const headers = { 'Idempotency-Key': 'a key' };
    const body = { exec: { command: 'true' } };
    const first = await bench.post('/v1/jobs', body, headers);
    const again = await bench.post('/v1/jobs', body, headers);
    expect([first.status, again.status]).toEqual([201, 200]);
    expect(again.json).toEqual({ jobId: first.json?.['jobId'], replayed: true });
    expect(problem(await bench.post('/v1/jobs', { exec: { command: 'false' } }, headers))).toEqual([
      409,
      'IDEMPOTENCY_KEY_REUSED',
    ]);
    const badLife = await bench.post('/v1/jobs', body, { ...headers, 'Idempotency-Key-Lifetime-Ms': '604800001' });
    expect(problem(badLife)).toEqual([400, 'INVALID_REQUEST']);
    expect(fieldsOf(badLife)).toEqual(['Idempotency-Key-Lifetime-Ms']);
  });

  it.each([
    ['nothing', undefined, ''],
    ['an unknown name', { exec: { command: 'true' }, prio: 1 }, 'prio'],
    ['an unknown nested name', { exec: { command: 'true', shell: true } }, 'exec.shell'],
    ['text for a number', { exec: { command: 'true' }, priority: '7' }, 'priority'],
    ['an unknown enum value', { exec: { command: 'true' }, mode: 'sometimes' }, 'mode'],
    ['two tasks', { exec: { command: 'true' }, handler: { handler: 'x' } }, ''],
    ['a payload twice', { handler: { handler: 'x', json: 1, payload: 'MQ==' } }, 'handler'],
    ['invalid base64', { handler: { handler: 'x', payload: '!' } }, 'handler.payload'],
    ['no task', { queue: 'q' }, ''],
    ['no task in one of several jobs', { jobs: [{ exec: { command: 'true' } }, {}] }, 'jobs[1]'],
    ['no jobs', { jobs: [] }, 'jobs'],
  ])('refused with the name of the field: %s', async (_what, body, field) => {
    const refused = await bench.post('/v1/jobs', body);
    expect(problem(refused)).toEqual([400, 'INVALID_REQUEST']);
    expect(fieldsOf(refused)).toEqual([field]);
  });

  it.each([
    ['exec', { command: 'cat', stdin: 'plain text' }, 'exec.stdin: must be base64; or use stdinText.'],
    ['handler', { handler: 'x', payload: 5 }, 'handler.payload: must be base64; or use json.'],
    ['delayMs', '1 s', 'delayMs: must be a whole number of 0 or more, as a string or a number.'],
    ['delayMs', true, 'delayMs: must be a whole number of 0 or more, as a string or a number.'],
  ])('the required format is described in words, not as a pattern: %s %j', async (name, value, detail) => {
    expect((await bench.post('/v1/jobs', { [name]: value })).json?.['detail']).toBe(detail);
  });

  it('each page of a list continues after the previous page; lists filter by state, queue and labels', async () => {
    const ids: string[] = [];
    for (let number = 0; number < 5; number += 1) {
      const labels = { half: number % 2 === 0 ? 'even' : 'odd', same: 'a=b' };
      ids.push(await bench.submit({ exec: { command: 'true' }, queue: 'pages', labels }));
    }
    const seen: unknown[] = [];
    let pageToken = '';
    do {
      const { json } = await bench.get(`/v1/jobs?queue=pages&pageSize=2&pageToken=${encodeURIComponent(pageToken)}`);
      seen.push(...(json?.['jobs'] as { readonly jobId: string }[]).map(({ jobId }) => jobId));
      pageToken = String(json?.['nextPageToken']);
    } while (pageToken !== '');
    expect(seen).toEqual([...ids].reverse());
    const odd = await bench.get('/v1/jobs?labels=half=odd&labels=same=a=b&states=ready&states=waiting&queue=pages');
    expect(odd.json?.['jobs']).toHaveLength(2);
    expect((await bench.get('/v1/jobs?states=running')).json?.['jobs']).toEqual([]);
    expect(problem(await bench.get('/v1/jobs?states=runing'))).toEqual([400, 'INVALID_REQUEST']);
    expect(problem(await bench.get('/v1/jobs?pageSize=many'))).toEqual([400, 'INVALID_REQUEST']);
    expect(problem(await bench.get('/v1/jobs?limit=3'))).toEqual([400, 'INVALID_REQUEST']);
    expect(fieldsOf(await bench.get('/v1/jobs?pageToken=garbage'))).toEqual(['pageToken']);
  });

  it('a job records its source, and can be found by its source', async () => {
    const source = { 'Synod-Submitter': 'anna@web1', 'Synod-File': '/srv/jobs.yaml' };
    const { json } = await bench.post('/v1/jobs', { exec: { command: 'true', stdinText: 'hi' } }, source);
    const job = await bench.get(`/v1/jobs/${String(json?.['jobId'])}`);
    expect(job.json).toMatchObject({ submitter: 'anna@web1', file: '/srv/jobs.yaml', scheduleId: '' });
    const long = { 'Synod-File': 'f'.repeat(1_025) };
    expect(fieldsOf(await bench.post('/v1/jobs', { exec: { command: 'true' } }, long))).toEqual(['Synod-File']);
    const spec = { timing: { interval: { everyMs: 86_400_000 } }, job: { exec: { command: 'true', env: { A: 'b' } } } };
    await bench.call('PUT', '/v1/schedules/nights', { spec });
    const fired = await bench.post('/v1/schedules/nights:trigger');
    const list = async (query: string) => (await bench.get(`/v1/jobs?schedule=nights&${query}`)).json?.['jobs'];
    const found = { jobId: fired.json?.['jobId'], scheduleId: 'nights', nominalMs: expect.any(String) as string };
    expect(await list('view=summary')).toMatchObject([{ ...found, spec: { exec: { command: 'true', env: {} } } }]);
    expect(await list('since=2026-01-01T00:00Z')).toMatchObject([{ ...found, spec: { exec: { env: { A: 'b' } } } }]);
    expect([await list('until=2026-01-01T00:00Z'), await list('worker=w1')]).toEqual([[], []]);
    expect(fieldsOf(await bench.get('/v1/jobs?since=yesterday'))).toEqual(['since']);
    await bench.call('DELETE', '/v1/schedules/nights');
  });

  it('a job can be cancelled, retried, changed and explained', async () => {
    const jobId = await bench.submit({ exec: { command: 'true' }, queue: 'life' });
    const path = `/v1/jobs/${jobId}`;
    const changed = await bench.call('PATCH', path, { priority: 9, ifRevision: '1' });
    expect([changed.status, changed.json]).toEqual([200, { revision: '2' }]);
    expect(problem(await bench.call('PATCH', path, { priority: 8, ifRevision: 1 }))).toEqual([
      409,
      'REVISION_MISMATCH',
    ]);
    const explained = await bench.get(`${path}/explain`);
    expect(explained.json).toMatchObject({ state: 'ready', hindrances: [{ code: 'noWorkers' }] });
    expect((await bench.post(`${path}:cancel`, { reason: 'no need' })).json).toEqual({ alreadyFinal: false });
    expect((await bench.get(path)).json).toMatchObject({ state: 'cancelled', cancelReason: 'no need' });
    expect((await bench.post(`${path}:cancel`)).json).toEqual({ alreadyFinal: true });
    // Some clients percent-encode the colon.
    expect((await bench.post(`${path}%3Aretry`)).status).toBe(200);
    expect(problem(await bench.post(`${path}:retry`))).toEqual([409, 'JOB_STATE_UNFIT']);
  });

  it('every route returns 404 for an unknown job', async () => {
    const unknown = '/v1/jobs/j0000000000000000';
    for (const ask of [
      () => bench.get(unknown),
      () => bench.get(`${unknown}/explain`),
      () => bench.get(`${unknown}/logs`),
      () => bench.get(`${unknown}/logs?follow=true`, { accept: 'text/event-stream' }),
      () => bench.get(`${unknown}/fence?fencingToken=1`),
      () => bench.post(`${unknown}:cancel`),
      () => bench.post(`${unknown}:retry`),
      () => bench.call('PATCH', unknown, { priority: 1 }),
    ]) {
      expect(problem(await ask())).toEqual([404, 'JOB_UNKNOWN']);
    }
  });

  it('asking for the output of a nonexistent attempt is an error, not empty output', async () => {
    const jobId = await bench.submit();
    const asked = await bench.get(`/v1/jobs/${jobId}/logs?attempt=99`);
    expect(problem(asked)).toEqual([400, 'INVALID_REQUEST']);
    expect(asked.json?.['detail']).toBe(`attempt: is not an attempt of job ${jobId}, which has not run yet.`);
    await bench.post(`/v1/jobs/${jobId}:cancel`);
    expect(fieldsOf(await bench.get(`/v1/jobs/${jobId}/logs?attempt=1&follow=true`))).toEqual(['attempt']);
  });

  it('a fencing token can be checked', async () => {
    const jobId = await bench.submit();
    const { status, json } = await bench.get(`/v1/jobs/${jobId}/fence?fencingToken=281474976710657`);
    expect([status, json]).toEqual([200, { current: false, jobState: 'ready' }]);
    expect(problem(await bench.get(`/v1/jobs/${jobId}/fence`))).toEqual([400, 'INVALID_REQUEST']);
  });
});

describe('schedules over HTTP', () => {
  const schedule = {
    spec: {
      timing: { cron: { expression: '30 2 * * *', timeZone: 'Europe/Berlin' } },
      job: { exec: { command: 'true' } },
    },
  };

  it('a schedule is created, replaced, paused, resumed, triggered, listed and deleted', async () => {
    const path = '/v1/schedules/nightly';
    expect((await bench.call('PUT', path, schedule)).json).toMatchObject({ change: 'created' });
    expect(problem(await bench.call('PUT', path, { ...schedule, ifRevision: '9' }))).toEqual([
      409,
      'REVISION_MISMATCH',
    ]);
    expect((await bench.get(path)).json).toMatchObject({
      scheduleId: 'nightly',
      paused: false,
      ledger: [],
      spec: { timing: { cron: { expression: '30 2 * * *', timeZone: 'Europe/Berlin' } } },
    });
    expect((await bench.post(`${path}:pause`, { reason: 'holiday' })).json).toEqual({ changed: true, warnings: [] });
    expect((await bench.post(`${path}:resume`)).json).toEqual({ changed: true });
    const { json } = await bench.post(`${path}:trigger`);
    expect((await bench.get(`/v1/jobs/${String(json?.['jobId'])}`)).status).toBe(200);
    expect((await bench.get('/v1/schedules')).json?.['schedules']).toHaveLength(1);
    expect((await bench.call('DELETE', path)).status).toBe(200);
    expect(problem(await bench.get(path))).toEqual([404, 'SCHEDULE_UNKNOWN']);
  });

  it('a preview shows the times without creating a schedule, and a backfill fires for past times', async () => {
    const preview = await bench.post('/v1/schedules:preview', { timing: schedule.spec.timing, count: 2, afterMs: '0' });
    expect(preview.json?.['nominalMs']).toEqual(['5400000', '91800000']);
    await bench.call('PUT', '/v1/schedules/past', schedule);
    const { status, json } = await bench.post('/v1/schedules/past:backfill', { fromMs: '1', toMs: '90000000' });
    expect([status, json]).toEqual([
      200,
      { fired: '1', skipped: '0', firstFiredMs: '5400000', lastFiredMs: '5400000', plan: [], warnings: [] },
    ]);
    const byDays = await bench.post('/v1/schedules/past:backfill', { from: '1970-01-02', through: '1970-01-03' });
    expect(byDays.json).toMatchObject({ fired: '2', firstFiredMs: '91800000' });
    const repair = { from: '1970-01-02', through: '1970-01-02', downstream: true, dryRun: true };
    const planned = await bench.post('/v1/schedules/past:backfill', repair);
    expect(planned.json).toMatchObject({ plan: [{ scheduleId: 'past', runs: [{ date: '1970-01-02', jobId: '' }] }] });
  });

  it('a field that lacks its unit is refused with the name to write', async () => {
    const { json } = await bench.post('/v1/schedules:preview', { every: 1_000 });
    expect(json?.['detail']).toContain('write everyMs');
  });

  it('an invalid schedule is refused with the name of the field', async () => {
    const refused = await bench.call('PUT', '/v1/schedules/wrong', {
      spec: { ...schedule.spec, timing: { cron: { expression: '61 * * * *', timeZone: 'Europe/Berlin' } } },
    });
    expect(problem(refused)).toEqual([400, 'INVALID_REQUEST']);
    expect(fieldsOf(refused)).toEqual(['spec.timing.cron.expression']);
  });
});

describe('queues, workers and the cluster over HTTP', () => {
  it('limits are set, read and removed; a pause has a reason', async () => {
    const path = '/v1/queues/mail';
    expect(problem(await bench.get(path))).toEqual([404, 'QUEUE_UNKNOWN']);
    const settings = { maxRunning: 4, rate: { tokens: 10, perMs: 1_000 } };
    const seen = (await bench.call('PUT', path, { settings })).json?.['revision'];
    const paused = await bench.post(`${path}:pause`, { reason: 'the server is down' });
    expect(Number(paused.json?.['revision'])).toBeGreaterThan(Number(seen));
    expect((await bench.get(path)).json).toMatchObject({
      queue: 'mail',
      settings,
      paused: true,
      pauseReason: 'the server is down',
      ready: 0,
    });
    expect((await bench.post(`${path}:resume`)).status).toBe(200);
    expect((await bench.post(`${path}:redrive`)).json).toEqual({ redriven: 0, more: false });
    const { json } = await bench.get('/v1/queues');
    expect((json?.['queues'] as { readonly queue: string }[]).map(({ queue }) => queue)).toContain('mail');
    expect((await bench.call('DELETE', path)).status).toBe(200);
    expect((await bench.get(path)).status).toBe(404);
    expect((await bench.call('PUT', path, { settings: { maxRunning: 2 } })).status).toBe(200);
    expect(problem(await bench.call('PUT', path, { settings, ifRevision: seen }))).toEqual([409, 'REVISION_MISMATCH']);
  });

  it('the list is empty without workers, and an unknown worker cannot be drained', async () => {
    expect((await bench.get('/v1/workers')).json).toEqual({ workers: [], nextPageToken: '' });
    expect(problem(await bench.get('/v1/workers/w9'))).toEqual([404, 'WORKER_UNKNOWN']);
    const drain = await bench.call('PUT', '/v1/workers/w9/scheduling', { scheduling: 'draining' });
    expect(problem(drain)).toEqual([404, 'WORKER_UNKNOWN']);
  });

  it('the cluster status names the leader, and a transfer to an unknown member is refused', async () => {
    expect((await bench.get('/v1/cluster')).json).toMatchObject({
      leaderId: 'c1',
      members: [{ id: 'c1', role: 'leader', happy: true, diskState: 'ok' }],
    });
    expect(problem(await bench.post('/v1/cluster:transferLeadership', { targetId: 'c9' }))).toEqual([
      409,
      'TRANSFER_REFUSED',
    ]);
  });
});

describe('events over HTTP', () => {
  it('a stream resumes after the last event received, without gaps or repeats', async () => {
    const reader = await EventReader.open(`${bench.url}/v1/events?types=jobSubmitted`);
    const first = await bench.submit();
    const event = await reader.next();
    expect(event).toMatchObject({ event: 'jobSubmitted', data: { jobId: first, type: 'jobSubmitted' } });
    reader.close();
    const second = await bench.submit();
    const again = await EventReader.open(`${bench.url}/v1/events?types=jobSubmitted`, {
      'last-event-id': event?.id ?? '',
    });
    const third = await bench.submit();
    expect([await again.next(), await again.next()].map((it) => (it?.data as { jobId: string }).jobId)).toEqual([
      second,
      third,
    ]);
    again.close();
  });

  it('a stream can be limited to given jobs', async () => {
    const mine = await bench.submit();
    const other = await bench.submit();
    const reader = await EventReader.open(`${bench.url}/v1/events?jobIds=${mine}`);
    await bench.post(`/v1/jobs/${other}:cancel`);
    await bench.post(`/v1/jobs/${mine}:cancel`);
    expect((await reader.next())?.data).toMatchObject({ jobId: mine });
    reader.close();
  });

  it('an unknown event type is refused with the list of valid types', async () => {
    const refused = await bench.get('/v1/events?types=jobFinished&types=jobfinished');
    expect([problem(refused), fieldsOf(refused)]).toEqual([[400, 'INVALID_REQUEST'], ['types[1]']]);
    expect(refused.json?.['detail']).toMatch(/must be one of .*jobFinished/);
  });

  it('an invalid cursor is refused before the stream starts', async () => {
    expect(problem(await bench.get('/v1/events', { 'last-event-id': 'x' }))).toEqual([400, 'CURSOR_INVALID']);
    expect(problem(await bench.get('/v1/events?cursor=x'))).toEqual([400, 'CURSOR_INVALID']);
  });
});

describe('the server', () => {
  it('an unknown path returns 404, and points to the documentation', async () => {
    const answer = await bench.get('/v1/job');
    expect(problem(answer)).toEqual([404, 'PATH_UNKNOWN']);
    expect(String(answer.json?.['detail'])).toContain('/openapi.json');
    expect(problem(await bench.call('PUT', '/v1/jobs', {}))).toEqual([404, 'PATH_UNKNOWN']);
    expect(problem(await bench.get('/v1/jobs/%zz'))).toEqual([400, 'URL_INVALID']);
  });

  it('a body that is invalid JSON, has another media type or is too large is refused', async () => {
    const send = async (body: string, type: string): Promise<Answer> => {
      const response = await fetch(`${bench.url}/v1/jobs`, { method: 'POST', body, headers: { 'content-type': type } });
      const text = await response.text();
      return { status: response.status, headers: response.headers, text, json: JSON.parse(text) as never };
    };
    expect(problem(await send('{', 'application/json'))).toEqual([400, 'BODY_INVALID']);
    expect(problem(await send('{"id": 4000000000000000123}', 'application/json'))).toEqual([400, 'BODY_INVALID']);
    expect(problem(await send('[]', 'application/json'))).toEqual([400, 'INVALID_REQUEST']);
    expect(problem(await send('{"__proto__":{}}', 'application/json'))).toEqual([400, 'BODY_INVALID']);
    expect(problem(await send('a=b', 'application/x-www-form-urlencoded'))).toEqual([415, 'MEDIA_TYPE_UNKNOWN']);
    expect(problem(await send('{}', 'text/plain'))).toEqual([415, 'MEDIA_TYPE_UNKNOWN']);
    const big = JSON.stringify({ reason: 'x'.repeat(2_000_000) });
    const jobId = await bench.submit();
    const tooLarge = await fetch(`${bench.url}/v1/jobs/${jobId}:cancel`, {
      method: 'POST',
      body: big,
      headers: { 'content-type': 'application/json' },
    });
    expect(tooLarge.status).toBe(413);
    const manyBytes = {
      jobs: Array.from({ length: 60 }, () => ({ exec: { command: 'cat', stdinText: 'x'.repeat(90_000) } })),
    };
    // The libraries of version 0.5 recognize this refusal by its wording.
    const description = expect.stringMatching(/take \d+ bytes as stored/) as string;
    expect((await bench.post('/v1/jobs', manyBytes)).json).toMatchObject({
      code: 'INVALID_REQUEST',
      violations: [{ field: 'jobs', description, reason: 'JOBS_TOO_LARGE' }],
    });
    const payload = 'A'.repeat(8_000_000);
    expect(fieldsOf(await bench.post('/v1/jobs', { handler: { handler: 'x', payload } }))).toEqual(['handler.payload']);
  });

  it.each([
    ['announces its size', 'Content-Length: 16777216\r\n\r\n', ''],
    ['is chunked', 'Transfer-Encoding: chunked\r\n\r\n1000000\r\n', '\r\n0\r\n\r\n'],
  ])('a client can finish sending a body that is too large and %s, and then read why', async (_, framing, end) => {
    const { hostname, host, port } = new URL(bench.url);
    const socket = connect(Number(port), hostname);
    socket.write(`POST /v1/jobs HTTP/1.1\r\nHost: ${host}\r\nContent-Type: application/json\r\n${framing}`);
    socket.write(Buffer.alloc(2 ** 24, ' '));
    socket.write(`${end}GET /v1/queues HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`);
    expect((await text(socket)).match(/HTTP\/1.1 \d+/g)).toEqual(['HTTP/1.1 413', 'HTTP/1.1 200']);
  });

  it('headers that are too large are a problem like any other', async () => {
    expect(problem(await bench.get('/v1/jobs', { 'x-large': 'x'.repeat(20_000) }))).toEqual([431, 'HEADERS_TOO_LARGE']);
  });

  it('a body that is nested too deeply is refused, wherever it is; the deepest allowed body is accepted', async () => {
    const nested = (levels: number, leaf: string, open: string, close: string) =>
      JSON.parse(`${open.repeat(levels)}${leaf}${close.repeat(levels)}`) as unknown;
    const payload = (levels: number) => ({ handler: { handler: 'x', json: nested(levels, '1', '[', ']') } });
    const followers = (levels: number) => nested(levels, '{"exec":{"command":"true"}}', '{"onFailure":', '}');
    for (const body of [payload(3_000), followers(3_000)]) {
      const refused = await bench.post('/v1/jobs', body);
      expect(problem(refused)).toEqual([400, 'INVALID_REQUEST']);
      expect(refused.json?.['detail']).toContain('nested too deeply');
    }
    expect((await bench.post('/v1/jobs', payload(88))).status).toBe(201);
    expect(problem(await bench.post('/v1/jobs', followers(88)))).toEqual([400, 'INVALID_REQUEST']);
  });

  it('reports that it is alive and ready, with the result of each check', async () => {
    expect((await bench.get('/healthz')).json).toMatchObject({ status: 'ok', checks: [{ name: 'process', ok: true }] });
    const { status, json } = await bench.get('/readyz');
    expect(status).toBe(200);
    const checks = json?.['checks'] as { readonly name: string }[];
    expect(checks.map(({ name }) => name)).toEqual(['process', 'leader', 'state', 'disk']);
    expect((await bench.call('HEAD', '/readyz')).status).toBe(200);
  });

  it('exposes metrics by queue, log, member and route', async () => {
    await bench.submit({ exec: { command: 'true' }, queue: 'measured' });
    const { text, headers } = await bench.get('/metrics');
    expect(headers.get('content-type')).toMatch(/^text\/plain/);
    for (const line of [
      /^synod_queue_jobs\{queue="measured",state="ready"\} 1$/m,
      /^synod_queue_head_wait_seconds\{queue="measured"\} [\d.e-]+$/m,
      /^synod_leader 1$/m,
      /^synod_log_lag_slots 0$/m,
      /^synod_image_lag_slots \d+$/m,
      /^synod_command_applied_duration_seconds_count\{command="submitJobs"\} [1-9]\d*$/m,
      /^synod_http_requests_total\{method="POST",route="\/v1\/jobs",status="201"\} [1-9]\d*$/m,
      /^synod_disk_state\{state="ok"\} 1$/m,
    ])
      expect(text).toMatch(line);
    const page = readFileSync(join(__dirname, '../../../../../docs/reference/metrics.md'), 'utf8');
    const names = [...text.matchAll(/^# TYPE (synod_\w+)/gm)].map(([, name]) => name ?? '');
    expect(names.length).toBeGreaterThan(30);
    expect(names.filter((name) => !page.includes(`\`${name}`))).toEqual([]);
    for (const file of ['alerts.yaml', 'grafana.json']) {
      const used = readFileSync(join(__dirname, '../../../../../deploy/monitoring', file), 'utf8').match(/synod_\w+/g);
      expect(used?.filter((name) => !names.includes(name.replace(/_bucket$/, '')))).toEqual([]);
    }
  });

  it('documentation is a page that fetches nothing from elsewhere', async () => {
    const page = await bench.get('/docs');
    expect(page.status).toBe(200);
    expect(page.headers.get('content-security-policy')).toContain("default-src 'none'");
    const sources = [...page.text.matchAll(/(?:src|href)="([^"]+)"/g)].map(([, source]) => source ?? '');
    for (const source of sources.filter((it) => !it.startsWith('data:'))) {
      expect(source).toMatch(/^\//);
      expect((await bench.get(source)).status).toBe(200);
    }
  });

  it('pages of other web sites change nothing, and get no CORS permission', async () => {
    const evil = await bench.post('/v1/jobs', { exec: { command: 'true' } }, { origin: 'https://evil.example' });
    expect(problem(evil)).toEqual([403, 'ORIGIN_REFUSED']);
    expect((await bench.post('/v1/jobs', { exec: { command: 'true' } }, { origin: bench.url })).status).toBe(201);
    const { headers } = await bench.call('OPTIONS', '/v1/jobs', undefined, { origin: 'https://evil.example' });
    expect(headers.get('access-control-allow-origin')).toBeNull();
  });
});
