import { createHash } from 'node:crypto';
import type { HostAndPort } from '@synod/base';

export const DEFAULT_PORT = 11_211;
/** The number of MD5 digests per server. Each digest gives four points on the ring. */
const DIGESTS = 40;

/**
 * Maps keys to servers with ketama, the consistent hash ring of libmemcached. Adding or removing a server moves only
 * that server's share of the keys. A key's position on the ring comes from `MD5(key)`. A server's positions come from
 * `MD5("host:port-i")` for i = 0, 1, and so on, where `:port` is left out for the default port.
 */
export class KetamaRing {
  private readonly points: readonly { readonly at: number; readonly server: number }[];

  constructor(servers: readonly HostAndPort[]) {
    const points = servers.flatMap(({ host, port }, server) => {
      const name = port === DEFAULT_PORT ? host : `${host}:${String(port)}`;
      return Array.from({ length: DIGESTS }, (_none, index) => md5(`${name}-${String(index)}`)).flatMap((digest) =>
        [0, 4, 8, 12].map((offset) => ({ at: digest.readUInt32LE(offset), server })),
      );
    });
    this.points = points.sort((left, right) => left.at - right.at);
  }

  /** Returns the index of the server that owns `key`. */
  serverOf(key: string): number {
    const at = md5(key).readUInt32LE(0);
    let low = 0;
    let high = this.points.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.points[middle]?.at ?? 0) < at) low = middle + 1;
      else high = middle;
    }
    return (this.points[low] ?? this.points[0])?.server ?? 0;
  }
}

function md5(text: string): Buffer {
  return createHash('md5').update(text).digest();
}
