import { CallCredentials, ChannelCredentials, Metadata } from '@grpc/grpc-js';
import { checkLocalConnection, type LocalSecret } from './lookup.js';

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type ConnectorArguments = Parameters<ChannelCredentials['_createSecureConnector']>;

/**
 * Wraps the credentials of a channel to a loopback address. If a local cluster has that address, a connection is used
 * only if it leads to that cluster's own process. A client's calls then carry the cluster's token.
 *
 * The check is in the credentials, because grpc-js reconnects by itself, and exposes a new socket nowhere else.
 */
export class LocalClusterCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  readonly #address: string;
  readonly #secret: LocalSecret;

  constructor(inner: ChannelCredentials, address: string, secret: LocalSecret) {
    super();
    this.#inner = inner;
    this.#address = address;
    this.#secret = secret;
  }

  _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  /** Channels share a connection only if their credentials are equal, so other clients never send the token. */
  _equals(other: ChannelCredentials): boolean {
    return (
      other instanceof LocalClusterCredentials && this.#secret === other.#secret && this.#inner._equals(other.#inner)
    );
  }

  /** A connector has one connection at a time, and grpc-js asks it for the credentials of each call on that connection. */
  _createSecureConnector(...connectorArguments: ConnectorArguments): Connector {
    const connector = this.#inner._createSecureConnector(...connectorArguments);
    let tokenCredentials: CallCredentials | undefined;
    return {
      connect: async (socket) => {
        const token = checkLocalConnection(this.#address, socket.remoteAddress, this.#secret);
        tokenCredentials = token === undefined ? undefined : bearerCredentials(token);
        return connector.connect(socket);
      },
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => tokenCredentials ?? connector.getCallCredentials(),
      destroy: () => connector.destroy(),
    };
  }
}

function bearerCredentials(token: string): CallCredentials {
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${token}`);
  return CallCredentials.createFromMetadataGenerator((_method, done) => done(null, metadata));
}
