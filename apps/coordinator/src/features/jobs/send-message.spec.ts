import { RESULT_MAX_BYTES } from '@synod/wire';
import { HttpBench } from '../../testing/http.spec-support.js';

const CART = { handler: { handler: 'cart' } };
const KEYED = { ...CART, uniqueKey: 'k' };
const COMMAND = { exec: { command: 'true' } };
const UNDELIVERABLE = { status: 409, json: { code: 'MESSAGE_UNDELIVERABLE' } };

let bench: HttpBench;
beforeAll(async () => {
  bench = await HttpBench.start();
});
afterAll(() => bench.stop());

function send(jobId: string, fields: object = {}, headers: Record<string, string> = {}) {
  return bench.post(`/v1/jobs/${jobId}/messages`, { topic: 'add', data: '1', ...fields }, headers);
}

it('equal messages are both kept, a job shows them in order, and its summary only counts them', async () => {
  const jobId = await bench.submit({ ...CART, queue: 'shown' });
  for (const data of ['1', '1', '2'])
    expect((await send(jobId, { data })).json).toEqual({ jobId, created: false, replayed: false });
  expect((await bench.get(`/v1/jobs/${jobId}`)).json).toMatchObject({
    journal: { unreadCount: 3, unreadMessages: [{ topic: 'add', data: '1' }, { data: '1' }, { data: '2' }] },
  });
  expect((await bench.get('/v1/jobs?queue=shown&view=summary')).json).toMatchObject({
    jobs: [{ journal: { unreadCount: 3, unreadMessages: [] } }],
  });
});

it('a finished job refuses a new message, answers a resent one, and still shows what is unread', async () => {
  const jobId = await bench.submit(CART);
  await send(jobId, { idempotencyKey: 'once' });
  await bench.post(`/v1/jobs/${jobId}:cancel`, { force: true });
  expect(await send(jobId)).toMatchObject(UNDELIVERABLE);
  expect((await send(jobId, {}, { 'idempotency-key': 'once' })).json).toMatchObject({ jobId, replayed: true });
  expect((await send(jobId, { idempotencyKey: 'once', data: '2' })).json).toMatchObject({
    code: 'IDEMPOTENCY_KEY_REUSED',
  });
  expect((await bench.get(`/v1/jobs/${jobId}/explain`)).json).toMatchObject({
    summary: 'it has ended; it has 1 unread message',
  });
});

it('only the first message for a unique key creates a job, and another handler cannot use that key', async () => {
  const sendTo = (spec: object) => bench.post('/v1/messages', { spec, topic: 'add' });
  const { json: first } = await sendTo(KEYED);
  expect(first).toMatchObject({ created: true });
  expect((await sendTo(KEYED)).json).toEqual({ ...first, created: false });
  expect(await sendTo({ ...KEYED, handler: { handler: 'digest' } })).toMatchObject(UNDELIVERABLE);
});

it('a step takes messages by its name once it has a job, and its workflow takes none', async () => {
  const steps = [
    { name: 'first', job: CART },
    { name: 'second', job: CART, needs: { first: 'succeeded' } },
  ];
  const jobId = await bench.submit({ workflow: { steps } });
  expect(await send(`${jobId}.first`)).toMatchObject({ status: 200 });
  expect((await bench.get(`/v1/jobs/${jobId}.first`)).json).toMatchObject({ journal: { unreadCount: 1 } });
  expect(await send(`${jobId}.second`)).toMatchObject(UNDELIVERABLE);
  expect(await send(`${jobId}.third`)).toMatchObject({ status: 404 });
  expect(await send(jobId)).toMatchObject(UNDELIVERABLE);
});

it('a full mailbox refuses a message', async () => {
  const jobId = await bench.submit(CART);
  const data = '1'.repeat(RESULT_MAX_BYTES);
  for (let sent = 0; sent < 3; sent += 1) expect(await send(jobId, { data })).toMatchObject({ status: 200 });
  expect(await send(jobId, { data })).toMatchObject({ status: 429, json: { code: 'MAILBOX_FULL' } });
});

it('a job with a secret payload shows its messages without their data', async () => {
  const jobId = await bench.submit({ handler: { handler: 'cart', payload: 'e30=', secretPayload: true } });
  await send(jobId, { data: '"hunter2"' });
  expect((await bench.get(`/v1/jobs/${jobId}`)).json).toMatchObject({
    journal: { hidden: true, unreadMessages: [{ topic: 'add', data: '' }] },
  });
});

it.each<[string, object, string]>([
  ['no recipient', {}, 'jobId'],
  ['two recipients', { jobId: 'j1', spec: KEYED }, 'spec'],
  ['a job without a unique key', { spec: CART }, 'spec.uniqueKey'],
  ['a command', { spec: { ...COMMAND, uniqueKey: 'k' } }, 'spec.handler'],
  ['an array', { spec: { ...KEYED, array: { size: 2 } } }, 'spec.array'],
  ['a job that runs at most once', { spec: { ...KEYED, mode: 'atMostOnce' } }, 'spec.mode'],
  ['an empty topic', { jobId: 'j1', topic: '' }, 'topic'],
  ['a line break in its topic', { jobId: 'j1', topic: 'a\n' }, 'topic'],
  ['data that is not JSON', { jobId: 'j1', data: 'tea' }, 'data'],
  ['too much data', { jobId: 'j1', data: '1'.repeat(RESULT_MAX_BYTES + 1) }, 'data'],
])('a request to send with %s is refused, naming the field', async (_what, fields, field) => {
  expect(await bench.post('/v1/messages', { topic: 'add', ...fields })).toMatchObject({
    status: 400,
    json: { violations: [{ field }] },
  });
});
