import { ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import { isLoopback, parseAddress } from './address.js';
import type { LocalSecret } from './local-cluster/lookup.js';
import { RenewedChannelCredentials, RenewedServerCredentials } from './renewed-credentials.js';
import { RpcSetupError } from './rpc-error.js';
import { checkServer } from './server-identity.js';
import { incomplete, tlsFilesOf } from './tls-files.js';
import type { TlsFiles, TlsMaterial } from './tls-files.js';
import type { TokenSource } from './token-source.js';

/**
 * The security settings for all servers and outgoing connections. Setting any TLS file enables TLS. A server that has a
 * CA file also requires client certificates (mutual TLS). Without TLS, addresses other than loopback require
 * `insecure`.
 */
export interface RpcSecurity {
  /** Paths of this process's certificate and key, as PEM files. */
  readonly tlsCertFile?: string | undefined;
  readonly tlsKeyFile?: string | undefined;
  /**
   * The file with the CA certificates that the other side's certificate must chain to. Without it, outgoing connections
   * trust the system's CAs.
   */
  readonly tlsCaFile?: string | undefined;
  /**
   * If true, non-loopback addresses may be used without TLS. Anyone who can reach such an address may then do anything.
   */
  readonly insecure: boolean;
  /** The file with the shared secret that authenticates the cluster's processes without TLS. */
  readonly clusterKeyFile?: string | undefined;
  /**
   * If true, this process accepts callers and servers that can't prove which of the cluster's processes they are. By
   * default, a process that can prove its own identity requires the same of the others. A process with a client
   * certificate is the exception: it doesn't require that of servers.
   */
  readonly allowUnidentified?: boolean | undefined;
  /** The bearer token that a user or program sends with each call. */
  readonly token?: string | undefined;
  /** Provides the token, if there is no fixed one. */
  readonly tokenSource?: TokenSource | undefined;
  /** If true, calls to one of this user's local clusters carry that cluster's token. Set it only without other credentials. */
  readonly usesLocalToken?: boolean | undefined;
}

/**
 * Returns the credentials for a server at this address. Throws `insecureAddress` if the address needs TLS and none is
 * configured, or a TLS error if the TLS files are incomplete or unusable.
 */
export function serverCredentials(
  address: string,
  security: RpcSecurity,
  asksForCertificates = true,
): ServerCredentials {
  if (!usesTls(security)) {
    refuseInsecure(address, security, 'serve');
    return ServerCredentials.createInsecure();
  }
  return new RenewedServerCredentials(serverFiles(security), (material) => {
    const { cert, key, ca } = servedBy(material);
    return ServerCredentials.createSsl(
      ca ?? null,
      [{ cert_chain: cert, private_key: key }],
      asksForCertificates && ca !== undefined,
    );
  });
}

/** Loads the TLS files and checks that they are complete enough for a server. */
function serverFiles(security: RpcSecurity): TlsFiles {
  const files = tlsFilesOf(security);
  const { ca, own } = files.material;
  if (own === undefined) throw incomplete('tlsCertFile');
  // If this server's certificate identifies it as a Synod process, such as a coordinator, then the cluster uses mutual
  // TLS. The server then needs a CA file to verify its callers' certificates.
  if (own.identity !== undefined && ca === undefined) throw incomplete('tlsCaFile');
  return files;
}

function servedBy({ cert, key, ca }: TlsMaterial) {
  if (cert === undefined || key === undefined) throw incomplete('tlsCertFile');
  return { cert, key, ca };
}

/** The `node:https` options that give an HTTP server the same TLS settings as a gRPC server. */
export interface HttpsCredentials {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca?: Buffer;
  /** Whether clients must present a certificate that chains to `ca`. */
  readonly requestCert: boolean;
  readonly rejectUnauthorized: boolean;
}

/**
 * Returns the TLS settings for an HTTP server at this address, or undefined if TLS isn't used. Throws the same errors
 * as {@link serverCredentials}.
 */
export function httpsCredentials(address: string, security: RpcSecurity): HttpsCredentials | undefined {
  if (!usesTls(security)) {
    refuseInsecure(address, security, 'serve');
    return undefined;
  }
  return httpsOf(serverFiles(security).material);
}

function httpsOf(material: TlsMaterial): HttpsCredentials {
  const { ca, ...pair } = servedBy(material);
  const asksClients = ca !== undefined;
  return { ...pair, ...(ca === undefined ? {} : { ca }), requestCert: asksClients, rejectUnauthorized: asksClients };
}

/** Calls `renewed` with new HTTPS credentials whenever the TLS files change. Returns a function that unsubscribes. */
export function onHttpsRenewed(security: RpcSecurity, renewed: (credentials: HttpsCredentials) => void): () => void {
  if (!usesTls(security)) return () => undefined;
  const files = tlsFilesOf(security);
  return files.onChange((problem) => {
    if (problem === undefined) renewed(httpsOf(files.material));
  });
}

const channels = new WeakMap<TlsFiles, { readonly strict: ChannelCredentials; readonly lenient: ChannelCredentials }>();

/** Returns the credentials for connecting to this address. Throws the same errors as {@link serverCredentials}. */
export function channelCredentials(address: string, security: RpcSecurity): ChannelCredentials {
  if (!usesTls(security)) {
    refuseInsecure(address, security, 'call');
    return ChannelCredentials.createInsecure();
  }
  const files = tlsFilesOf(security);
  let cached = channels.get(files);
  if (cached === undefined) {
    const credentials = (strict: boolean) =>
      new RenewedChannelCredentials(files, { checkServerIdentity: (host, cert) => checkServer(host, cert, strict) });
    const strict = credentials(needsServerIdentity(files.material));
    channels.set(files, (cached = { strict, lenient: credentials(false) }));
  }
  return security.allowUnidentified === true ? cached.lenient : cached.strict;
}

/**
 * Whether to refuse a server whose certificate doesn't say what kind of process it belongs to, such as a coordinator.
 * Such a server is refused if this process's own certificate identifies it as one of the cluster's processes. Clients
 * don't refuse it, because during an upgrade they may get the new kind of certificate before the servers do.
 */
export function needsServerIdentity({ own }: TlsMaterial): boolean {
  return own?.identity !== undefined && own.identity.role !== 'client';
}

/** The secret that a caller with these settings would send to a local cluster. A token that the user gave is not one. */
export function localSecretOf({ usesLocalToken, clusterKeyFile }: RpcSecurity): LocalSecret | undefined {
  if (usesLocalToken === true) return 'token';
  return clusterKeyFile ? 'clusterKey' : undefined;
}

export function usesTls(security: RpcSecurity): boolean {
  return [security.tlsCertFile, security.tlsKeyFile, security.tlsCaFile].some(
    (file) => file !== undefined && file !== '',
  );
}

function refuseInsecure(address: string, security: RpcSecurity, verb: 'serve' | 'call'): void {
  const { host } = parseAddress(address);
  if (security.insecure || isLoopback(host)) return;
  throw new RpcSetupError(
    { code: 'insecureAddress', address },
    `Refusing to ${verb} ${address} without TLS: others on the network could read and change everything. Give a certificate ` +
      `(${verb === 'serve' ? '--tls-cert, --tls-key' : '--tls-ca'}), use a loopback address, or accept the risk with --insecure.`,
  );
}
