import { createServer as createHttpServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTcpServer, type AddressInfo, type Server as TcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { systemTimers } from '@synod/observability';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { dataDirectory } from '../../shared/storage/data-directory.js';
import type { RequestOrder, StartOrder } from '../../shared/protocol/guard-protocol.js';
import { shellOrder } from '../guard.spec-support.js';
import type { RequestOutcome } from './request-attempt.js';
import { httpRequester } from './requester.js';

interface Seen {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingMessage['headers'];
  readonly body: string;
}

type Answer = (response: ServerResponse, seen: Seen) => void;

/** A test server with a configurable response for each path. It records the requests that it receives. */
class Service {
  readonly seen: Seen[] = [];
  readonly answers = new Map<string, Answer>();
  readonly #server: Server = createHttpServer((request, response) => void this.#answer(request, response));

  async start(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
  }

  get origin(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** The same server under another host name, which makes it a different origin. */
  get otherOrigin(): string {
    return this.origin.replace('127.0.0.1', 'localhost');
  }

  stop(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let body = '';
    for await (const piece of request) body += String(piece);
    const { method = '', url: path = '', headers } = request;
    const seen = { method, path, headers, body };
    this.seen.push(seen);
    const answer = this.answers.get(path) ?? ((it: ServerResponse) => it.end(`${method} ${path}`));
    answer(response, seen);
  }
}

const service = new Service();
const other = new Service();

beforeAll(() => Promise.all([service.start(), other.start()]));
beforeEach(() => {
  for (const each of [service, other]) {
    each.seen.length = 0;
    each.answers.clear();
  }
});
afterAll(() => {
  service.stop();
  other.stop();
});

const clock = { wallMs: () => Date.parse('2026-11-06T08:00:00Z') };
const requester = httpRequester({ clock, timers: systemTimers, directory: dataDirectory(tmpdir()) });

function send(url: string, changes: Partial<RequestOrder> = {}): Promise<RequestOutcome> {
  const rules = { privateRedirects: false, forbidPrivate: false };
  const request: RequestOrder = {
    method: 'GET',
    url,
    headers: {},
    body: '',
    expectedStatuses: [{ from: 200, to: 299 }],
    requestTimeoutMs: HANG_LIMIT_MS,
    maxRedirects: 5,
    rules,
    ...changes,
  };
  const order: StartOrder & { readonly request: RequestOrder } = { ...shellOrder('request', ''), request };
  return requester.send(order, new AbortController().signal);
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const resultOf = ({ result }: RequestOutcome): Record<string, unknown> =>
  JSON.parse(Buffer.from(result, 'base64').toString()) as Record<string, unknown>;
const redirect =
  (status: number, location: string): Answer =>
  (response) =>
    response.writeHead(status, { location }).end();

describe('a body', () => {
  test.each(['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'])('of %s goes with its length', async (method) => {
    await send(`${service.origin}/items`, { method, body: base64('{"ids":[7,8]}') });
    expect(service.seen).toMatchObject([{ method, body: '{"ids":[7,8]}', headers: { 'content-length': '13' } }]);
    expect(service.seen[0]?.headers['transfer-encoding']).toBeUndefined();
  });

  test.each([
    ...['GET', 'HEAD', 'DELETE', 'OPTIONS'].map((method) => [method, undefined] as const),
    ...['POST', 'PUT', 'PATCH'].map((method) => [method, '0'] as const),
  ])('that is empty is announced where one is expected: %s', async (method, length) => {
    expect(await send(`${service.origin}/items`, { method })).toMatchObject({ outcome: 'succeeded' });
    expect(service.seen[0]?.headers['content-length']).toBe(length);
    expect(service.seen[0]?.headers['transfer-encoding']).toBeUndefined();
  });
});

describe('a redirect', () => {
  const privately = { rules: { privateRedirects: true, forbidPrivate: false } };

  test('of a private service to itself is followed, as often as the job allows', async () => {
    service.answers.set('/hook', redirect(301, '/hook/'));
    service.answers.set('/hook/', redirect(302, `${service.origin}/hook/last`));
    service.answers.set('/circle', redirect(302, '/circle'));
    expect(resultOf(await send(`${service.origin}/hook`))).toMatchObject({ status: 200, body: 'GET /hook/last' });
    expect(await send(`${service.origin}/circle`, { maxRedirects: 4 })).toMatchObject({ outcome: 'failed' });
    expect(service.seen.filter(({ path }) => path === '/circle')).toHaveLength(5);
    const byName = await send(`${service.otherOrigin}/hook`, { maxRedirects: 1 });
    expect(byName.message).toBe('HTTP status 302; expected: 200 to 299');
  });

  test('never leads to another private service, whatever its name, unless the agent allows it', async () => {
    service.answers.set('/away', redirect(302, `${other.origin}/`));
    service.answers.set('/named', redirect(302, `${service.otherOrigin}/`));
    for (const path of ['/away', '/named']) {
      const refused = await send(service.origin + path);
      expect(refused).toMatchObject({ outcome: 'failed', result: '' });
      expect(refused.message).toContain('private network');
    }
    expect([service.seen.length, other.seen.length]).toEqual([2, 0]);
    expect(resultOf(await send(`${service.origin}/away`, privately))).toMatchObject({ url: `${other.origin}/` });
  });

  test('from another service back to the first service does not count as a self-redirect', async () => {
    service.answers.set('/out', redirect(302, `${other.origin}/back`));
    other.answers.set('/back', redirect(302, `${service.origin}/admin`));
    await send(`${service.origin}/out`);
    await send(`${other.origin}/back`);
    expect(service.seen.map(({ path }) => path)).toEqual(['/out']);
  });

  test.each([
    ...[301, 302, 303].map((status) => [status, 'POST', 'GET', '']),
    ...[307, 308].map((status) => [status, 'POST', 'POST', 'hi']),
    [301, 'PUT', 'PUT', 'hi'],
    [302, 'DELETE', 'DELETE', 'hi'],
    [303, 'DELETE', 'GET', ''],
    [303, 'HEAD', 'HEAD', ''],
  ] as [number, string, string, string][])('%i after %s is %s', async (status, method, then, body) => {
    service.answers.set('/form', redirect(status, 'page?a=b'));
    const sent = method === 'HEAD' ? '' : base64('hi');
    await send(`${service.origin}/form`, { method, body: sent, headers: { 'Content-Type': 'text/plain' } });
    expect(service.seen[1]).toMatchObject({ method: then, path: '/page?a=b', body });
    expect(service.seen[1]?.headers['content-type']).toBe(then === 'GET' ? undefined : 'text/plain');
  });

  test('to another origin takes neither Host nor credentials along; one to the same does', async () => {
    const headers = {
      Host: 'a.example',
      Authorization: 'secret',
      Cookie: 'a=b',
      'X-Api-Key': 'k',
      'Private-Token': 't',
      'X-Colour': 'blue',
    };
    service.answers.set('/here', redirect(307, '/there'));
    service.answers.set('/there', redirect(307, `${other.origin}/`));
    await send(`${service.origin}/here`, { headers, ...privately });
    const lower = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
    expect(service.seen.map((it) => it.headers)).toMatchObject([lower, lower]);
    const [{ headers: sent } = { headers: {} }] = other.seen;
    expect(sent).toMatchObject({ host: new URL(other.origin).host, 'x-colour': 'blue', 'synod-job-id': 'request' });
    for (const name of ['authorization', 'cookie', 'x-api-key', 'private-token']) expect(sent).not.toHaveProperty(name);
  });

  test.each([
    ['UTF-8', Buffer.from('/grüße/日本?q=ä'), '/gr%C3%BC%C3%9Fe/%E6%97%A5%E6%9C%AC?q=%C3%A4'],
    ['Latin-1', Buffer.from('/gr\u00fc\u00dfe', 'latin1'), '/gr%FC%DFe'],
    ['escapes', Buffer.from('/gr%C3%BC?q=%26 x'), '/gr%C3%BC?q=%26%20x'],
  ])('names its target in %s', async (_kind, location, path) => {
    service.answers.set('/to', (response) => {
      response.socket?.end(Buffer.concat([Buffer.from('HTTP/1.1 302 Found\r\nLocation: '), location, END]));
    });
    await send(`${service.origin}/to`);
    expect(service.seen[1]?.path.toUpperCase()).toBe(path.toUpperCase());
    const kept = resultOf(await send(`${service.origin}/to`, { maxRedirects: 0 }));
    expect(kept).toMatchObject({
      headers: { location: new TextDecoder(_kind === 'Latin-1' ? 'latin1' : 'utf-8').decode(location) },
    });
  });

  test('that fails names its target in the error', async () => {
    const says = async (location: string) => {
      service.answers.set('/to', redirect(302, location));
      return (await send(`${service.origin}/to`)).message;
    };
    expect(await says('http://')).toBe('it was redirected to "http://", which is not a URL');
    expect(await says('ftp://files.example/a')).toBe('it was redirected to ftp://, where no request can go');
    expect(await says(`${other.origin}/b`)).toContain(`redirected to ${other.origin}/b: `);
  });
});

test('an agent that forbids private networks sends no request there at all', async () => {
  const ending = await send(service.origin, { rules: { privateRedirects: true, forbidPrivate: true } });
  expect(ending.message).toContain('private network');
  expect(service.seen).toEqual([]);
});

const END = Buffer.from('\r\nContent-Length: 0\r\n\r\n');

describe('a response', () => {
  let server: TcpServer;
  let text: string;
  beforeAll(async () => {
    server = createTcpServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', () => socket.end(text, 'latin1'));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  });
  afterAll(() => server.close());
  const answered = (head: string, body: string, changes: Partial<RequestOrder> = {}, end = '\r\n') => {
    text = `${head.replaceAll('\n', end)}${end}${end}${body}`;
    return send(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`, changes);
  };

  test.each([
    ['of HTTP/1.0, which ends with its connection', 'HTTP/1.0 200 OK', 'fine', 'fine'],
    ['of HTTP/1.0 with a length', 'HTTP/1.0 200 OK\nContent-Length: 4', 'fine', 'fine'],
    ['in chunks', 'HTTP/1.1 200 OK\nTransfer-Encoding: chunked', '2\r\nfi\r\n2;a=b\r\nne\r\n0\r\nX: y\r\n\r\n', 'fine'],
    ['without a body', 'HTTP/1.1 204 No Content', '', ''],
    ['longer than announced', 'HTTP/1.1 200 OK\nContent-Length: 4', 'fine\nmore', 'fine'],
    ['without a reason', 'HTTP/1.1 200\nContent-Length: 4', 'fine', 'fine'],
    [
      'after an interim one',
      'HTTP/1.1 103 Early Hints\nLink: </a>\n\nHTTP/1.1 200 OK\nContent-Length: 4',
      'fine',
      'fine',
    ],
  ])('%s is read whole', async (_kind, head, body, read) => {
    expect(resultOf(await answered(head, body))).toMatchObject({ body: read, truncated: false });
  });

  test('of an old server that ends lines by line feeds alone is read whole', async () => {
    const ending = await answered('HTTP/1.0 200 OK\nContent-Type: text/plain', 'fine', {}, '\n');
    expect(resultOf(ending)).toMatchObject({ body: 'fine', headers: { 'content-type': 'text/plain' } });
  });

  test.each([
    ['HTTP/1.1 200 OK\nContent-Length: 4', ''],
    ['HTTP/1.1 200 OK\nContent-Length: 4', 'fine'],
    ['HTTP/1.0 200 OK\nContent-Length: 4', 'fine'],
    ['HTTP/1.1 200 OK\nContent-Length: 4\nTransfer-Encoding: chunked', '4\r\nfine\r\n0\r\n\r\n'],
  ])('to HEAD has a length and no body, also of a server that sends one: %j, %j', async (head, body) => {
    const ending = await answered(head, body, { method: 'HEAD' });
    expect(resultOf(ending)).toMatchObject({ status: 200, body: '', headers: { 'content-length': '4' } });
  });

  test.each([
    ['with a length', 'HTTP/1.1 200 OK\nContent-Length: 400', 'half'],
    ['in chunks', 'HTTP/1.1 200 OK\nTransfer-Encoding: chunked', '4\r\nhalf\r\n'],
    ['before it began', '', ''],
  ])('%s that is cut off is an error', async (_kind, head, body) => {
    const message = 'the connection was closed before the answer was complete';
    expect(await answered(head, body)).toMatchObject({ outcome: 'failed', message, result: '' });
  });
});

describe('a request that may snooze', () => {
  function answered(
    status: number,
    headers: Record<string, string>,
    changes: Partial<RequestOrder> = { maySnooze: true },
  ) {
    service.answers.set('/limited', (response) => {
      response.sendDate = false;
      response.writeHead(status, headers).end();
    });
    return send(`${service.origin}/limited`, changes);
  }

  test.each([
    ['120', 120_000],
    ['1.5', 1_500],
    ['0', 1_000],
    ['99999999999999999999', 86_400_000],
    ['Fri, 06 Nov 2026 08:00:30 GMT', 30_000],
    ['Friday, 06-Nov-26 08:00:30 GMT', 30_000],
    ['Fri Nov  6 08:00:30 2026', 30_000],
    ['Fri, 06 Nov 2026 07:00:00 GMT', 1_000],
    ['-1', undefined],
    ['in 5', undefined],
    ['', undefined],
  ])('turns Retry-After %j into %s ms', async (value, expected) => {
    const { outcome, snoozeMs } = await answered(429, { 'retry-after': value });
    expect({ outcome, snoozeMs }).toEqual({ outcome: 'failed', snoozeMs: expected });
  });

  test('compares a date with the clock of the server', async () => {
    const headers = { date: 'Fri, 06 Nov 2026 10:00:00 GMT', 'retry-after': 'Fri, 06 Nov 2026 10:00:07 GMT' };
    expect(await answered(429, headers)).toMatchObject({ snoozeMs: 7_000 });
  });

  test.each<[string, number, Partial<RequestOrder>]>([
    ['the job did not opt in', 429, {}],
    ['the status is another', 503, { maySnooze: true }],
    ['429 is expected', 429, { maySnooze: true, expectedStatuses: [{ from: 429, to: 429 }] }],
  ])('does not snooze if %s', async (_, status, changes) => {
    expect(await answered(status, { 'retry-after': '5' }, changes)).not.toHaveProperty('snoozeMs');
  });
});
