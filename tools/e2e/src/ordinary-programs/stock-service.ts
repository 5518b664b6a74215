import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

const NO_SUCH_KEY = '<Error><Code>NoSuchKey</Code><Message>The specified key does not exist.</Message></Error>';

/**
 * A web server on loopback that answers `/stock/NUMBER` with that number, and any other path with 404. For a client of
 * S3, it is the bucket `stock`.
 */
export class StockService {
  private readonly server = createServer((request, response) => {
    const quantity = /^\/stock\/(-?\d+)$/.exec(request.url ?? '')?.[1];
    const body = quantity ?? NO_SUCH_KEY;
    response.writeHead(quantity === undefined ? 404 : 200, { 'content-length': body.length }).end(body);
  });

  static async start(): Promise<StockService> {
    const service = new StockService();
    // Closing an idle connection could race with a client's next request.
    service.server.keepAliveTimeout = 0;
    await once(service.server.listen(0, '127.0.0.1'), 'listening');
    return service;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }
}
