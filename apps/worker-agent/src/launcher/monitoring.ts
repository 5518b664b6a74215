import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { ExposedMetrics } from '@synod/observability';
import { bindHostFor, parseAddress } from '@synod/rpc';

/** Serves `/healthz`, `/readyz` and `/metrics` over plain HTTP. Rejects if the address can't be bound. */
export async function serveMonitoring(
  address: string,
  metrics: ExposedMetrics,
  isReady: () => boolean,
): Promise<Server> {
  async function answer(path: string | undefined): Promise<[status: number, text: string]> {
    if (path === '/metrics') return [200, await metrics.exposition()];
    if (path === '/readyz' && !isReady()) return [503, "no session with a coordinator: see the launcher's log\n"];
    if (path === '/readyz' || path === '/healthz') return [200, 'ok\n'];
    return [404, 'a launcher serves /healthz, /readyz and /metrics\n'];
  }
  const server = createServer(({ url = '' }, response) => {
    answer(url.split('?')[0]).then(
      ([status, text]) => response.writeHead(status, { 'content-type': metrics.contentType }).end(text),
      () => response.writeHead(500).end(),
    );
  });
  const { host, port } = parseAddress(address);
  await once(server.listen(port, await bindHostFor(host)), 'listening');
  return server;
}
