import { checkServerIdentity } from 'node:tls';
import type { PeerCertificate } from 'node:tls';
import { ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import { identityIn } from '@synod/base';
import { isLoopback, parseAddress } from './address.js';
import { RenewedChannelCredentials, RenewedServerCredentials } from './renewed-credentials.js';
import { RpcSetupError } from './rpc-error.js';
import { incomplete, tlsFilesOf } from './tls-files.js';
import type { TlsFiles, TlsMaterial } from './tls-files.js';

/**
 * The one credentials option of every server and channel. With a file named, TLS is used; a server with a CA demands
 * certificates of its clients (mutual TLS). Without files, only loopback addresses are served and called, unless `insecure`.
 */
export interface RpcSecurity {
  /** PEM files. */
  readonly tlsCertFile?: string | undefined;
  readonly tlsKeyFile?: string | undefined;
  /** Certificates that the other side's must descend from; a channel without it trusts the system's. */
  readonly tlsCaFile?: string | undefined;
  /** Allows addresses beyond loopback without TLS: anyone who reaches them may do anything. */
  readonly insecure: boolean;
  /** A secret by which the processes of a cluster know each other without TLS. */
  readonly clusterKeyFile?: string | undefined;
  /** Takes callers, and calls servers, that don't say who they are, though this process does. */
  readonly allowUnidentified?: boolean | undefined;
  /** What a person or program shows with each call. */
  readonly token?: string | undefined;
}

/** Credentials of a server at this address. Throws `insecureAddress`, `tls…`. */
export function serverCredentials(address: string, security: RpcSecurity): ServerCredentials {
  if (!usesTls(security)) {
    refuseInsecure(address, security, 'serve');
    return ServerCredentials.createInsecure();
  }
  return new RenewedServerCredentials(serverFiles(security), (material) => {
    const { cert, key, ca } = servedBy(material);
    return ServerCredentials.createSsl(ca ?? null, [{ cert_chain: cert, private_key: key }], ca !== undefined);
  });
}

/** The files, when a server can be made of them. */
function serverFiles(security: RpcSecurity): TlsFiles {
  const files = tlsFilesOf(security);
  const { ca, own } = files.material;
  if (own === undefined) throw incomplete('tlsCertFile');
  // It would ask for certificates that it can't check.
  if (own.identity !== undefined && ca === undefined) throw incomplete('tlsCaFile');
  return files;
}

function servedBy({ cert, key, ca }: TlsMaterial) {
  if (cert === undefined || key === undefined) throw incomplete('tlsCertFile');
  return { cert, key, ca };
}

/** What `node:https` needs to serve as a gRPC server at this address would. */
export interface HttpsCredentials {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca?: Buffer;
  /** Clients have to show a certificate that descends from `ca`. */
  readonly requestCert: boolean;
  readonly rejectUnauthorized: boolean;
}

/** The same rule for an HTTP server; undefined: without TLS. Throws as {@link serverCredentials}. */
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

/** Calls `renewed` with the credentials of an HTTP server whenever its files have changed, until what this gives is called. */
export function onHttpsRenewed(security: RpcSecurity, renewed: (credentials: HttpsCredentials) => void): () => void {
  if (!usesTls(security)) return () => undefined;
  const files = tlsFilesOf(security);
  return files.onChange((problem) => {
    if (problem === undefined) renewed(httpsOf(files.material));
  });
}

const channels = new WeakMap<TlsFiles, { readonly strict: ChannelCredentials; readonly lenient: ChannelCredentials }>();

/** Credentials of a channel to this address. Throws as {@link serverCredentials}. */
export function channelCredentials(address: string, security: RpcSecurity): ChannelCredentials {
  if (!usesTls(security)) {
    refuseInsecure(address, security, 'call');
    return ChannelCredentials.createInsecure();
  }
  const files = tlsFilesOf(security);
  let made = channels.get(files);
  if (made === undefined) {
    const own = files.material.own?.identity;
    const credentials = (strict: boolean) =>
      new RenewedChannelCredentials(files, { checkServerIdentity: (host, cert) => checkServer(host, cert, strict) });
    // People and programs may get their certificates before the cluster has its own.
    const strict = credentials(own !== undefined && own.role !== 'client');
    channels.set(files, (made = { strict, lenient: credentials(false) }));
  }
  return security.allowUnidentified === true ? made.lenient : made.strict;
}

/**
 * Besides its host name, what a server is: with the certificate of an agent or client nobody can pretend to be a coordinator. A process of the
 * cluster that says by its certificate what it is wants the same of the servers that it calls.
 */
function checkServer(host: string, cert: PeerCertificate, strict: boolean): Error | undefined {
  const wrongHost = checkServerIdentity(host, cert);
  if (wrongHost !== undefined) return wrongHost;
  const server = identityIn(cert.subjectaltname);
  if (server?.role === 'coordinator' || server?.role === 'registry') return undefined;
  if (server !== undefined)
    return new Error(`${host} has the certificate of the ${server.role} ${server.name}, which is no server`);
  if (!strict) return undefined;
  return new Error(`the certificate of ${host} doesn't say that it is a coordinator or registry`);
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
