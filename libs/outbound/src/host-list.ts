import { BlockList, isIP, isIPv6 } from 'node:net';

/** Returns a URL's host name or address, without the brackets of an IPv6 address. */
export function hostOf(url: URL): string {
  return url.hostname.replace(/^\[|\]$/g, '');
}

export function portOf(url: URL): number {
  if (url.port !== '') return Number(url.port);
  return url.protocol === 'https:' ? 443 : 80;
}

/**
 * Whether a list in the format of `NO_PROXY` covers a host. An entry is `*`, a domain with its subdomains, an address or
 * a network, and may end with a port. Names are not resolved. A malformed entry covers nothing.
 */
export function isListed(host: string, port: number, list: string): boolean {
  const entries = list.toLowerCase().split(/[\s,]+/);
  return entries.some((entry) => {
    const [, pattern = entry, onlyPort] = /^(\[.+\]|[^:]+):(\d+)$/.exec(entry) ?? [];
    if (pattern === '' || (onlyPort !== undefined && Number(onlyPort) !== port)) return false;
    if (pattern === '*') return true;
    return isIP(host) === 0 ? isInDomain(host, pattern) : isInNetwork(host, pattern.replace(/[[\]]/g, ''));
  });
}

function isInDomain(host: string, pattern: string): boolean {
  const domain = pattern.replace(/^\*?\.|\.$/g, '');
  return `.${host.replace(/\.$/, '')}`.endsWith(`.${domain}`);
}

function isInNetwork(address: string, pattern: string): boolean {
  const [, network = '', prefix] = /^([^/]+)(?:\/(\d+))?$/.exec(pattern) ?? [];
  const maxBits = isIPv6(network) ? 128 : 32;
  const bits = prefix === undefined ? maxBits : Number(prefix);
  if (isIP(network) === 0 || bits > maxBits) return false;
  const networks = new BlockList();
  networks.addSubnet(network, bits, familyOf(network));
  return networks.check(address, familyOf(address));
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv6(address) ? 'ipv6' : 'ipv4';
}
