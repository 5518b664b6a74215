import { promises as dns } from 'node:dns';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import type { Client } from '@grpc/grpc-js';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { callUnary, parseAddress, serverStream, toRpcError, unary } from './index.js';
import type { RpcError, RpcSecurity } from './index.js';
import { CONNECT_LIMIT_MS, TCP_CONNECT_LIMIT_MS } from './limits.js';
import { Bench, PLAIN, TestAuthority } from './rpc.spec-support.js';
import type { JobHandlers } from './rpc.spec-support.js';

jest.setTimeout(HANG_LIMIT_MS);

const HANDLERS: Partial<JobHandlers> = {
  submitJob: unary(async () => ({ jobId: 'j1' })),
  watchEvents: serverStream((_request, stream) => {
    stream.write({ cursor: 'c1' });
  }),
};

const bench = new Bench();
const cleanUps: (() => unknown)[] = [];
let authority: TestAuthority;
let mutualTls: RpcSecurity;

beforeAll(async () => {
  authority = await TestAuthority.create();
  mutualTls = await authority.issue('coordinator', 'c1');
});

afterAll(() => authority.remove());

// The sockets are real, but time passes only when a test advances it.
beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'clearImmediate', 'queueMicrotask'] });
});

afterEach(async () => {
  jest.useRealTimers();
  jest.restoreAllMocks();
  for (const cleanUp of cleanUps.splice(0)) await cleanUp();
  await bench.close();
});

/**
 * A proxy that never answers its first connection and passes all later ones on to the server. A client sees the same when the
 * server's host loses power during the handshake and then comes back.
 */
async function proxyThatLosesFirstConnection(serverAddress: string) {
  const proxy = createServer();
  const track = (socket: Socket): Socket => {
    cleanUps.push(() => socket.destroy());
    return socket.on('error', () => socket.destroy());
  };
  const handshakeStarted = new Promise<void>((resolve) => {
    proxy.once('connection', (lost) => {
      track(lost).once('data', () => resolve());
      proxy.on('connection', (front) => {
        const back = track(connect(parseAddress(serverAddress)));
        track(front).pipe(back).pipe(front);
      });
    });
  });
  cleanUps.push(() => proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return { address: `127.0.0.1:${(proxy.address() as AddressInfo).port}`, handshakeStarted };
}

const BLOCKED_LISTENER = `
  const server = require('node:net').createServer();
  server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
    require('node:worker_threads').parentPort.postMessage(server.address().port);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });
`;

/** An address where TCP's own handshake gets no answer: the listener accepts nothing, and its backlog is full. */
async function addressThatDropsPackets(): Promise<string> {
  const listener = new Worker(BLOCKED_LISTENER, { eval: true });
  const [port] = (await once(listener, 'message')) as [number];
  // Fill the listener's queue of pending connections. Linux queues one connection more than the configured backlog.
  for (let queued = 0; queued < 2; queued += 1) {
    const socket = connect(port, '127.0.0.1');
    cleanUps.push(() => socket.destroy());
    await once(socket, 'connect');
  }
  cleanUps.push(() => listener.terminate());
  return `127.0.0.1:${port}`;
}

function connected(client: Client): Promise<void> {
  return promisify(client.waitForReady.bind(client))(Infinity);
}

function errorOf(stream: NodeJS.EventEmitter): Promise<RpcError> {
  return new Promise((resolve) => stream.on('error', (error) => resolve(toRpcError(error))));
}

describe.each([
  { name: 'without TLS', security: () => PLAIN },
  { name: 'with TLS', security: () => mutualTls },
])('the limit on connecting, $name', ({ security }) => {
  it.each([
    { kind: 'shared', ownConnection: false },
    { kind: 'own', ownConnection: true },
  ])('a client connects again when the handshake of its $kind connection gets no answer', async ({ ownConnection }) => {
    const proxy = await proxyThatLosesFirstConnection(await bench.serve(HANDLERS, { security: security() }));
    const client = bench.client(proxy.address, security(), { ownConnection });
    const isConnected = connected(client);
    await proxy.handshakeStarted;

    jest.advanceTimersByTime(CONNECT_LIMIT_MS);

    await isConnected;
    expect(await callUnary(client, 'submitJob', {})).toMatchObject({ jobId: 'j1' });
  });

  it('an established connection and its stream outlive the limit', async () => {
    const client = bench.client(await bench.serve(HANDLERS, { security: security() }), security());
    const stream = client.watchEvents({});
    const error = errorOf(stream);
    await once(stream, 'data');

    // Advance the clock in small steps, with a call after each step. The call gives client and server time to answer
    // each other's keepalive pings.
    for (let passedMs = 0; passedMs < 2 * CONNECT_LIMIT_MS; passedMs += 500) {
      jest.advanceTimersByTime(500);
      await callUnary(client, 'submitJob', {});
    }

    stream.cancel();
    expect(await error).toMatchObject({ status: 'CANCELLED' });
  });
});

describe('a stream that gets no connection', () => {
  it('fails as unreachable when the server accepts the connection and stays silent', async () => {
    const proxy = await proxyThatLosesFirstConnection(await bench.serve(HANDLERS));
    const error = errorOf(bench.client(proxy.address).submitStream());
    await proxy.handshakeStarted;

    jest.advanceTimersByTime(CONNECT_LIMIT_MS);

    expect((await error).facts).toMatchObject({ status: 'UNAVAILABLE', reason: 'UNREACHABLE' });
  });

  it('fails as unreachable when the host drops all packets', async () => {
    const client = bench.client(await addressThatDropsPackets());
    const error = errorOf(client.watchEvents({}));

    jest.advanceTimersByTime(CONNECT_LIMIT_MS);

    expect((await error).facts).toMatchObject({ status: 'UNAVAILABLE', reason: 'UNREACHABLE' });
  });
});

describe('a server that is known by name', () => {
  /** Makes every name resolve to the host that `currentHost` returns, or to nothing. */
  function resolveNamesTo(currentHost: () => string | undefined) {
    const lookup = async () => {
      const address = currentHost();
      if (address === undefined) throw new Error('getaddrinfo ENOTFOUND');
      return [{ address, family: 4 }];
    };
    return jest.spyOn(dns, 'lookup').mockImplementation(lookup as unknown as typeof dns.lookup);
  }

  /** Advances the clock in small steps, with a turn for I/O after each step, until `isDone` holds. */
  async function advanceUntil(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      jest.advanceTimersByTime(10);
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  it.each([
    { name: 'without TLS', security: () => PLAIN, ownConnection: false },
    { name: 'with TLS', security: () => mutualTls, ownConnection: false },
    { name: 'on a connection of its own', security: () => PLAIN, ownConnection: true },
  ])('is found under its new address when the old one drops packets, $name', async ({ security, ownConnection }) => {
    const { port } = parseAddress(await addressThatDropsPackets());
    await bench.serve(HANDLERS, { security: security() }, `127.0.0.2:${port}`);
    const hosts = ['127.0.0.1'];
    const lookup = resolveNamesTo(() => hosts.shift() ?? '127.0.0.2');
    const client = bench.client(`localhost:${port}`, security(), { ownConnection });
    const startedAtMs = Date.now();
    const isConnected = connected(client);

    await advanceUntil(() => lookup.mock.calls.length > 1 || Date.now() - startedAtMs > 2 * TCP_CONNECT_LIMIT_MS);

    expect(lookup).toHaveBeenCalledTimes(2);
    await isConnected;
    expect(await callUnary(client, 'submitJob', {})).toMatchObject({ jobId: 'j1' });
  });

  it('is found soon after its name starts to resolve, however long that took', async () => {
    const { port } = parseAddress(await bench.serve(HANDLERS));
    const resolvesAtMs = Date.now() + 120_000;
    let foundAtMs = Infinity;
    resolveNamesTo(() => {
      if (Date.now() < resolvesAtMs) return undefined;
      foundAtMs = Date.now();
      return '127.0.0.1';
    });
    const client = bench.client(`localhost:${port}`);
    const isConnected = connected(client);

    // grpc-js looks a missing name up again only when a call is made, so keep calling, as peers and workers do.
    while (foundAtMs === Infinity && Date.now() <= resolvesAtMs + 3_000) {
      callUnary(client, 'submitJob', {}).catch(() => undefined);
      const nextCallAtMs = Date.now() + 500;
      await advanceUntil(() => foundAtMs < Infinity || Date.now() >= nextCallAtMs);
    }

    expect(foundAtMs).toBeLessThan(resolvesAtMs + 3_000);
    await isConnected;
    expect(await callUnary(client, 'submitJob', {})).toMatchObject({ jobId: 'j1' });
  });
});
