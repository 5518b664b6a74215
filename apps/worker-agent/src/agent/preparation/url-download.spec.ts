import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import type { Timers } from '@synod/base';
import { NO_RULES } from '../assignments/start-order.js';
import type { HttpRules } from '../../shared/protocol/guard-protocol.js';
import { cleanUp, eventually, fileText, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { log, NEVER, sha256Of, startServer, stopServers } from './preparation.spec-support.js';
import { STALL_TIMEOUT_MS, UrlDownload } from './url-download.js';

const CONTENT = 'the content';
const serveContent: RequestListener = (_, response) => response.end(CONTENT);
const redirectTo =
  (location: string): RequestListener =>
  (_, response) =>
    response.writeHead(302, { location }).end();

/** Ends the current wait for a silent server. */
let stall: () => void = () => undefined;

const clock = { wallMs: () => Date.parse('2026-12-24T12:00:00Z') };
const pausesMs: number[] = [];

/** Pauses between tries end at once. A server counts as silent only when a test calls `stall`. */
const timers: Timers = {
  after: (delayMs, callback) => {
    if (delayMs === STALL_TIMEOUT_MS) stall = callback;
    else {
      pausesMs.push(delayMs);
      setImmediate(callback);
    }
    return () => undefined;
  },
  every: () => () => undefined,
};

function downloadOf(url: string, rules: Partial<HttpRules> = {}, sha256 = sha256Of(CONTENT)): UrlDownload {
  return new UrlDownload(
    { url, sha256 },
    { rules: { ...NO_RULES.http, ...rules }, maxBytes: 100 },
    { clock, timers, log },
  );
}

async function contentAt(url: string, rules: Partial<HttpRules> = {}, signal = NEVER): Promise<string> {
  const path = join(temporaryFolder(), 'file');
  await downloadOf(url, rules).writeTo(path, signal);
  return fileText(path);
}

const failure = (text: string) => ({ code: 'fetchFailed', message: expect.stringContaining(text) as string });

afterEach(() => {
  pausesMs.length = 0;
  stopServers();
  cleanUp();
});

describe('fetching a file', () => {
  test('follows a server’s redirect to itself', async () => {
    const { url } = await startServer((request, response) =>
      (request.url === '/new' ? serveContent : redirectTo('/new'))(request, response),
    );
    expect(await contentAt(url)).toBe(CONTENT);
  });

  test.each<[string, RequestListener, number]>([
    ['HTTP status 404', (_, response) => response.writeHead(404).end(CONTENT), 1],
    ['HTTP status 503', (_, response) => response.writeHead(503).end(), 3],
    [`has the sha256 ${sha256Of('other')}`, (_, response) => response.end('other'), 1],
    ['--fetch-bytes', (_, response) => response.writeHead(200, { 'content-length': 101 }).flushHeaders(), 1],
    ['--fetch-bytes', (_, response) => response.write('x'.repeat(101)), 1],
    ['closed before the answer was complete', (_, response) => response.write('the', () => response.destroy()), 3],
    ['a pause of 3600 s', (_, response) => response.writeHead(429, { 'retry-after': '3600' }).end(), 1],
    ['Content-Encoding gzip', (_, response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end('other'), 1],
    ['redirected more than 20 times', redirectTo('/again'), 21],
    ['where no request can go', redirectTo('ftp://files.example/a'), 1],
  ])('fails with "%s"', async (text, listener, requests) => {
    const server = await startServer(listener);
    await expect(contentAt(server.url)).rejects.toMatchObject(failure(text));
    expect(server.requests).toHaveLength(requests);
  });

  test('keeps the URL’s query out of its message', async () => {
    const { url } = await startServer((_, response) => response.writeHead(403).end());
    await expect(contentAt(`${url}/a?signature=1`)).rejects.toMatchObject({
      message: `cannot fetch ${url}/a: HTTP status 403`,
    });
  });

  test.each<[string, RequestListener]>([
    ['is busy', (_, response) => response.writeHead(429).end()],
    ['breaks off', (_, response) => response.write('half of a longer file', () => response.destroy())],
    ['stays silent', () => stall()],
    ['falls silent', (_, response) => response.write('half', () => stall())],
  ])('starts again if the server %s', async (_, first) => {
    const listeners = [first];
    const { url } = await startServer((request, response) => (listeners.pop() ?? serveContent)(request, response));
    expect(await contentAt(url)).toBe(CONTENT);
  });

  test.each([
    [429, '45', 45_000],
    [503, 'Thu, 24 Dec 2026 12:02:00 GMT', 120_000],
    [429, '0', 1_000],
    [503, 'soon', 1_000],
  ])('pauses after status %i with Retry-After %s for %i ms', async (status, retryAfter, pauseMs) => {
    const { url, requests } = await startServer((request, response) => {
      response.sendDate = false;
      if (requests.length > 1) serveContent(request, response);
      else response.writeHead(status, { 'retry-after': retryAfter }).end();
    });
    expect(await contentAt(url)).toBe(CONTENT);
    expect(pausesMs).toEqual([pauseMs]);
  });

  test('asks the server not to compress the file', async () => {
    const { url } = await startServer(({ headers }, response) =>
      response.end(headers['accept-encoding'] === 'identity' ? CONTENT : 'compressed'),
    );
    expect(await contentAt(url)).toBe(CONTENT);
  });

  test('closes the connection when it is aborted', async () => {
    const abort = new AbortController();
    let isClosed = false;
    const { url, requests } = await startServer((_, response) => {
      response.on('close', () => (isClosed = true)).write('half', () => abort.abort());
    });
    await expect(contentAt(url, {}, abort.signal)).rejects.toMatchObject({ name: 'AbortError' });
    await eventually('the connection closes', () => isClosed);
    expect(requests).toHaveLength(1);
  });

  test('does not blame the server for an error of the disk', async () => {
    const { url } = await startServer(serveContent);
    const path = join(temporaryFolder(), 'missing', 'file');
    await expect(downloadOf(url).writeTo(path, NEVER)).rejects.toMatchObject({ code: 'ENOENT' });
  });
});

describe('the rules for http tasks', () => {
  test.each(['127.0.0.1', 'localhost'])('can forbid the private host %s', async (host) => {
    const { url, requests } = await startServer(serveContent);
    const refused = contentAt(url.replace('127.0.0.1', host), { forbidPrivate: true });
    await expect(refused).rejects.toMatchObject(failure('private network'));
    expect(requests).toEqual([]);
  });

  test('forbid a redirect to another private server, unless the agent allows it', async () => {
    const other = await startServer(serveContent);
    const { url } = await startServer(redirectTo(other.url));
    await expect(contentAt(url)).rejects.toMatchObject(failure('private network'));
    expect(other.requests).toEqual([]);
    expect(await contentAt(url, { privateRedirects: true })).toBe(CONTENT);
  });

  test('are part of the name in the cache, as are the URL and the hash', () => {
    const url = 'https://files.example/a';
    const downloads = [
      downloadOf(url),
      downloadOf(`${url}?other`),
      downloadOf(url, {}, sha256Of('other')),
      downloadOf(url, { forbidPrivate: true }),
      downloadOf(url, { privateRedirects: true }),
    ];
    expect(new Set(downloads.map(({ name }) => name)).size).toBe(downloads.length);
  });
});
