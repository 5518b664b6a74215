import { readFileSync } from 'node:fs';
import { Agent } from 'node:http';
import { Agent as SecureAgent, type AgentOptions } from 'node:https';
import { storeUnavailable } from '../node-store.js';

export interface ConsulAddress {
  /** The URL of the Consul agent on this host, such as `http://127.0.0.1:8500`. */
  readonly url: string;
  /** Path of the PEM certificate authority that is trusted for https. */
  readonly caFile?: string | undefined;
  /** Paths of the PEM client certificate and key, for a Consul that verifies its clients. Set both or neither. */
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
}

/**
 * Creates a pool of at most `max` connections to a Consul agent. It keeps only one idle connection open, which is
 * enough for the periodic renewal of registrations.
 */
export function connectionsTo(address: ConsulAddress, max: number): Agent {
  const { protocol, hostname } = new URL(address.url);
  // Strip the brackets from an IPv6 address. The `consul` package leaves them in, which makes the address lookup fail.
  // Setting `host` on the HTTP agent overrides the package's value.
  const host = hostname.replace(/^\[|\]$/g, '');
  const settings = { keepAlive: true, maxSockets: max, maxFreeSockets: 1, host };
  return protocol === 'https:' ? new SecureAgent({ ...settings, ...certificatesOf(address) }) : new Agent(settings);
}

/**
 * Loads the configured TLS files. Without any, the system's authorities are trusted and no client certificate is sent.
 */
function certificatesOf({ caFile, certFile, keyFile }: ConsulAddress): AgentOptions {
  return {
    ...(caFile === undefined ? {} : { ca: readPem(caFile) }),
    ...(certFile === undefined ? {} : { cert: readPem(certFile) }),
    ...(keyFile === undefined ? {} : { key: readPem(keyFile) }),
  };
}

function readPem(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw storeUnavailable('consul', `${path} cannot be read`, error);
  }
}
