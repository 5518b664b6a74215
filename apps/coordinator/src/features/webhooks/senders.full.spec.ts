import { once } from 'node:events';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { sign as signAsGithub } from '@octokit/webhooks-methods';
import { Webhook as StandardWebhook } from 'standardwebhooks';
import Stripe from 'stripe';
import { Webhook as SvixWebhook } from 'svix';
import { HttpBench } from '../../testing/http.spec-support.js';
import { VERIFIED_BODY_MAX_BYTES } from './read-body.js';

type Headers = Record<string, string>;

const keyOf = (text: string) => `whsec_${Buffer.from(text).toString('base64')}`;
const KEY = keyOf('the key that is in force');
const OTHER_KEY = keyOf('a key that is not stored');
const GITLAB = { 'x-gitlab-token': KEY, 'x-gitlab-event': 'Push Hook' };

interface Signing {
  readonly id: string;
  readonly body: string;
  readonly keys: readonly string[];
  readonly at: Date;
}

const secondsOf = (at: Date) => Math.floor(at.getTime() / 1_000);

function standardSigner(prefix: string, Signer: typeof SvixWebhook | typeof StandardWebhook) {
  return ({ id, body, keys, at }: Signing): Headers => ({
    [`${prefix}-id`]: id,
    [`${prefix}-timestamp`]: String(secondsOf(at)),
    [`${prefix}-signature`]: keys.map((key) => new Signer(key).sign(id, at, body)).join(' '),
  });
}

function signAsStripe({ body, keys, at }: Signing): Headers {
  const timestamp = secondsOf(at);
  const headers = keys.map((secret) => Stripe.webhooks.generateTestHeaderString({ payload: body, secret, timestamp }));
  return { 'stripe-signature': [...new Set(headers.flatMap((header) => header.split(',')))].join(',') };
}

let bench: HttpBench;

beforeAll(async () => {
  bench = await HttpBench.start();
});
afterAll(() => bench.stop());

async function set(id: string, webhook: object, rest: object = {}): Promise<void> {
  const spec = { job: { exec: { command: 'true' } }, webhook: { key: KEY, ...webhook }, ...rest };
  expect(await bench.call('PUT', `/v1/schedules/${id}`, { spec })).toMatchObject({ status: 200 });
}

async function deliver(id: string, body: string, headers: Headers) {
  const response = await fetch(`${bench.url}/v1/hooks/${id}`, { method: 'POST', body, headers });
  return { status: response.status, ...((await response.json()) as object) };
}

const refusalsOf = async (id: string) => (await bench.get(`/v1/schedules/${id}`)).json?.['webhookRefusals'];

describe.each([
  { sender: 'svix', verify: 'standard', sign: standardSigner('svix', SvixWebhook) },
  { sender: 'standardwebhooks', verify: 'standard', sign: standardSigner('webhook', StandardWebhook) },
  { sender: 'stripe', verify: 'stripe', sign: signAsStripe },
])('a delivery that the library $sender has signed', ({ sender, verify, sign }) => {
  beforeAll(() => set(sender, { verify }));

  function send(id: string, { keys = [KEY], ageMs = 0, data = 'Grüße' } = {}) {
    const body = JSON.stringify({ id, type: 'invoice.paid', data }, undefined, 2);
    return deliver(sender, body, sign({ id, body, keys, at: new Date(Date.now() - ageMs) }));
  }

  it('starts one job, though it is sent again with another time and body', async () => {
    const first = await send('evt_1', { ageMs: 10_000 });
    expect(first).toMatchObject({ status: 202, replayed: false });
    expect(await send('evt_1', { data: 'changed' })).toEqual({ ...first, replayed: true });
    expect(await send('evt_2')).toMatchObject({ status: 202, replayed: false });
  });

  it('needs one right signature among those of a rotation', async () => {
    expect(await send('evt_3', { keys: [OTHER_KEY] })).toMatchObject({ status: 401, code: 'WEBHOOK_UNVERIFIED' });
    expect(await send('evt_3', { keys: [OTHER_KEY, KEY] })).toMatchObject({ status: 202 });
    expect(await send('evt_3', { keys: [KEY, OTHER_KEY] })).toMatchObject({ status: 202 });
  });

  it.each([3_600_000, -3_600_000])('is refused if its signature is %d ms old', async (ageMs) => {
    expect(await send('evt_4', { ageMs })).toMatchObject({ status: 401, code: 'WEBHOOK_TIMESTAMP_INVALID' });
  });

  it('is listed with its id if it is too large', async () => {
    expect(await send('evt_5', { data: 'x'.repeat(1_000_000) })).toMatchObject({ status: 413 });
    expect(await refusalsOf(sender)).toMatchObject({
      deliveries: [{ code: 'REQUEST_TOO_LARGE', deliveryId: 'evt_5' }],
    });
  });
});

it("Stripe's ping starts no job, its v0 signature proves nothing, and a body without an id is its own id", async () => {
  await set('payments', { verify: 'stripe' });
  const signed = (body: string) => signAsStripe({ id: '', body, keys: [KEY], at: new Date() });
  const ping = '{"id": "evt_1", "type": "v2.core.event_destination.ping"}';
  expect(await deliver('payments', ping, signed(ping))).toEqual({ status: 200, ping: true });
  const v0 = Stripe.webhooks.generateTestHeaderString({ payload: ping, secret: KEY, scheme: 'v0' });
  expect(await deliver('payments', ping, { 'stripe-signature': v0 })).toMatchObject({ status: 401 });
  for (const replayed of [false, true]) {
    expect(await deliver('payments', 'no JSON', signed('no JSON'))).toMatchObject({ status: 202, replayed });
  }
});

it("GitHub's largest delivery is verified and listed, and one with a wrong signature is only counted", async () => {
  await set('github', { verify: 'github' });
  const send = async (body: string, key: string) =>
    deliver('github', body, {
      'x-hub-signature-256': await signAsGithub(key, body),
      'x-github-delivery': `size-${body.length}`,
      'x-github-event': 'push',
    });
  expect(await send('{}', KEY)).toMatchObject({ status: 202 });
  expect(await refusalsOf('github')).toBeUndefined();
  expect(await send('x'.repeat(25_000_000), KEY)).toMatchObject({ status: 413 });
  expect(await send('x'.repeat(300_000), OTHER_KEY)).toMatchObject({ status: 413 });
  expect(await refusalsOf('github')).toMatchObject({
    deliveries: [{ status: 413, deliveryId: 'size-25000000', event: 'push', sizeBytes: '25000000' }],
    unverified: [{ code: 'REQUEST_TOO_LARGE', count: '1' }],
  });
});

it('a body that is too large to verify is refused unread, and listed if a token verifies it', async () => {
  await set('huge', { verify: 'token' });
  const headers = { ...GITLAB, 'content-length': VERIFIED_BODY_MAX_BYTES + 1 };
  const sent = request(`${bench.url}/v1/hooks/huge`, { method: 'POST', headers });
  sent.on('error', () => undefined).flushHeaders();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  sent.destroy();
  expect(response.statusCode).toBe(413);
  expect(await refusalsOf('huge')).toMatchObject({ deliveries: [{ status: 413, event: 'Push Hook' }] });
});

it.each([
  { sender: 'gitlab', onSkip: undefined, status: 200 },
  { sender: 'gitlab', onSkip: 'refuse', status: 409 },
  { sender: 'curl', onSkip: undefined, status: 409 },
  { sender: 'curl', onSkip: 'acknowledge', status: 200 },
])('with onSkip $onSkip, a skipped delivery of $sender gets $status, and is listed', async (row) => {
  const { sender, onSkip, status } = row;
  const id = `${sender}-${status}`;
  const headers = sender === 'gitlab' ? GITLAB : { authorization: `Bearer ${KEY}` };
  await set(id, { verify: 'token', onSkip }, { overlap: 'skip' });
  expect(await deliver(id, '{}', headers)).toMatchObject({ status: 202 });
  const overlapping = { status, code: 'DELIVERY_SKIPPED' };
  expect(await deliver(id, '{}', headers)).toMatchObject(overlapping);
  await bench.post(`/v1/schedules/${id}:pause`);
  const paused = { status, code: 'SCHEDULE_PAUSED' };
  expect(await deliver(id, '{}', headers)).toMatchObject(paused);
  expect(await refusalsOf(id)).toMatchObject({ deliveries: [overlapping, paused] });
});

it('a verified delivery with an invalid header is listed, with its id cut short', async () => {
  await set('invalid', { verify: 'token' });
  expect(await deliver('invalid', '', { ...GITLAB, 'idempotency-key': 'k'.repeat(300) })).toMatchObject({
    status: 400,
  });
  expect(await refusalsOf('invalid')).toMatchObject({ deliveries: [{ status: 400, deliveryId: 'k'.repeat(100) }] });
});

it("the API's port keeps idle connections for longer than a load balancer's 60 s", async () => {
  expect((await bench.get('/healthz')).headers.get('keep-alive')).toBe('timeout=75');
});
