import { BlockList, isIP } from 'node:net';

/** Networks that aren't on the public internet: loopback, local networks, and cloud metadata services. */
const PRIVATE_IPV4: readonly (readonly [string, number])[] = [
  ['0.0.0.0', 8],
  ['10.0.0.0', 8],
  ['100.64.0.0', 10],
  ['127.0.0.0', 8],
  ['169.254.0.0', 16],
  ['172.16.0.0', 12],
  ['192.0.0.0', 24],
  ['192.168.0.0', 16],
  ['198.18.0.0', 15],
  ['224.0.0.0', 4],
  ['240.0.0.0', 4],
];
const PRIVATE_IPV6: readonly (readonly [string, number])[] = [
  ['::', 127],
  ['fc00::', 7],
  ['fe80::', 10],
  ['ff00::', 8],
];

const blocked = new BlockList();
for (const [network, bits] of PRIVATE_IPV4) blocked.addSubnet(network, bits, 'ipv4');
for (const [network, bits] of PRIVATE_IPV6) blocked.addSubnet(network, bits, 'ipv6');
/**
 * The IPv6 ranges whose addresses embed an IPv4 address (IPv4-mapped, NAT64, 6to4). Each row holds the network, its
 * prefix length, and the index of the 16-bit group at which the IPv4 address starts.
 */
const EMBEDDINGS: readonly (readonly [string, number, number])[] = [
  ['::ffff:0:0', 96, 6],
  ['64:ff9b::', 96, 6],
  ['2002::', 16, 1],
];

/** The request's host is in a private network that the request may not reach. */
export class PrivateAddressError extends Error {
  constructor(host: string) {
    const options = '--http-private-redirects and --http-forbid-private';
    super(`${host} is in a private network, where this request may not go (see ${options} of the worker agent)`);
  }
}

/** Whether an address is in a private network. An invalid address counts as private. */
export function isPrivateAddress(address: string): boolean {
  const plain = address.split('%')[0] ?? '';
  const family = isIP(plain);
  if (family === 4) return blocked.check(plain, 'ipv4');
  if (family !== 6) return true;
  if (blocked.check(plain, 'ipv6')) return true;
  const groups = groupsOf(plain);
  for (const [network, bits, from] of EMBEDDINGS) {
    const within = new BlockList();
    within.addSubnet(network, bits, 'ipv6');
    if (!within.check(plain, 'ipv6')) continue;
    const [high = 0, low = 0] = groups.slice(from);
    if (blocked.check(`${high >> 8}.${high & 255}.${low >> 8}.${low & 255}`, 'ipv4')) return true;
  }
  return false;
}

/** The eight groups of a valid IPv6 address. */
function groupsOf(address: string): readonly number[] {
  const dotted = /^(.*:)(\d+)\.(\d+)\.(\d+)\.(\d+)$/.exec(address);
  const hex = (high: string | undefined, low: string | undefined) => (Number(high) * 256 + Number(low)).toString(16);
  const text = dotted === null ? address : `${dotted[1]}${hex(dotted[2], dotted[3])}:${hex(dotted[4], dotted[5])}`;
  const [head = '', tail] = text.split('::');
  const numbers = (part: string) => (part === '' ? [] : part.split(':').map((group) => Number.parseInt(group, 16)));
  if (tail === undefined) return numbers(head);
  const before = numbers(head);
  const after = numbers(tail);
  return [...before, ...new Array<number>(8 - before.length - after.length).fill(0), ...after];
}
