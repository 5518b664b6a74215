import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export interface LostAnswerRelay {
  readonly address: string;
  /** Breaks the open connections. Later connections get all their answers. */
  readonly breakConnections: () => void;
  readonly close: () => void;
}

/** Opens a TCP relay to `target` that discards all answers from the moment when a request contains `marker`. */
export async function loseAnswerTo(marker: string, target: string): Promise<LostAnswerRelay> {
  const { hostname, port } = new URL(`http://${target}`);
  const sockets = new Set<Socket>();
  let hasBroken = false;
  const server = createServer((client) => {
    const upstream = connect(Number(port), hostname);
    for (const socket of [client, upstream]) sockets.add(socket.on('error', () => client.destroy()));
    client.on('data', (data) => {
      if (!hasBroken && data.includes(marker)) upstream.unpipe(client);
    });
    client.pipe(upstream).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  function breakConnections(): void {
    hasBroken = true;
    for (const socket of sockets) socket.destroy();
  }

  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    breakConnections,
    close() {
      breakConnections();
      server.close();
    },
  };
}
