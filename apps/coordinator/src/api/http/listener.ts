import type { FastifyInstance } from 'fastify';
import { formatAddress } from '@synod/base';
import type { Timers } from '@synod/base';
import { bindHostFor, parseAddress, RpcSetupError } from '@synod/rpc';
import type { HttpCall } from './http-call.js';

export interface HttpServer {
  /** The Fastify instance. It is exposed so that tests can inject requests without opening a connection. */
  readonly app: FastifyInstance;
  readonly scheme: 'http' | 'https';
  /**
   * Starts listening, and resolves with the bound address. Rejects with RpcSetupError `addressInUse` or
   * `addressUnavailable`.
   */
  listen(): Promise<string>;
  /** Ends streams, stops accepting requests, and gives requests in progress `graceMs` to finish. Safe to call twice. */
  stop(graceMs: number): Promise<void>;
}

interface Endpoint {
  readonly scheme: HttpServer['scheme'];
  readonly address: string;
  /** The option that sets the address, for error messages. */
  readonly flag: '--http-listen' | '--webhook-listen';
}

export class FastifyHttpServer implements HttpServer {
  private stopping: Promise<void> | undefined;

  constructor(
    readonly app: FastifyInstance,
    private readonly endpoint: Endpoint,
    /** The requests in progress. */
    private readonly calls: ReadonlySet<Pick<HttpCall, 'end'>>,
    private readonly timers: Timers,
  ) {}

  get scheme(): HttpServer['scheme'] {
    return this.endpoint.scheme;
  }

  async listen(): Promise<string> {
    const { host, port } = parseAddress(this.endpoint.address);
    try {
      await this.app.listen({ host: await bindHostFor(host), port });
    } catch (cause) {
      throw listenError(this.endpoint, cause as NodeJS.ErrnoException);
    }
    const bound = this.app.server.address();
    const boundPort = bound !== null && typeof bound === 'object' ? bound.port : port;
    return formatAddress({ host, port: boundPort });
  }

  stop(graceMs: number): Promise<void> {
    this.stopping ??= this.stopOnce(graceMs);
    return this.stopping;
  }

  private async stopOnce(graceMs: number): Promise<void> {
    for (const call of this.calls) call.end();
    const cancel = this.timers.after(graceMs, () => {
      this.app.server.closeAllConnections();
    });
    try {
      await this.app.close();
    } finally {
      cancel();
    }
  }
}

function listenError({ address, flag }: Endpoint, cause: NodeJS.ErrnoException): RpcSetupError {
  if (cause.code === 'EADDRINUSE') {
    const off = flag === '--http-listen' ? ' (off: no HTTP)' : '';
    const message = `The HTTP address ${address} is in use by another process: stop that one, or choose another with ${flag}${off}.`;
    return new RpcSetupError({ code: 'addressInUse', address }, message, { cause });
  }
  const message = `HTTP can't be served at ${address} (${cause.code ?? cause.message}): choose another address with ${flag}.`;
  return new RpcSetupError({ code: 'addressUnavailable', address }, message, { cause });
}
