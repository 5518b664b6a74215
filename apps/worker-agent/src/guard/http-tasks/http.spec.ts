import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { AttemptEnding, RequestOrder, StartOrder } from '../../shared/protocol/guard-protocol.js';
import { hostClock } from '../../shared/platform/platform.js';
import {
  bundleEntry,
  cleanUp,
  eventually,
  exitOf,
  temporaryFolder,
} from '../../shared/platform/process.spec-support.js';
import { shellOrder, startGuard, startImpatientGuard, TestAgent, type RunningGuard } from '../guard.spec-support.js';

let file: string;
let guard: RunningGuard;
let agent: TestAgent;
let server: Server;
let origin: string;
const seen: { request: IncomingMessage; body: string; closed: boolean }[] = [];

type Answer = (response: ServerResponse, request: IncomingMessage) => void;
const answers = new Map<string, Answer>();

beforeAll(async () => {
  file = bundleEntry('guard/main.ts', temporaryFolder(), 'guard.cjs');
  guard = await startGuard(file, temporaryFolder());
  agent = await TestAgent.connect(guard.data);
  await agent.welcome();
  server = createServer((request, response) => {
    const pieces: Buffer[] = [];
    request.on('data', (piece: Buffer) => pieces.push(piece));
    request.on('end', () => {
      const entry = { request, body: Buffer.concat(pieces).toString(), closed: false };
      seen.push(entry);
      response.on('close', () => (entry.closed = true));
      answers.get(request.url ?? '')?.(response, request);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterAll(() => {
  server.closeAllConnections();
  server.close();
  cleanUp();
});

let count = 0;

/** Builds the instruction to run an HTTP job against a new path. The test server answers that path with `answer`. */
function requestOrder(answer: Answer, changes: Partial<RequestOrder> = {}, rest: Partial<StartOrder> = {}): StartOrder {
  count += 1;
  const path = `/${count}`;
  answers.set(path, answer);
  const rules = { privateRedirects: false, forbidPrivate: false };
  const request: RequestOrder = {
    method: 'GET',
    url: origin + path,
    headers: {},
    body: '',
    expectedStatuses: [{ from: 200, to: 299 }],
    requestTimeoutMs: HANG_LIMIT_MS,
    maxRedirects: 0,
    rules,
    ...changes,
  };
  return { ...shellOrder(`request-${count}`, ''), command: '', args: [], request, ...rest };
}

async function run(order: StartOrder): Promise<AttemptEnding> {
  agent.start(order);
  return agent.ended(order.key);
}

function resultOf({ result = '' }: AttemptEnding): Record<string, unknown> {
  return JSON.parse(Buffer.from(result, 'base64').toString()) as Record<string, unknown>;
}

/** Returns the HTTP request that the test server received from this job, if any. */
function received(order: StartOrder): (typeof seen)[number] | undefined {
  return seen.find((it) => origin + it.request.url === order.request?.url);
}

const ok: Answer = (response) => response.end('fine');

describe('an http attempt under the guard', () => {
  test('sends method, headers, body and the attempt’s identity; the response is its result', async () => {
    const order = requestOrder(
      (response) =>
        response.writeHead(201, { 'content-type': 'text/plain', etag: 'x', 'set-cookie': 'no' }).end('made'),
      { method: 'PUT', headers: { 'X-Colour': 'blue' }, body: Buffer.from('grüß').toString('base64') },
    );
    const ending = await run(order);
    expect(ending).toMatchObject({ outcome: 'succeeded', exitCode: null, message: '' });
    const sent = seen.at(-1);
    expect([sent?.request.method, sent?.body, sent?.request.headers['x-colour']]).toEqual(['PUT', 'grüß', 'blue']);
    expect(sent?.request.headers).toMatchObject({
      'synod-job-id': order.jobId,
      'synod-attempt': '1',
      'synod-fencing-token': order.fencingToken,
    });
    expect(resultOf(ending)).toMatchObject({
      status: 201,
      url: order.request?.url,
      body: 'made',
      truncated: false,
    });
    expect(Object.keys(resultOf(ending).headers as object)).not.toContain('set-cookie');
  });

  test('fails on an unexpected status, and still keeps the response', async () => {
    const ending = await run(requestOrder((response) => response.writeHead(503).end('later')));
    expect(ending).toMatchObject({ outcome: 'failed', message: 'HTTP status 503; expected: 200 to 299' });
    expect(resultOf(ending)).toMatchObject({ status: 503, body: 'later' });
    const expectedStatuses = [{ from: 404, to: 404 }];
    const found = await run(requestOrder((response) => response.writeHead(404).end(), { expectedStatuses }));
    expect(found.outcome).toBe('succeeded');
  });

  test('keeps as much of a long response as a result can hold, and reads no further', async () => {
    const endless: Answer = (response) => {
      const more = (): void => {
        while (!response.destroyed && response.write('x'.repeat(64 * 1024)));
        response.once('drain', more);
      };
      more();
    };
    const ending = await run(requestOrder(endless));
    expect(ending.outcome).toBe('succeeded');
    expect(Buffer.from(ending.result ?? '', 'base64').length).toBeLessThanOrEqual(64 * 1024);
    expect(resultOf(ending).truncated).toBe(true);
    const binary = Buffer.alloc(100, 0xff);
    const other = await run(requestOrder((response) => response.end(binary)));
    expect(resultOf(other)).toMatchObject({ bodyBase64: binary.toString('base64'), truncated: false });
  });

  test('fails when the connection is refused, and times out when the response is late', async () => {
    // To get a port that refuses connections, use a client socket's local port: it is in use, but nothing listens on
    // it.
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
    await new Promise((resolve) => client.once('connect', resolve));
    const refused = await run(requestOrder(ok, { url: `http://127.0.0.1:${client.localPort}/` }));
    client.destroy();
    expect(refused.outcome).toBe('failed');
    expect(refused.message).toContain('ECONNREFUSED');
    const late = await run(requestOrder(() => undefined, { requestTimeoutMs: 50 }));
    expect(late).toMatchObject({ outcome: 'timedOut', message: 'no complete answer in 50 ms' });
    const half = await run(requestOrder((response) => response.write('half'), { requestTimeoutMs: 100 }));
    expect(half.outcome).toBe('timedOut');
    const over = await run(requestOrder(() => undefined, {}, { timeoutMs: 50 }));
    expect(over).toMatchObject({ outcome: 'timedOut', message: 'it ran longer than 50 ms' });
  });

  test('a cancellation, a lapsed lease and an eviction close the connection at once', async () => {
    const cancelled = requestOrder(() => undefined);
    agent.start(cancelled);
    const entry = await eventually('the request arrives', () => received(cancelled));
    agent.send({ type: 'stop', key: cancelled.key, stop: { outcome: 'cancelled', message: 'c', immediate: false } });
    expect(await agent.ended(cancelled.key)).toMatchObject({ outcome: 'cancelled', message: 'c' });
    await eventually('the connection is closed', () => entry.closed);
    const lapsing = await run(requestOrder(() => undefined, {}, { leaseMs: 100 }));
    expect(lapsing).toMatchObject({ outcome: 'lost', message: 'its worker lease lapsed' });
  });

  test('an order whose lease had lapsed when it came is never sent', async () => {
    const order = requestOrder(ok, {}, { leaseMs: 100 });
    agent.start(order, hostClock.monotonicMs() - 1_000_000);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'lost', startedAtMs: null });
    expect(received(order)).toBeUndefined();
  });

  test('is stopped when its agent dies, like any other attempt', async () => {
    const { guard: own, agent: connected } = await startImpatientGuard(file);
    const order = requestOrder(() => undefined);
    connected.start(order);
    await connected.started(order.key);
    const entry = await eventually('the request arrives', () => received(order));
    connected.socket.destroy();
    await exitOf(own.process);
    await eventually('the connection is closed', () => entry.closed);
  });
});
