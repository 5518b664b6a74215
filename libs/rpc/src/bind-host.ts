import { createServer } from 'node:net';
import { isWildcardHost } from './address.js';

/**
 * Returns the host that a server binds in order to listen on `host`.
 *
 * `::` accepts both IPv6 and IPv4. It becomes 0.0.0.0 on a kernel without IPv6, so that one setting fits every network.
 * `localhost` becomes 127.0.0.1. Given that name, a server would try each of its addresses and succeed if any one binds,
 * which would hide a port conflict on the other address.
 */
export async function bindHostFor(host: string): Promise<string> {
  if (host.toLowerCase() === 'localhost') return '127.0.0.1';
  if (host.includes(':') && isWildcardHost(host) && !(await hasIpv6Sockets())) return '0.0.0.0';
  return host;
}

function hasIpv6Sockets(): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = createServer();
    // Another error means only that the loopback interface has no IPv6 address, which `::` doesn't need.
    probe.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code !== 'EAFNOSUPPORT'));
    probe.listen(0, '::1', () => probe.close(() => resolve(true)));
  });
}
