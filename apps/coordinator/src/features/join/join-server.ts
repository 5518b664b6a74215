import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { Server } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { JOIN_PATHS } from '@synod/base';
import type { CertificateDelivery, CertificateOrder, Clock, Logger } from '@synod/base';
import { bindHostFor, parseAddress, RpcError, RpcSetupError, unmappedHost } from '@synod/rpc';
import { readOrder } from './orders.js';

export interface JoinServerModules {
  readonly sign: (order: CertificateOrder, from: string) => Promise<CertificateDelivery>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly logger: Logger;
}

/**
 * The most open connections to the join port. Further ones are closed at once. The limit is low because callers on this
 * port are not authenticated.
 */
const MAX_CONNECTIONS = 128;
const MAX_ORDER_BYTES = 16_384;
const CONNECTION_LIFETIME_MS = 30_000;
const REFUSAL_LOG_INTERVAL_MS = 1_000;

/**
 * The only port of a TLS cluster that requires no client certificate. It serves {@link JOIN_PATHS}, one request per
 * connection.
 */
export class JoinServer {
  private readonly server: Server = createServer((request, response) => void this.serve(request, response));
  private readonly sockets = new Set<Socket>();
  private authority = '';
  private refusals = 0;
  private refusalLoggedAtMs = -Infinity;

  constructor(private readonly modules: JoinServerModules) {
    this.server.maxConnections = MAX_CONNECTIONS;
    this.server.on('connection', (socket: Socket) => {
      const timer = setTimeout(() => socket.destroy(), CONNECTION_LIFETIME_MS);
      this.sockets.add(socket);
      socket.once('close', () => {
        clearTimeout(timer);
        this.sockets.delete(socket);
      });
    });
  }

  /** Sets the server certificate for new connections, and the certificate of the CA that signed it. */
  present({ cert, key }: { readonly cert: string; readonly key: string }, authority: string): void {
    this.server.setSecureContext({ cert, key });
    this.authority = authority;
  }

  /** Returns the bound port. Rejects with RpcSetupError. */
  async listen(address: string): Promise<number> {
    try {
      const { host, port } = parseAddress(address);
      await once(this.server.listen({ host: await bindHostFor(host), port }), 'listening');
    } catch (cause) {
      const message = `Can't listen at ${address} (${(cause as Error).message}): give another --join-listen.`;
      throw new RpcSetupError({ code: 'addressUnavailable', address }, message, { cause });
    }
    this.server.on('error', (error) => this.modules.logger.warn({ error }, 'a connection could not be accepted'));
    return (this.server.address() as AddressInfo).port;
  }

  async stop(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const from = unmappedHost(request.socket.remoteAddress ?? '');
    const [status, body] = await this.answer(request, from).catch((error: unknown) => this.refuse(error, from));
    response.writeHead(status, { 'content-type': 'application/json', connection: 'close' }).end(JSON.stringify(body));
  }

  private async answer(request: IncomingMessage, from: string): Promise<[number, object]> {
    const { method, url, headers } = request;
    if (method === 'GET' && url === JOIN_PATHS.authority) return [200, { cert: this.authority }];
    if (method !== 'POST' || url !== JOIN_PATHS.certificate)
      return [404, { reason: 'NOT_FOUND', detail: 'This port is for `synod tls join` alone.' }];
    if (Number(headers['content-length'] ?? Infinity) > MAX_ORDER_BYTES)
      return [
        413,
        { reason: 'BAD_ORDER', detail: `The request needs a Content-Length of at most ${MAX_ORDER_BYTES} bytes.` },
      ];
    const body = await text(request).catch(() => '');
    return [200, await this.modules.sign(readOrder(body), from)];
  }

  private refuse(error: unknown, from: string): [number, object] {
    const { clock, logger } = this.modules;
    if (!(error instanceof RpcError)) {
      logger.error({ error, from }, 'a certificate could not be signed');
      return [500, { reason: 'INTERNAL', detail: 'The coordinator could not sign it: its log says why.' }];
    }
    const { reason, message: detail, status } = error;
    this.refusals += 1;
    if (clock.monotonicMs() - this.refusalLoggedAtMs >= REFUSAL_LOG_INTERVAL_MS) {
      this.refusalLoggedAtMs = clock.monotonicMs();
      logger.warn({ reason, from, refusalsSinceStart: this.refusals }, 'a certificate was refused');
    }
    return [status === 'PERMISSION_DENIED' ? 403 : 400, { reason, detail }];
  }
}
