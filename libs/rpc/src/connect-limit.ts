/**
 * Time limits for connecting to a server. grpc-js has none, and its keepalive starts only once a connection is
 * established. So a connection attempt hangs for ever if the server accepts the TCP connection and then stays silent,
 * for example because its process is frozen or its host lost power. All calls to that address then wait for the hanging
 * attempt, even after the server is back.
 *
 * {@link HandshakeLimitedCredentials} ends a hanging attempt, so that grpc-js starts a new one. It can act only after
 * the TCP handshake, which `tcp-connect-limit.ts` limits. {@link limitWaitForConnection} also fails any stream that
 * waits too long for a connection, so that the caller can try another server.
 */
import type { Socket } from 'node:net';
import { ChannelCredentials, InterceptingCall, status } from '@grpc/grpc-js';
import type { Interceptor } from '@grpc/grpc-js';
import { CONNECT_LIMIT_MS } from './limits.js';

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type ConnectorArguments = Parameters<ChannelCredentials['_createSecureConnector']>;

/**
 * Wraps channel credentials, with or without TLS, to close a new connection if the server has sent no HTTP/2 data
 * within `CONNECT_LIMIT_MS`. The limit is implemented in the credentials, because grpc-js exposes a connecting socket
 * nowhere else.
 */
export class HandshakeLimitedCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;

  constructor(inner: ChannelCredentials) {
    super();
    this.#inner = inner;
  }

  _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  /** Channels share a connection only if their credentials are equal. */
  _equals(other: ChannelCredentials): boolean {
    return other instanceof HandshakeLimitedCredentials && this.#inner._equals(other.#inner);
  }

  _createSecureConnector(...connectorArguments: ConnectorArguments): Connector {
    const connector = this.#inner._createSecureConnector(...connectorArguments);
    return {
      connect: (socket) => connectWithinLimit(connector, socket),
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => connector.getCallCredentials(),
      destroy: () => connector.destroy(),
    };
  }
}

function connectWithinLimit(connector: Connector, tcpSocket: Socket): ReturnType<Connector['connect']> {
  return new Promise((resolve, reject) => {
    let http2Socket: Socket | undefined;
    const timer = setTimeout(() => {
      // The connection is established if the server has sent any HTTP/2 data. This check also works with TLS, because
      // `bytesRead` doesn't count the TLS handshake.
      if (http2Socket !== undefined && http2Socket.bytesRead > 0) return;
      const error = new Error(`the server did not complete the handshake within ${CONNECT_LIMIT_MS} ms`);
      if (http2Socket === undefined) {
        // grpc-js destroys the socket when the connector rejects.
        reject(error);
      } else {
        http2Socket.destroy(error);
      }
    }, CONNECT_LIMIT_MS);
    timer.unref();
    tcpSocket.once('close', () => clearTimeout(timer));

    connector.connect(tcpSocket).then((result) => {
      http2Socket = result.socket;
      resolve(result);
    }, reject);
  });
}

/**
 * Fails a stream with UNAVAILABLE when it has no connection after `CONNECT_LIMIT_MS`. Unary calls pass unchanged, because
 * `callUnary` has a limit of its own. `channelTarget` returns the target of the channel that makes the calls.
 */
export function limitWaitForConnection(channelTarget: () => string): Interceptor {
  return (options, nextCall) => {
    const call = nextCall(options);
    const { requestStream, responseStream } = options.method_definition;
    if (!requestStream && !responseStream) return new InterceptingCall(call);

    return new InterceptingCall(call, {
      start: (metadata, _listener, next) => {
        const timer = setTimeout(() => {
          // Leave the call alone if it has a connection. Without a connection, `getPeer` returns the channel's target
          // (dns:host:port) instead of a server's address.
          if (call.getPeer() !== channelTarget()) return;
          call.cancelWithStatus(status.UNAVAILABLE, `No connection established within ${CONNECT_LIMIT_MS} ms`);
        }, CONNECT_LIMIT_MS);
        timer.unref();
        next(metadata, {
          onReceiveStatus: (callStatus, passOn) => {
            clearTimeout(timer);
            passOn(callStatus);
          },
        });
      },
    });
  };
}
