import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { MessageChannel, Worker } from 'node:worker_threads';
import type { Briefing, ThreadEvent } from './messages.js';
import { sharedClockMs } from './shared-clock.js';
import { SharedState } from './shared-state.js';
import { joinSharedThread } from './shared-thread.js';

const cleanUps: (() => unknown)[] = [];

afterEach(() => {
  for (const cleanUp of cleanUps.splice(0)) cleanUp();
  jest.restoreAllMocks();
});

/** Joins the real thread as a worker that has attempts and never pulses, so the thread takes it for blocked. */
function join() {
  const postMessage = jest.spyOn(Worker.prototype, 'postMessage');
  const { port1: port, port2 } = new MessageChannel();
  const shared = SharedState.forCapacity(1);
  shared.holdsAttempts = true;
  const onCrash = jest.fn();
  const data = {
    workerId: 'w1',
    incarnation: 1,
    maxBlockedMs: Infinity,
    clockOffsetMs: sharedClockMs() - performance.now(),
    sharedBuffer: shared.buffer,
    port: port2,
  };
  const leaveThread = joinSharedThread(data, onCrash);
  const leave = () => {
    port.close();
    leaveThread();
  };
  cleanUps.push(leave);
  return { port, leave, onCrash, thread: postMessage.mock.contexts.at(-1) as Worker };
}

/** Briefs the thread on a new server as the worker's cluster, and resolves with the headers of the first call there. */
async function firstCall({ port }: ReturnType<typeof join>, headers: Record<string, string> = {}, answer?: Buffer) {
  const server = createServer().listen(0, '127.0.0.1');
  cleanUps.push(() => server.close());
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const briefing: Briefing = {
    clusterId: address,
    heartbeatIntervalMs: 1_000,
    address,
    hello: new Uint8Array(),
    stoppedHandlers: [],
    leader: undefined,
    settings: { addresses: [address], headers, localSecret: undefined, tls: undefined },
  };
  port.postMessage(briefing);
  return new Promise<IncomingHttpHeaders>((resolve) => {
    server.on('stream', (stream, received) => {
      stream.on('error', () => undefined);
      if (answer !== undefined) stream.write(answer);
      resolve(received);
    });
  });
}

const HEARTBEAT = { ':path': '/synod.v1.AgentService/Heartbeat' };

it('one thread speaks for two workers, each with its own cluster and credentials', async () => {
  const first = join();
  const second = join();
  expect(second.thread).toBe(first.thread);
  const calls = [firstCall(first, { authorization: 'one' }), firstCall(second, { authorization: 'two' })];
  expect(await Promise.all(calls)).toMatchObject([{ authorization: 'one' }, { authorization: 'two' }]);
});

it("the thread dates its heartbeats by the main thread's clock", async () => {
  const worker = join();
  const joinedAtMs = performance.now();
  const acknowledged = new Promise<number>((resolve) => {
    worker.port.on('message', (event: ThreadEvent) => event.type === 'acknowledged' && resolve(event.sentAtMs));
  });
  // The answer has the sequence number 1 and a leader.
  const answer = Buffer.from([0, 0, 0, 0, 6, 0x08, 1, 0x12, 2, 0x08, 1]);
  await firstCall(worker, {}, answer);
  expect(await acknowledged).toBeGreaterThan(joinedAtMs);
});

it('the thread outlives its first worker and ends with its last, and a later worker gets a new thread', async () => {
  const first = join();
  const second = join();
  first.leave();
  first.leave();
  expect(await firstCall(second)).toMatchObject(HEARTBEAT);
  second.leave();
  const third = join();
  await once(second.thread, 'exit');
  expect(await firstCall(third)).toMatchObject(HEARTBEAT);
});

it("an error in one worker's connection is reported to that worker, and the thread goes on for the others", async () => {
  const broken = join();
  const healthy = join();
  const events: ThreadEvent[] = [];
  broken.port.on('message', (event: ThreadEvent) => events.push(event));
  const truncatedMessage = Buffer.from([0, 0, 0, 0, 1, 0x80]);
  await Promise.all([firstCall(broken, {}, truncatedMessage), once(broken.port, 'close')]);
  expect(events.at(-1)).toMatchObject({ type: 'failed' });
  expect(await firstCall(healthy)).toMatchObject(HEARTBEAT);
});

it('a crash of the thread causes a warning and is reported to its workers, and later workers share a new thread', async () => {
  const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const first = join();
  first.thread.ref();
  first.thread.postMessage(null);
  await once(first.thread, 'error');
  expect(emitWarning).toHaveBeenCalledWith(expect.any(String), {
    type: 'SynodWarning',
    code: 'SYNOD_NO_STANDBY_THREAD',
  });
  expect(first.onCrash).toHaveBeenCalledTimes(1);
  const second = join();
  first.leave();
  expect(join().thread).toBe(second.thread);
  expect(await firstCall(second)).toMatchObject(HEARTBEAT);
});
