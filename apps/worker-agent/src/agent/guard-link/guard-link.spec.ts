import { once } from 'node:events';
import { createServer } from 'node:net';
import { VirtualClock } from '@synod/testkit';
import { MAX_DEFERRAL_MS } from '../base/deferred-keys.js';
import { jsonLogger } from '../../shared/platform/platform.js';
import { cleanUp, eventually, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { createDataDirectory, dataDirectory, guardSocketPath } from '../../shared/storage/data-directory.js';
import { GuardLink } from './guard-link.js';
import {
  encodeLine,
  GUARD_FEATURES,
  GUARD_PROTOCOL_VERSION,
  LineReader,
  type AgentMessage,
} from '../../shared/protocol/guard-protocol.js';

afterAll(cleanUp);

/** Connects a link to a fake guard, which records the messages that follow the hello. */
async function connectedLink(features: readonly string[] = GUARD_FEATURES) {
  const directory = dataDirectory(temporaryFolder());
  createDataDirectory(directory);
  const received: AgentMessage[] = [];
  const server = createServer((socket) => {
    const lines = new LineReader();
    socket.on('data', (chunk) => {
      for (const line of lines.push(chunk)) {
        const message = JSON.parse(line) as AgentMessage;
        if (message.type !== 'hello') received.push(message);
        else
          socket.write(
            encodeLine({ type: 'welcome', version: GUARD_PROTOCOL_VERSION, pid: 1, attempts: [], features }),
          );
      }
    });
  });
  await once(server.listen(guardSocketPath(directory)), 'listening');
  const clock = new VirtualClock();
  const link = new GuardLink(
    {
      directory,
      guardEntry: 'unused',
      guard: { streamBytes: 1, orphanGraceMs: 1 },
      workerId: 'w1',
      incarnation: 1,
      target: { addresses: [], security: {}, worker: { labels: {}, capacity: 1, version: '', host: '' } },
    },
    { timers: clock, log: jsonLogger(() => undefined) },
    { welcomed: () => undefined, started: () => undefined, ended: () => undefined },
  );
  await link.start();
  server.close();
  return { link, clock, received };
}

test.each([
  ['this version is given jobs', GUARD_FEATURES, false],
  ['version 0.8 is given jobs', GUARD_FEATURES.filter((feature) => feature !== 'keepEnv'), false],
  ['version 0.2 is connected, but too old for jobs', ['http', 'limits', 'secrets', 'results'], true],
])('a guard of %s', async (_, features, isTooOld) => {
  const { link } = await connectedLink(features);
  expect([link.connected, link.isTooOld]).toEqual([true, isTooOld]);
  await link.stop('leave');
});

describe('the attempts that a guard may forget', () => {
  test('are sent together, ahead of the next message', async () => {
    const { link, received } = await connectedLink();
    for (const key of ['a.1', 'b.1', 'a.1']) link.send({ type: 'forget', keys: [key] });
    link.send({ type: 'heard', heardAtMs: 1 });
    await link.stop('leave');
    expect(received).toEqual([
      { type: 'forget', keys: ['a.1', 'b.1'] },
      { type: 'heard', heardAtMs: 1 },
    ]);
  });

  test('are sent shortly if no message follows', async () => {
    const { link, clock, received } = await connectedLink();
    link.send({ type: 'forget', keys: ['a.1'] });
    clock.advance(MAX_DEFERRAL_MS);
    expect(await eventually('a message arrives', () => received[0])).toEqual({ type: 'forget', keys: ['a.1'] });
    await link.stop('leave');
  });

  test('are sent before the agent leaves', async () => {
    const { link, received } = await connectedLink();
    link.send({ type: 'forget', keys: ['a.1'] });
    await link.stop('leave');
    expect(received).toEqual([{ type: 'forget', keys: ['a.1'] }]);
  });
});
