import { randomUUID } from 'node:crypto';
import type { JobsStateMachine } from '@synod/jobs';
import { HttpBench } from '../../testing/http.spec-support.js';
import type { Answer } from '../../testing/http.spec-support.js';

const JOB = { exec: { command: 'true' } };
const WORKFLOW = {
  workflow: {
    steps: [
      { name: 'approve', job: { wait: {} } },
      { name: 'ship', job: JOB },
    ],
  },
};
const SCHEDULE = { cron: '0 3 * * *', job: JOB };
const WEBHOOK_SCHEDULE = { job: JOB, webhook: { verify: 'github' } };
const NOTIFICATION = { to: ['https://hooks.example.org/alerts'] };

type Request = readonly [method: string, path: string, body?: object];

let bench: HttpBench;

beforeAll(async () => {
  bench = await HttpBench.start();
});

afterAll(() => bench.stop());

/** Starts a write, and returns a function that sends one of its tries. */
async function begin(request: Request, id: string = randomUUID(), others: Record<string, string> = {}) {
  const stamp = String((await bench.get('/v1/cluster/stamp')).json?.['stamp']);
  return (tryNumber?: number, [method, path, body]: Request = request): Promise<Answer> => {
    const numbered = tryNumber === undefined ? {} : { 'synod-write-try': String(tryNumber) };
    return bench.call(method, path, body, { 'synod-write-id': id, 'synod-write-stamp': stamp, ...numbered, ...others });
  };
}

async function succeed(...[method, path, body]: Request): Promise<Record<string, unknown>> {
  const { status, text, json = {} } = await bench.call(method, path, body);
  if (status >= 300) throw new Error(`${method} ${path}: ${text}`);
  return json;
}

async function cancelledJob(spec: object = JOB): Promise<string> {
  const jobId = await bench.submit(spec);
  await succeed('POST', `/v1/jobs/${jobId}:cancel`);
  return jobId;
}

async function schedule(id: string): Promise<string> {
  await succeed('PUT', `/v1/schedules/${id}`, { spec: SCHEDULE });
  return `/v1/schedules/${id}`;
}

async function remove(jobId: string): Promise<void> {
  await succeed('POST', `/v1/jobs/${jobId}:cancel`);
  await succeed('DELETE', `/v1/jobs/${jobId}?immediate=true`);
}

describe('the repeat of a write', () => {
  /** Each case returns a request, and may return what happens between its two tries. */
  const CASES: Record<string, () => Promise<readonly [Request, (() => Promise<unknown>)?]>> = {
    'a cancellation': async () => [['POST', `/v1/jobs/${await bench.submit()}:cancel`]],
    'a deletion': async () => [['DELETE', `/v1/jobs/${await cancelledJob()}?immediate=true`]],
    'a retry with its plan': async () => [['POST', `/v1/jobs/${await cancelledJob(WORKFLOW)}:retry`]],
    'a change of a job that is gone since': async () => {
      const jobId = await bench.submit();
      return [['PATCH', `/v1/jobs/${jobId}`, { priority: 3 }], () => remove(jobId)];
    },
    'a copy of a job that is gone since': async () => {
      const jobId = await bench.submit();
      return [['POST', `/v1/jobs/${jobId}:resubmit`], () => remove(jobId)];
    },
    'a message': async () => {
      const jobId = await bench.submit({ handler: { handler: 'cart' } });
      return [['POST', `/v1/jobs/${jobId}/messages`, { topic: 'add' }]];
    },
    'a signal for a workflow that is gone since': async () => {
      const jobId = await bench.submit(WORKFLOW);
      return [['POST', `/v1/jobs/${jobId}.approve:signal`], () => remove(jobId)];
    },
    'a trigger of a schedule that is gone since': async () => {
      const path = await schedule('triggered');
      return [['POST', `${path}:trigger`], () => succeed('DELETE', path)];
    },
    "a schedule's pause": async () => [['POST', `${await schedule('paused')}:pause`]],
    "a schedule's deletion": async () => [['DELETE', await schedule('deleted')]],
    'a new schedule with a generated key': async () => [['PUT', '/v1/schedules/hook', { spec: WEBHOOK_SCHEDULE }]],
    'a new notification with a generated key': async () => [['PUT', '/v1/notifications/ops', { spec: NOTIFICATION }]],
    'an applied definition with a generated key': async () => [
      ['POST', '/v1/definitions:apply', { definition: { name: 'applied', schedule: WEBHOOK_SCHEDULE } }],
    ],
    'a conditional change of a queue': async () => {
      const { revision } = await succeed('PUT', '/v1/queues/limited', { settings: { maxRunning: 1 } });
      return [['PUT', '/v1/queues/limited', { settings: { maxRunning: 2 }, ifRevision: revision }]];
    },
  };

  it.each(Object.keys(CASES))('gets the first answer for %s', async (name) => {
    const [request, inBetween] = await (CASES[name] as (typeof CASES)[string])();
    const send = await begin(request);
    const first = await send(1);
    expect(first).toMatchObject({ status: 200 });
    if (name.includes('generated key')) expect(first.text).toMatch(/Key":"[^"]{20}/);
    await inBetween?.();
    expect((await send(2)).json).toEqual(first.json);
    expect((await send()).json).toEqual(first.json);
  });

  it('shows no generated key that has been replaced since', async () => {
    const send = await begin(['PUT', '/v1/schedules/rekeyed', { spec: WEBHOOK_SCHEDULE }]);
    await send(1);
    const webhook = { ...WEBHOOK_SCHEDULE.webhook, key: 'a key that somebody else has chosen' };
    await succeed('PUT', '/v1/schedules/rekeyed', { spec: { ...WEBHOOK_SCHEDULE, webhook } });
    const repeat = await send(2);
    expect(repeat.json).toMatchObject({ change: 'created' });
    expect(repeat.text).not.toContain(webhook.key);
  });

  it('of a bulk action reports the jobs of its first try, and leaves newer jobs alone', async () => {
    const older = await bench.submit({ ...JOB, queue: 'bulk' });
    const send = await begin(['POST', '/v1/jobs:cancel', { filter: { queue: 'bulk' } }]);
    await send(1);
    const newer = await bench.submit({ ...JOB, queue: 'bulk' });
    expect(await send(2)).toMatchObject({ status: 200, json: { jobIds: [older], skipped: [] } });
    expect(await succeed('GET', `/v1/jobs/${newer}`)).toMatchObject({ state: 'ready' });
    const other = await send(3, ['POST', '/v1/jobs:cancel', { filter: { queue: 'other' } }]);
    expect(other.json).toMatchObject({ code: 'WRITE_ID_REUSED' });
  });

  it('of a bulk retry leaves a job that has ended again, and retries the jobs that its first try has not changed', async () => {
    const first = await cancelledJob();
    const second = await bench.submit(JOB);
    const send = await begin([
      'POST',
      '/v1/jobs:retry',
      { jobIds: [first, second], filter: { states: ['cancelled'] } },
    ]);
    expect((await send(1)).json).toMatchObject({ jobIds: [first] });
    for (const jobId of [first, second]) await succeed('POST', `/v1/jobs/${jobId}:cancel`);
    expect((await send(2)).json).toMatchObject({ jobIds: [first, second], skipped: [] });
    expect(await succeed('GET', `/v1/jobs/${first}`)).toMatchObject({ state: 'cancelled' });
    expect(await succeed('GET', `/v1/jobs/${second}`)).toMatchObject({ state: 'ready' });
  });

  it('of a bulk deletion reports the jobs that are gone', async () => {
    const jobIds = [await cancelledJob()];
    const send = await begin(['POST', '/v1/jobs:delete', { jobIds }]);
    await send(1);
    expect((await send(2)).json).toMatchObject({ jobIds, skipped: [] });
  });

  it('of a bulk action whose caller does not count its tries is told that the answer is unknown', async () => {
    const send = await begin(['POST', '/v1/jobs:cancel', { jobIds: [await bench.submit(JOB)] }]);
    await send();
    expect(await send()).toMatchObject({ status: 410, json: { code: 'WRITE_ANSWER_UNKNOWN' } });
  });

  it('of a submission without an idempotency key gets the same job', async () => {
    const send = await begin(['POST', '/v1/jobs', JOB]);
    const { json } = await send(1);
    expect((await send(2)).json).toEqual({ jobId: json?.['jobId'], replayed: true });
  });

  it('may list the entries of a map in another order', async () => {
    const request = (labels: object): Request => ['PUT', '/v1/schedules/maps', { spec: { job: { ...JOB, labels } } }];
    const send = await begin(request({ a: '1', b: '2' }));
    const { json } = await send(1);
    expect((await send(2, request({ b: '2', a: '1' }))).json).toEqual(json);
    expect((await send(2, request({ b: '1', a: '2' }))).json).toMatchObject({ code: 'WRITE_ID_REUSED' });
  });

  it('shows no new key for a schedule that has been deleted since', async () => {
    const send = await begin(['PUT', '/v1/schedules/gone', { spec: WEBHOOK_SCHEDULE }]);
    await send(1);
    await succeed('DELETE', '/v1/schedules/gone');
    expect((await send(2)).text).not.toMatch(/Key":"[^"]/);
  });

  it('of an accepted submission is not refused after its queue has changed', async () => {
    const send = await begin(['POST', '/v1/jobs', { ...JOB, queue: 'changing' }]);
    await send(1);
    await succeed('PUT', '/v1/queues/changing', { settings: { lostAfterMs: 77_000 } });
    expect((await send(2)).json).toMatchObject({ code: 'WRITE_ANSWER_UNKNOWN' });
  });

  it('of a backfill that has fired is not refused after its schedule was deleted', async () => {
    const path = await schedule('filled');
    const send = await begin([
      'POST',
      `${path}:backfill`,
      { from: '2020-01-01', through: '2020-01-02', idempotencyKey: 'k' },
    ]);
    expect((await send(1)).status).toBe(200);
    expect((await send(2)).status).toBe(200);
    await succeed('DELETE', path);
    expect((await send(3)).json).toMatchObject({ code: 'WRITE_ANSWER_UNKNOWN' });
  });

  it('is refused if it has another request', async () => {
    const send = await begin(['POST', '/v1/queues/one:pause']);
    await send(1);
    expect((await send(2, ['POST', '/v1/queues/other:pause'])).json).toMatchObject({ code: 'WRITE_ID_REUSED' });
  });
});

describe('a late first try', () => {
  it('undoes no later write', async () => {
    const pause = await begin(['POST', '/v1/queues/late:pause']);
    await succeed('PUT', '/v1/queues/late', { settings: { maxRunning: 1 } });
    await pause(2);
    await succeed('POST', '/v1/queues/late:resume');
    await pause(1);
    expect(await succeed('GET', '/v1/queues/late')).toMatchObject({ paused: false });
  });

  it('has no effect after the retry was refused by its handler', async () => {
    const trigger = await begin(['POST', '/v1/schedules/later:trigger']);
    expect((await trigger(2)).status).toBe(404);
    await schedule('later');
    expect((await trigger(1)).json).toMatchObject({ code: 'WRITE_SUPERSEDED' });
  });

  it("creates no job after the retry was refused by a queue's cap", async () => {
    await succeed('PUT', '/v1/queues/capped', { settings: { maxUnfinished: 1 } });
    const job = { ...JOB, queue: 'capped' };
    const first = await bench.submit(job);
    const submit = await begin(['POST', '/v1/jobs', job], randomUUID(), { 'idempotency-key': 'order 1' });
    expect((await submit(2)).json).toMatchObject({ code: 'QUEUE_CAP_REACHED' });
    await succeed('POST', `/v1/jobs/${first}:cancel`);
    expect((await submit(1)).json).toMatchObject({ code: 'WRITE_SUPERSEDED' });
  });
});

it("one caller neither gets another's answer nor suppresses its write", async () => {
  const id = randomUUID();
  const path = await schedule('shared');
  const callerWith = async (name: string) => {
    const created = await succeed('POST', '/v1/tokens', { role: 'operator', name });
    const authorization = `Bearer ${String(created['token'])}`;
    return begin(['POST', `${path}:trigger`, { overlap: 'allowAll' }], id, { authorization });
  };
  const asAnn = await callerWith('ann');
  const asBob = await callerWith('bob');
  const ofAnn = await asAnn(9);
  const ofBob = await asBob(1);
  expect([ofAnn.json, ofBob.json]).toMatchObject([{ outcome: 'fired' }, { outcome: 'fired' }]);
  expect(ofBob.json?.['jobId']).not.toBe(ofAnn.json?.['jobId']);
  expect((await asAnn(10)).json).toEqual(ofAnn.json);
});

it("a remembered write holds neither its id, nor its request's secrets, nor a generated key", async () => {
  const id = randomUUID();
  const job = { exec: { command: 'true', env: { PASSWORD: 'correct horse' }, secretEnv: ['PASSWORD'] } };
  const send = await begin(['PUT', '/v1/schedules/secret', { spec: { ...WEBHOOK_SCHEDULE, job } }], id);
  const webhookKey = (await send(1)).json?.['webhookKey'] as string;
  const machine = bench.coordinator['kernel'].view as JobsStateMachine;
  const remembered = JSON.stringify([...machine.records()].filter(({ key }) => key.startsWith('wr/')));
  expect([webhookKey.length > 20, remembered.includes('scheduleChanged')]).toEqual([true, true]);
  expect([id, 'correct horse', webhookKey].filter((secret) => remembered.includes(secret))).toEqual([]);
});

it.each([
  ['synod-write-id', { 'synod-write-id': 'short', 'synod-write-stamp': '1' }],
  ['synod-write-id', { 'synod-write-stamp': '1' }],
  ['synod-write-stamp', { 'synod-write-id': randomUUID() }],
  ['synod-write-stamp', { 'synod-write-id': randomUUID(), 'synod-write-stamp': 'null' }],
  ['synod-write-try', { 'synod-write-id': randomUUID(), 'synod-write-stamp': '1', 'synod-write-try': '0' }],
])('a write with a missing or invalid %s is refused, and the error names the header', async (header, headers) => {
  const { status, text } = await bench.post('/v1/queues/invalid:pause', {}, headers);
  expect([status, text]).toEqual([400, expect.stringContaining(header)]);
});
