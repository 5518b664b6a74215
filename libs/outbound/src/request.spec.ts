import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { requestThrough, type ProxiedRequest } from './request.js';

let server: Server;
let proxy: URL;

beforeEach(async () => {
  server = createServer(({ url, headers }, response) => response.end(JSON.stringify({ url, ...headers })));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  proxy = new URL(`http://ann:a%40b@127.0.0.1:${(server.address() as AddressInfo).port}`);
});
afterEach(() => server.close().closeAllConnections());

function send(url: string, changes: Partial<ProxiedRequest> = {}): Promise<IncomingMessage> {
  const { signal } = new AbortController();
  return requestThrough(proxy, {
    method: 'GET',
    url: new URL(url),
    headers: {},
    body: Buffer.alloc(0),
    signal,
    ...changes,
  });
}

async function nextTunnel(): Promise<{ request: IncomingMessage; socket: Socket }> {
  const [request, socket] = (await once(server, 'connect')) as [IncomingMessage, Socket];
  return { request, socket };
}

describe('a request through a proxy', () => {
  it('names its destination by its URL, whatever its Host header says, and carries both logins', async () => {
    const response = await send('http://bob:key@a.test/b?c#d', { headers: { host: 'other.test' } });
    expect(JSON.parse(await text(response))).toMatchObject({
      url: 'http://a.test/b?c',
      authorization: `Basic ${btoa('bob:key')}`,
      'proxy-authorization': `Basic ${btoa('ann:a@b')}`,
    });
  });

  it("reaches a fixed address in a tunnel, which carries the host's name but not the proxy's login", async () => {
    const response = send('http://a.test/b', { address: '127.0.0.1' });
    const { request, socket } = await nextTunnel();
    expect(request.url).toBe('127.0.0.1:80');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    server.emit('connection', socket);
    const received: unknown = JSON.parse(await text(await response));
    expect(received).toMatchObject({ url: '/b', host: 'a.test' });
    expect(received).not.toHaveProperty('proxy-authorization');
  });

  it.each([
    [407, 'proxyUnusable'],
    [403, 'proxyRefused'],
    [302, 'proxyRefused'],
  ])('fails if the proxy answers CONNECT with %i, as %s', async (status, code) => {
    const response = send('https://a.test');
    (await nextTunnel()).socket.end(`HTTP/1.1 ${status} No\r\n\r\n`);
    await expect(response).rejects.toMatchObject({ code, message: expect.stringContaining(proxy.origin) as string });
  });

  it('fails if the destination of a tunnel switches to another protocol', async () => {
    const response = send('http://a.test', { address: '127.0.0.1' });
    const { socket } = await nextTunnel();
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    socket.once('data', () =>
      socket.end('HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: other\r\n\r\n'),
    );
    await expect(response).rejects.toThrow('status 101');
  });

  it('closes its connection to a silent proxy when it is aborted', async () => {
    const abort = new AbortController();
    const response = send('https://a.test', { signal: abort.signal });
    const { socket } = await nextTunnel();
    const ended = once(socket.resume(), 'end');
    abort.abort();
    await expect(response).rejects.toBeDefined();
    await ended;
    socket.destroy();
  });
});
