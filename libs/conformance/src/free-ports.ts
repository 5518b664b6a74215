import { once } from 'node:events';
import { createServer } from 'node:net';

const PORTS_OF_WORKER = 200;
/** Each jest worker has its own ports. They lie below those that the OS gives to outgoing connections. */
const LOWEST = 10_400 + (Number(process.env['JEST_WORKER_ID'] ?? '0') % 8) * PORTS_OF_WORKER;
let offset = Math.floor(Math.random() * PORTS_OF_WORKER);

/** Finds TCP ports on 127.0.0.1 that are currently free. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let tries = 0; ports.length < count; tries++) {
    if (tries === PORTS_OF_WORKER) throw new Error(`there are too few free ports from ${String(LOWEST)} on`);
    offset = (offset + 1) % PORTS_OF_WORKER;
    const port = LOWEST + offset;
    const server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening').catch(() => undefined);
    if (server.listening) ports.push(port);
    await once(server.close(), 'close');
  }
  return ports;
}
