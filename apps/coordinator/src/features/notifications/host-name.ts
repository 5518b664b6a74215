import { lookup, lookupService } from 'node:dns/promises';
import { hostname } from 'node:os';

let ownName: Promise<string> | undefined;

/** Returns this host's name, with its domain if the system knows one. The name is looked up once. Never rejects. */
export function ownHostName(): Promise<string> {
  return (ownName ??= qualifiedName(hostname(), canonicalName));
}

/** Adds the domain to a short host name, as `hostname --fqdn` does. Many mail servers refuse a name without one. */
export async function qualifiedName(name: string, resolve: (name: string) => Promise<string>): Promise<string> {
  if (name.includes('.')) return name;
  const resolved = await resolve(name).catch(() => '');
  // The host's address may resolve to an unrelated name, such as `localhost.localdomain`.
  return resolved.toLowerCase().startsWith(`${name.toLowerCase()}.`) ? resolved : name;
}

async function canonicalName(name: string): Promise<string> {
  const { address } = await lookup(name);
  return (await lookupService(address, 0)).hostname;
}
