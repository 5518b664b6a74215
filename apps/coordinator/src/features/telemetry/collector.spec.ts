import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { VirtualClock } from '@synod/testkit';
import { Collector } from './collector.js';

it('a connection on which the collector goes silent is closed, and the next request gets a new one', async () => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const clock = new VirtualClock();
  const url = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
  const collector = new Collector(url, { clusterId: 'test', clock, timers: clock });
  const nextRequest = () => once(server, 'request') as Promise<[IncomingMessage, ServerResponse]>;
  try {
    const unanswered = collector.send([]);
    const [{ socket: silentSocket }] = await nextRequest();
    const closed = new Promise((resolve) => silentSocket.once('close', resolve));
    clock.advance(10_000);
    expect(await unanswered).toMatchObject({ kind: 'retryable', error: { message: 'no response in time' } });
    await closed;

    const answered = collector.send([]);
    const [, response] = await nextRequest();
    response.end('{}');
    expect(await answered).toEqual({ kind: 'accepted' });
  } finally {
    server.closeAllConnections();
    server.close();
  }
});
