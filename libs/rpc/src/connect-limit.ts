/**
 * grpc-js has no time-out for connecting, and its keepalive starts only once a connection is established. A server that accepts
 * a TCP connection and then stays silent leaves the attempt open for ever: the kernel accepts for a stopped process, and a host
 * that lost power never closes what it had accepted. All calls to that address wait for this one attempt, even when the address
 * is served again.
 *
 * Two limits prevent that. {@link HandshakeLimitedCredentials} ends the attempt, so that grpc-js starts another one.
 * {@link limitWaitForConnection} ends a waiting stream, so that its caller can try another server. The second limit is needed
 * because grpc-js hands over a socket only after TCP's own handshake, which the kernel tries for about two minutes.
 */
import type { Socket } from 'node:net';
import { ChannelCredentials, InterceptingCall, status } from '@grpc/grpc-js';
import type { Interceptor } from '@grpc/grpc-js';
import { CONNECT_LIMIT_MS } from './limits.js';

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type ConnectorArguments = Parameters<ChannelCredentials['_createSecureConnector']>;

/**
 * Wraps credentials, with or without TLS, and closes each connection whose server has not started to speak HTTP/2 within
 * `CONNECT_LIMIT_MS`. Credentials are the only place where grpc-js exposes the socket of an attempt.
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
      // A server's first HTTP/2 frame completes the attempt. A TLS socket counts only the bytes after its own handshake.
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
          // Until a call is on a connection, grpc-js reports the channel's target (dns:host:port) as the call's peer.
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
