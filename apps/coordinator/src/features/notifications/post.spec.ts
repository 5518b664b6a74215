import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { proxySettings } from '@synod/outbound';
import { aMessage } from '../../testing/messages.spec-support.js';
import { DELIVERED } from './outcome.js';
import { sender } from './send.js';

const NOW_MS = Date.parse('2026-12-24T12:00:00Z');
let answer: { status: number; body: string; headers: Record<string, string> };
let requestedPath: string | undefined;

const server = createServer((request, response) => {
  requestedPath = request.url;
  response.sendDate = false;
  request.resume().once('end', () => response.writeHead(answer.status, answer.headers).end(answer.body));
});

beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => server.close().closeAllConnections());

function outcomeOf(prefix: string, status: number, body = '', headers = {}) {
  answer = { status, body, headers };
  const to = `${prefix}http://127.0.0.1:${(server.address() as AddressInfo).port}/hook?thread_id=7`;
  return sender({}, () => NOW_MS)(aMessage(), to, undefined);
}

describe('Retry-After', () => {
  it.each(['', 'slack:', 'teams:', 'discord:', 'mattermost:'])('is read from the receiver "%sURL"', async (prefix) => {
    for (const status of [429, 503]) {
      const outcome = await outcomeOf(prefix, status, 'rate_limited', { 'retry-after': '30' });
      expect(outcome).toMatchObject({ isRefused: false, retryAfterMs: 30_000 });
    }
  });

  it.each([
    [{ 'retry-after': '1.5' }, 1_500],
    [{ 'retry-after': 'Thu, 24 Dec 2026 12:02:00 GMT' }, 120_000],
    [{ 'retry-after': 'Thu, 24 Dec 2026 09:02:00 GMT', date: 'Thu, 24 Dec 2026 09:00:00 GMT' }, 120_000],
    [{ 'retry-after': '9'.repeat(400) }, 3_600_000],
    [{ 'retry-after': 'Thu, 24 Dec 2026 11:00:00 GMT' }, undefined],
    [{ 'retry-after': '-5' }, undefined],
    [{ 'retry-after': 'soon' }, undefined],
    [{}, undefined],
  ])('case %# gives a wait, or none', async (headers, waitMs) => {
    expect((await outcomeOf('', 429, '', headers)).retryAfterMs).toBe(waitMs);
  });
});

describe('a notification on a host with a proxy', () => {
  const ownUrl = () => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  it("heeds the answer and its Retry-After, and names the proxy without the proxy's password", async () => {
    answer = { status: 503, body: '', headers: { 'retry-after': '30' } };
    const proxy = proxySettings(ownUrl().replace('//', '//ann:sesame@'), {});
    expect(await sender({ proxy }, () => NOW_MS)(aMessage(), 'http://hooks.test/key', undefined)).toEqual({
      error: `it answered with status 503 (through the proxy ${ownUrl()})`,
      isRefused: false,
      retryAfterMs: 30_000,
    });
    expect(requestedPath).toBe('http://hooks.test/key');
  });

  it('mentions the variable that was ignored if it gets no answer', async () => {
    const proxy = proxySettings(undefined, { HTTPS_PROXY: ownUrl() });
    const { error } = await sender({ proxy }, () => NOW_MS)(aMessage(), ownUrl().replace('http', 'https'), undefined);
    expect(error).toContain('HTTPS_PROXY is set, but is used only with --outbound-proxy env');
  });
});

describe("a chat service's answer", () => {
  it.each([
    ['slack:', 200, 'ok'],
    ['teams:', 202, ''],
    ['teams:', 200, '1'],
    ['discord:', 200, JSON.stringify({ id: '1', padding: 'x'.repeat(100_000) })],
    ['mattermost:', 200, 'ok'],
  ])('%s %i is a delivery', async (prefix, status, body) => {
    expect(await outcomeOf(prefix, status, body)).toEqual(DELIVERED);
  });

  it.each([
    [404, 'no_service'],
    [404, 'channel_not_found'],
    [403, 'invalid_token'],
    [403, 'action_prohibited'],
    [410, 'channel_is_archived'],
  ])("Slack's %i %s is final, and is shown", async (status, code) => {
    expect(await outcomeOf('slack:', status, code)).toEqual({
      error: expect.stringContaining(code) as string,
      isRefused: true,
    });
  });

  it.each([
    ['slack:', 403, 'some_private_text', true],
    ['slack:', 500, 'rollup_error', false],
    ['slack:', 404, '<html>private</html>', false],
    ['discord:', 404, '{"message": "Unknown Webhook", "code": 10015}', true],
    ['discord:', 401, '{"message": "Invalid Webhook Token", "code": 50027}', true],
    ['discord:', 502, '', false],
    ['teams:', 404, '{"error": {"code": "WorkflowNotFound"}}', true],
    ['teams:', 200, 'Microsoft Teams endpoint returned HTTP error 429 with ContextId private', false],
    ['teams:', 200, 'Microsoft Teams endpoint returned HTTP error 413', true],
    ['mattermost:', 403, '{"id":"web.incoming_webhook.channel_locked.app_error","message":"private"}', true],
    ['mattermost:', 404, '404 page not found', false],
    ['', 404, 'no_service', false],
  ])('%s %i %s is a failure that quotes nothing (final: %s)', async (prefix, status, body, isRefused) => {
    const outcome = await outcomeOf(prefix, status, body);
    expect(outcome).toEqual({ error: expect.stringContaining('it answered with status') as string, isRefused });
    expect(outcome.error).not.toContain('private');
  });

  it('is awaited from Discord until the message is saved', async () => {
    await outcomeOf('discord:', 200);
    expect(requestedPath).toBe('/hook?thread_id=7&wait=true');
  });
});
