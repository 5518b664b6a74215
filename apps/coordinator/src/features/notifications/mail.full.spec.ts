import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { aMessage } from '../../testing/messages.spec-support.js';
import { sender } from './send.js';

it.concurrent.each([
  ['before its greeting', ''],
  ['after its greeting', '220 relay.test\r\n'],
])('a mail server that goes silent %s is reported, and the mail is to be sent again', async (_when, greeting) => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `smtp://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
  const send = sender({ smtp: { url, from: 'synod@example.org', hello: 'c1.test' } }, () => 0);
  const outcome = send(aMessage(), 'mailto:ops@example.org', undefined);
  const [socket] = (await once(server, 'connection')) as [Socket];
  socket.write(greeting);
  try {
    expect(await outcome).toEqual({
      error: expect.stringContaining('no answer in time') as string,
      isRefused: false,
    });
  } finally {
    socket.destroy();
    server.close();
  }
});
