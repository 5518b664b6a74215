import { createServer } from 'node:net';

/**
 * The lowest port that tests use. All test ports lie below the range from which the OS picks ports for outgoing
 * connections, so that no such connection can take one.
 */
const LOWEST = 12_000;
const PORTS_OF_WORKER = 2_500;
const RANGES = 8;
/** The offsets from `--base-port` at which `synod dev` may listen: the gRPC and HTTP ports of three coordinators. */
const DEV_OFFSETS = [0, 1, 2, 3, 101, 102, 103];

/** Each jest worker has its own range, so that a parallel spec file can't pick a port before anything listens on it. */
const firstOfRange = LOWEST + ((Number(process.env['JEST_WORKER_ID'] ?? '1') - 1) % RANGES) * PORTS_OF_WORKER;
/**
 * The position of the next port in the range. A port looks free while its process is starting or has been killed, so
 * each one is handed out only once in a pass through the range.
 */
let position = Math.floor(Math.random() * PORTS_OF_WORKER);

/** Returns ports that are free, and that no recent call has returned. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) ports.push(await findBase([0]));
  return ports;
}

/** Returns a `--base-port` for `synod dev` with which the ports of three coordinators are free too. */
export function freeBasePort(): Promise<number> {
  return findBase(DEV_OFFSETS);
}

async function findBase(offsets: readonly number[]): Promise<number> {
  const length = Math.max(...offsets) + 1;
  for (let tried = 0; tried < PORTS_OF_WORKER; tried += length) {
    const base = takeBlock(length);
    const areFree = await Promise.all(offsets.map((offset) => isFree(base + offset)));
    if (areFree.every(Boolean)) return base;
  }
  throw new Error(`there are no free ports from ${String(firstOfRange)} on`);
}

/** Takes the next `length` consecutive ports of the range, and returns the first. */
function takeBlock(length: number): number {
  const start = position + length > PORTS_OF_WORKER ? 0 : position;
  position = start + length;
  return firstOfRange + start;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
