import { isIPv6, SocketAddress } from 'node:net';
import type { HostAndPort } from '@synod/base';
import { RpcSetupError } from './rpc-error.js';

const BRACKETED = /^\[([0-9a-fA-F:.%]+)\]:(\d{1,5})$/;
const PLAIN = /^([^[\]:/\s]+):(\d{1,5})$/;
const LOOPBACK_V4 = /^127\.\d{1,3}\.\d{1,3}\.\d{1,3}$/;
const MAPPED_V4 = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i;

/** Parses `host:port` or `[ipv6]:port`. Throws `addressInvalid`. */
export function parseAddress(address: string): HostAndPort {
  const match = BRACKETED.exec(address) ?? PLAIN.exec(address);
  const port = Number(match?.[2]);
  if (match === null || port > 65_535) {
    throw new RpcSetupError(
      { code: 'addressInvalid', address },
      `"${address}" is not an address: write host:port, such as 127.0.0.1:7401, or [::1]:7401 for IPv6, with a port up to 65535.`,
    );
  }
  return { host: match[1] as string, port };
}

/** Whether the host is a loopback address. `localhost` is the only name that counts, since others can change in DNS. */
export function isLoopback(host: string): boolean {
  const lower = host.toLowerCase();
  if (lower === 'localhost' || lower === '::1' || lower === '0:0:0:0:0:0:0:1') return true;
  return LOOPBACK_V4.test(unmappedHost(lower));
}

/** Whether listening on this host means listening on all interfaces. */
export function isWildcardHost(host: string): boolean {
  return host === '0.0.0.0' || (isIPv6(host) && new SocketAddress({ address: host, family: 'ipv6' }).address === '::');
}

/** Returns a client's IP address as people write it. A listener on `::` sees IPv4 clients as `::ffff:a.b.c.d`. */
export function unmappedHost(host: string): string {
  return MAPPED_V4.exec(host)?.[1] ?? host;
}
