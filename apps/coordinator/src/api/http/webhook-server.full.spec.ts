import { once } from 'node:events';
import { Agent, request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { VirtualClock } from '@synod/testkit';
import { quiet } from '../../testing/basics.spec-support.js';
import type { HttpServer } from './listener.js';
import { createWebhookServer, MAX_CONNECTIONS } from './webhook-server.js';

let server: HttpServer;
let url: string;
const agents: Agent[] = [];

beforeEach(async () => {
  server = createWebhookServer({
    address: '127.0.0.1:0',
    security: { insecure: true },
    // This clock never advances, so the grace period of a shutdown never ends.
    timers: new VirtualClock(),
    logger: quiet,
    describe: () => undefined,
    starting: () => false,
    webhooks: {
      ready: () => Promise.resolve(),
      receive: () => Promise.resolve({ ping: true }),
      identify: () => Promise.resolve(),
      count: () => undefined,
      noteRefusal: () => undefined,
    },
  });
  url = `http://${await server.listen()}/v1/hooks/any`;
});

afterEach(async () => {
  for (const agent of agents.splice(0)) agent.destroy();
  await server.stop(0);
});

/** Sends a request on a new connection, which then stays open. */
async function deliverAndIdle(): Promise<IncomingMessage> {
  const agent = new Agent({ keepAlive: true });
  agents.push(agent);
  const [response] = (await once(request(url, { method: 'POST', agent }).end(), 'response')) as [IncomingMessage];
  await text(response);
  return response;
}

it("an idle connection is kept for longer than a load balancer's 60 s, and does not delay shutdown", async () => {
  expect((await deliverAndIdle()).headers['keep-alive']).toBe('timeout=75');
  await server.stop(1);
  expect(server.app.server.listening).toBe(false);
});

it('idle connections make room for new senders', async () => {
  for (let count = 0; count <= MAX_CONNECTIONS; count += 1) expect((await deliverAndIdle()).statusCode).toBe(200);
});
