import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import type { TlsFiles, TlsMaterial } from './tls-files.js';

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type ConnectorArguments = Parameters<ChannelCredentials['_createSecureConnector']>;

/**
 * Channel credentials that use the current TLS files for each new connection. grpc-js's own credentials are fixed for
 * the life of a channel. Channels with the same files share one instance, so that they can share connections.
 */
export class RenewedChannelCredentials extends ChannelCredentials {
  readonly #files: TlsFiles;
  #cached: { readonly of: TlsMaterial; readonly credentials: ChannelCredentials } | undefined;
  readonly #verify: NonNullable<Parameters<typeof ChannelCredentials.createSsl>[3]>;

  constructor(files: TlsFiles, verify: NonNullable<Parameters<typeof ChannelCredentials.createSsl>[3]>) {
    super();
    this.#files = files;
    this.#verify = verify;
  }

  _isSecure(): boolean {
    return true;
  }

  _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  _createSecureConnector(...given: ConnectorArguments): Connector {
    const first = this.#latest()._createSecureConnector(...given);
    return {
      connect: (socket) => withoutIpAsServerName(this.#latest()._createSecureConnector(...given)).connect(socket),
      waitForReady: () => first.waitForReady(),
      getCallCredentials: () => first.getCallCredentials(),
      destroy: () => first.destroy(),
    };
  }

  #latest(): ChannelCredentials {
    const { material } = this.#files;
    if (this.#cached?.of !== material) {
      const { ca = null, key = null, cert = null } = material;
      this.#cached = { of: material, credentials: ChannelCredentials.createSsl(ca, key, cert, this.#verify) };
    }
    return this.#cached.credentials;
  }
}

/**
 * grpc-js sends the target's host as the TLS server name, even if it is an IP address, and has no option to send none.
 * RFC 6066 forbids an address there: earlier versions of Node warn, and Node 26 refuses to connect. Without a server
 * name, Node still checks the certificate against the host.
 */
function withoutIpAsServerName(connector: Connector): Connector {
  const { connectionOptions } = connector as Connector & { readonly connectionOptions: ConnectionOptions };
  if (isIP(connectionOptions.servername ?? '') !== 0) delete connectionOptions.servername;
  return connector;
}

/** Server credentials that apply renewed TLS files to new connections. `create` builds credentials from the files. */
export class RenewedServerCredentials extends ServerCredentials {
  readonly #files: TlsFiles;
  readonly #create: (material: TlsMaterial) => ServerCredentials;
  #stopFollowing = (): void => undefined;

  constructor(files: TlsFiles, create: (material: TlsMaterial) => ServerCredentials) {
    const first = create(files.material);
    super(first._getConstructorOptions(), first._getSecureContextOptions() ?? {});
    this.#files = files;
    this.#create = create;
  }

  _equals(other: ServerCredentials): boolean {
    return this === other;
  }

  override _addWatcher(watcher: Parameters<ServerCredentials['_addWatcher']>[0]): void {
    super._addWatcher(watcher);
    this.#stopFollowing();
    this.#stopFollowing = this.#files.onChange((problem) => {
      if (problem !== undefined) return;
      const { ciphers } = this._getConstructorOptions() ?? {};
      const options = this.#create(this.#files.material)._getSecureContextOptions();
      this.updateSecureContextOptions({ ...options, ...(ciphers === undefined ? {} : { ciphers }) });
    });
  }

  override _removeWatcher(watcher: Parameters<ServerCredentials['_removeWatcher']>[0]): void {
    super._removeWatcher(watcher);
    if (this.getWatcherCount() === 0) this.#stopFollowing();
  }
}
