import { isLoopback, parseAddress } from './address.js';
import { clusterKeyIn } from './cluster-key.js';
import type { LocalSecret } from './local-cluster/lookup.js';
import { localSecretOf, needsServerIdentity, usesTls } from './security.js';
import type { RpcSecurity } from './security.js';
import { tlsFilesOf } from './tls-files.js';

/** What `connect` derives from {@link RpcSecurity}, as plain data that another thread can use without grpc-js. */
export interface PlainSettings {
  /** The addresses that may be called with these settings. */
  readonly addresses: readonly string[];
  /** The headers that authenticate each call. */
  readonly headers: Readonly<Record<string, string>>;
  /** If set, each connection needs `checkLocalConnection`. A local cluster's token is not among the headers. */
  readonly localSecret: LocalSecret | undefined;
  readonly tls: PlainTls | undefined;
}

interface PlainTls {
  /** The contents of the PEM files. */
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  /** The last argument of `checkServer`. */
  readonly strict: boolean;
}

/** Returns a function that gives the settings with the latest TLS files and token. Throws the same errors as `connect`. */
export function plainSettingsOf(allAddresses: readonly string[], security: RpcSecurity): () => PlainSettings {
  const files = usesTls(security) ? tlsFilesOf(security) : undefined;
  const addresses = allAddresses.filter((address) => mayCall(address, files !== undefined || security.insecure));
  const keyHeaders = clusterKeyIn(security)?.headers;
  const localSecret = localSecretOf(security);
  return () => {
    const token = security.token || security.tokenSource?.latest;
    const headers = { ...keyHeaders, ...(token ? { authorization: `Bearer ${token.trim()}` } : {}) };
    if (files === undefined) return { addresses, headers, localSecret, tls: undefined };
    const { ca, cert, key } = files.material;
    const strict = security.allowUnidentified !== true && needsServerIdentity(files.material);
    const tls = { ca: ca?.toString(), cert: cert?.toString(), key: key?.toString(), strict };
    return { addresses, headers, localSecret, tls };
  };
}

function mayCall(address: string, mayLeaveHost: boolean): boolean {
  try {
    return isLoopback(parseAddress(address).host) || mayLeaveHost;
  } catch {
    return false;
  }
}
