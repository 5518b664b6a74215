import { ChannelCredentials } from '@grpc/grpc-js';

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type ConnectorArguments = Parameters<ChannelCredentials['_createSecureConnector']>;

/**
 * Wraps channel credentials so that their connections never keep the process alive. grpc-js references a socket for as
 * long as any call on it is open, and exposes the socket only to the credentials.
 */
export class BackgroundCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;

  constructor(inner: ChannelCredentials) {
    super();
    this.#inner = inner;
  }

  _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  /** Channels share a connection only if their credentials are equal, so ordinary calls never use such a connection. */
  _equals(other: ChannelCredentials): boolean {
    return other instanceof BackgroundCredentials && this.#inner._equals(other.#inner);
  }

  _createSecureConnector(...connectorArguments: ConnectorArguments): Connector {
    const connector = this.#inner._createSecureConnector(...connectorArguments);
    return {
      connect: async (tcpSocket) => {
        const connected = await connector.connect(tcpSocket);
        const { socket } = connected;
        socket.unref();
        socket.ref = () => socket;
        return connected;
      },
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => connector.getCallCredentials(),
      destroy: () => connector.destroy(),
    };
  }
}
