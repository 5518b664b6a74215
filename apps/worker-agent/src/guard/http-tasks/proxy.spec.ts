import dns from 'node:dns/promises';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import type { Timers } from '@synod/base';
import { proxySettings } from '@synod/outbound';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { NO_RULES } from '../../agent/assignments/start-order.js';
import type { HttpRules } from '../../shared/protocol/guard-protocol.js';
import { shellOrder } from '../guard.spec-support.js';
import { hostClock, hostTimers } from '../../shared/platform/platform.js';
import { cleanUp, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { log, NEVER, sha256Of, startServer, stopServers } from '../../agent/preparation/preparation.spec-support.js';
import { STALL_TIMEOUT_MS, UrlDownload } from '../../agent/preparation/url-download.js';
import { dataDirectory } from '../../shared/storage/data-directory.js';
import { httpRequester } from './requester.js';

/** Answers as a proxy would whose destinations redirect to the URL in their query. */
const forwardProxy: RequestListener = ({ url = '' }, response) => {
  const location = new URL(url).searchParams.get('to');
  if (location === null) response.end('content');
  else response.writeHead(302, { location }).end();
};

function rulesWith(proxyUrl: string, changes: Partial<HttpRules> = {}): HttpRules {
  return { ...NO_RULES.http, proxy: proxySettings(proxyUrl, {}), ...changes };
}

function send(url: string, rules: HttpRules) {
  const requester = httpRequester({
    clock: hostClock,
    timers: hostTimers,
    directory: dataDirectory(temporaryFolder()),
  });
  const limits = { expectedStatuses: [{ from: 200, to: 200 }], requestTimeoutMs: HANG_LIMIT_MS, maxRedirects: 5 };
  const request = { method: 'GET', url, headers: {}, body: '', rules, ...limits };
  return requester.send({ ...shellOrder('request', ''), request }, NEVER);
}

function download(url: string, rules: HttpRules): Promise<void> {
  const timers: Timers = {
    after: (delayMs, callback) => hostTimers.after(delayMs === STALL_TIMEOUT_MS ? HANG_LIMIT_MS : 0, callback),
    every: () => () => undefined,
  };
  const file = { url, sha256: sha256Of('content') };
  const modules = { clock: hostClock, timers, log };
  return new UrlDownload(file, { rules, maxBytes: 100 }, modules).writeTo(join(temporaryFolder(), 'file'), NEVER);
}

const containing = (text: string) => expect.stringContaining(text) as string;

beforeEach(() => {
  // As on a site where only the proxy can resolve public names.
  const { lookup } = dns;
  const notFound = Object.assign(new Error('not found'), { code: 'ENOTFOUND' });
  jest
    .spyOn(dns, 'lookup')
    .mockImplementation((host) =>
      host.endsWith('.test') ? Promise.reject(notFound) : (lookup(host, { all: true }) as never),
    );
});
afterEach(() => {
  jest.restoreAllMocks();
  stopServers();
  cleanUp();
});

describe('an http task or a download through a proxy', () => {
  test('reaches a name that only the proxy knows, and follows its redirect to itself', async () => {
    const rules = rulesWith((await startServer(forwardProxy)).url);
    expect(await send('http://a.test/?to=/new', rules)).toMatchObject({ outcome: 'succeeded' });
    await download('http://a.test/?to=/new', rules);
  });

  test.each(['127.0.0.1', 'localhost', 'b.test'])(
    'reaches %s only if the rules allow private networks',
    async (host) => {
      const proxy = await startServer(forwardProxy);
      const target = `http://${host}:${new URL(proxy.url).port}/`;
      const redirecting = `http://a.test/?to=${target}`;
      const message = containing('private network');
      for (const [url, rules] of [
        [redirecting, rulesWith(proxy.url)],
        [target, rulesWith(proxy.url, { forbidPrivate: true })],
      ] as const) {
        expect(await send(url, rules)).toMatchObject({ outcome: 'failed', message });
        await expect(download(url, rules)).rejects.toMatchObject({ code: 'fetchFailed', message });
      }
      expect(proxy.requests).toEqual([redirecting, redirecting]);
      const allowed = await send(redirecting, rulesWith(proxy.url, { privateRedirects: true }));
      expect(allowed).toMatchObject({ outcome: 'succeeded' });
    },
  );

  test('does not blame the job if the proxy refuses the login', async () => {
    const proxy = await startServer((_, response) => response.writeHead(407).end());
    const message = containing(`the proxy ${proxy.url} demands a login`);
    expect(await send('http://a.test/', rulesWith(proxy.url))).toMatchObject({ outcome: 'lost', message });
    await expect(download('http://a.test/', rulesWith(proxy.url))).rejects.toMatchObject({
      code: 'proxyUnusable',
      message,
    });
  });

  test('fails if the proxy breaks off after it has received the request, and names the proxy', async () => {
    const proxy = await startServer((_, response) => response.destroy());
    const message = containing(`through the proxy ${proxy.url}`);
    expect(await send('http://a.test/', rulesWith(proxy.url))).toMatchObject({ outcome: 'failed', message });
  });
});

test('a request fails if the server switches to another protocol, with or without a proxy', async () => {
  const { url } = await startServer((_, response) =>
    response.writeHead(101, { connection: 'upgrade', upgrade: 'other' }).end(),
  );
  for (const rules of [NO_RULES.http, rulesWith(url)]) {
    expect(await send(url, rules)).toMatchObject({ outcome: 'failed', message: containing('status 101') });
  }
});

test('a request that gets no answer mentions a proxy variable that was ignored', async () => {
  const { url } = await startServer((_, response) => response.destroy());
  const rules = { ...NO_RULES.http, proxy: proxySettings(undefined, { HTTP_PROXY: url }) };
  const message = containing('HTTP_PROXY is set, but is used only with --outbound-proxy env');
  expect(await send(url, rules)).toMatchObject({ outcome: 'failed', message });
  await expect(download(url, rules)).rejects.toMatchObject({ code: 'fetchFailed', message });
});
