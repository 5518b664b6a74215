import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { HostAndPort } from '@synod/base';
import { AbstractConnector } from 'ioredis';
import type { RedisOptions } from 'ioredis';
import type { TlsForHost } from './redis-tls.js';

export const CONNECT_TIMEOUT_MS = 2_000;

interface ConnectorOptions {
  readonly Connector: NonNullable<RedisOptions['Connector']>;
  readonly connectTimeout: number;
  readonly tls?: object;
}

export interface ConnectorSettings {
  readonly tls: TlsForHost | undefined;
  /** Receives each failure of a socket. ioredis hides some of them, such as those of a Cluster's first connections. */
  readonly onError: (error: Error) => void;
  /** Receives each socket, before it has connected. */
  readonly onSocket?: (socket: Socket) => void;
  /** Looks up the master before each connection. Without it, a client connects to its own `host` and `port`. */
  readonly findMaster?: (() => Promise<HostAndPort>) | undefined;
}

/**
 * Returns the ioredis options that make a client open its sockets through our connector. The library's own connectors
 * use the same TLS options for every host, so they can't send each host its own name.
 */
export function connectorOptions({ tls, onError, onSocket, findMaster }: ConnectorSettings): ConnectorOptions {
  class Connector extends AbstractConnector {
    private readonly node: HostAndPort;

    constructor(options: unknown) {
      super(CONNECT_TIMEOUT_MS);
      this.node = options as HostAndPort;
    }

    async connect(): Promise<Socket> {
      this.connecting = true;
      const { host, port } = (await findMaster?.()) ?? this.node;
      if (this.wasDisconnected()) throw new Error('Connection is closed.');
      const socket = tls === undefined ? connect({ host, port }) : connectTls({ host, port, ...tls(host) });
      socket.on('error', onError);
      // ioredis destroys the socket after this listener has run, and reports only "connect ETIMEDOUT".
      socket.once('timeout', () => onError(timeoutError(socket.connecting)));
      onSocket?.(socket);
      this.stream = socket;
      return socket;
    }

    override disconnect(): void {
      // The base class would start a timer for a socket that has already closed, and that delays the process's exit.
      if ((this.stream as Socket | undefined)?.destroyed === true) this.connecting = false;
      else super.disconnect();
    }

    private wasDisconnected(): boolean {
      return !this.connecting;
    }
  }
  // With `tls` set, ioredis waits for the TLS handshake before it sends anything.
  return {
    Connector,
    connectTimeout: CONNECT_TIMEOUT_MS,
    ...(tls === undefined ? {} : { tls: {} }),
  };
}

function timeoutError(isConnecting: boolean): Error {
  const limit = `within ${String(CONNECT_TIMEOUT_MS)} ms`;
  return isConnecting
    ? new Error(`no connection ${limit}`)
    : Object.assign(new Error(`no TLS handshake ${limit}`), { code: 'ERR_TLS_HANDSHAKE_TIMEOUT' });
}
