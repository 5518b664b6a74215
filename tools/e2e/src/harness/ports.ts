import { createServer } from 'node:net';
import type { Server } from 'node:net';

/**
 * The lowest port that tests use. All test ports lie below the range from which the OS picks ports for outgoing
 * connections, so that no such connection can take one.
 */
const LOWEST = 12_000;
const PORTS_OF_WORKER = 2_500;
const RANGES = 8;

/**
 * Returns ports that are currently free. Each jest worker has its own range, so that a parallel spec file can't pick
 * the same port before anything listens on it.
 */
export async function freePorts(count: number): Promise<number[]> {
  const range = (Number(process.env['JEST_WORKER_ID'] ?? '1') - 1) % RANGES;
  const lowest = LOWEST + range * PORTS_OF_WORKER;
  let offset = Math.floor(Math.random() * PORTS_OF_WORKER);
  const held: Server[] = [];
  const ports: number[] = [];
  for (let tries = 0; ports.length < count && tries < PORTS_OF_WORKER; tries++) {
    const port = lowest + offset;
    offset = (offset + 1) % PORTS_OF_WORKER;
    const server = await listen(port);
    if (server === undefined) continue;
    held.push(server);
    ports.push(port);
  }
  await Promise.all(held.map((server) => new Promise((resolve) => server.close(resolve))));
  if (ports.length < count) throw new Error(`there are no ${String(count)} free ports from ${String(lowest)} on`);
  return ports;
}

/** Returns a `--base-port` for `synod dev` with which the gRPC and HTTP ports of three coordinators are free too. */
export async function freeBasePort(): Promise<number> {
  for (;;) {
    const [base = 0] = await freePorts(1);
    const servers = await Promise.all([1, 2, 3, 101, 102, 103].map((offset) => listen(base + offset)));
    const held = servers.filter((server) => server !== undefined);
    await Promise.all(held.map((server) => new Promise((resolve) => server.close(resolve))));
    if (held.length === servers.length) return base;
  }
}

/** Listens on a port. Resolves with undefined if the port is in use. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
