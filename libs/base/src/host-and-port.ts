export interface HostAndPort {
  /** A host name or IP address. IPv6 addresses have no brackets. */
  readonly host: string;
  readonly port: number;
}

const FORM = /^(?:\[([0-9a-f:.]+)\]|([^:[\]\s]+))(?::(\d{1,5}))?$/i;

/** Parses `host`, `host:port` or `[ipv6]:port`. Returns undefined for any other text. */
export function readHostAndPort(text: string, defaultPort: number): HostAndPort | undefined {
  const [, ipv6, name, port = defaultPort] = FORM.exec(text) ?? [];
  const host = ipv6 ?? name;
  if (host === undefined || Number(port) === 0 || Number(port) > 65_535) return undefined;
  return { host, port: Number(port) };
}

export function formatAddress({ host, port }: HostAndPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
