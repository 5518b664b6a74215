import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { SynodClient } from '../client.js';
import { FakeCoordinator } from '../fake-coordinator.spec-support.js';
import type { JobSpec } from '../types.js';

jest.setTimeout(HANG_LIMIT_MS);

const JOB: JobSpec = { exec: { command: 'true' } };
const DEADLINE_MS = 30_000;

const cleanUps: (() => unknown)[] = [];

beforeEach(() => {
  // The sockets are real, but time passes only when a test advances it.
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'clearImmediate', 'queueMicrotask'] });
  // The client shuffles its coordinator addresses with `Math.random`. Returning 0.99 keeps them in the given order.
  jest.spyOn(Math, 'random').mockReturnValue(0.99);
});

afterEach(async () => {
  jest.useRealTimers();
  jest.restoreAllMocks();
  for (const cleanUp of cleanUps.splice(0)) await cleanUp();
});

/** A client whose first coordinator accepts connections and never answers, as a stopped process does. The second one is healthy. */
async function clientWithSilentCoordinator() {
  const silent = createServer();
  const handshakeStarted = new Promise<void>((resolve) => {
    silent.on('connection', (socket: Socket) => {
      cleanUps.push(() => socket.destroy());
      socket.on('error', () => socket.destroy()).once('data', () => resolve());
    });
  });
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const healthy = await new FakeCoordinator('c2', {
    submitStream: ({ requestId }) => ({ requestId, jobIds: ['j1'] }),
  }).start();
  const client = new SynodClient({
    addresses: [`127.0.0.1:${(silent.address() as AddressInfo).port}`, healthy.address],
    deadlineMs: DEADLINE_MS,
  });
  cleanUps.push(
    () => client.close(),
    () => silent.close(),
    () => healthy.kill(),
  );
  return { client, handshakeStarted };
}

describe('a client whose first coordinator accepts the connection and stays silent', () => {
  it('a submitter moves on to the next coordinator before its deadline', async () => {
    const { client, handshakeStarted } = await clientWithSilentCoordinator();
    const jobId = client.submitter().submit(JOB);
    await handshakeStarted;

    jest.advanceTimersByTime(DEADLINE_MS / 2);

    expect(await jobId).toBe('j1');
  });

  it('a submitter that was idle for longer than its deadline moves on too', async () => {
    const { client, handshakeStarted } = await clientWithSilentCoordinator();
    const submitter = client.submitter();
    jest.advanceTimersByTime(2 * DEADLINE_MS);
    const jobId = submitter.submit(JOB);
    await handshakeStarted;

    jest.advanceTimersByTime(DEADLINE_MS / 2);

    expect(await jobId).toBe('j1');
  });
});
