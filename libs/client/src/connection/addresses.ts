import { findLocalCluster } from '@synod/rpc';

/** The coordinator addresses that `npm start` and `synod dev` use. */
const DEFAULT_ADDRESSES = ['127.0.0.1:7401', '127.0.0.1:7402', '127.0.0.1:7403'] as const;

/** Returns `given` if set, else the comma-separated addresses in `SYNOD_ADDRESS`, else the local defaults. */
export function addressesOr(
  given: readonly string[] | undefined,
  env: Readonly<Record<string, string | undefined>> = process.env,
): readonly string[] {
  if (given !== undefined) return withoutUnusedDefaults(given);
  const named = (env['SYNOD_ADDRESS'] ?? '')
    .split(',')
    .map((address) => address.trim())
    .filter((address) => address !== '');
  return withoutUnusedDefaults(named.length > 0 ? named : DEFAULT_ADDRESSES);
}

/** A local cluster of fewer than three coordinators leaves default ports free, and any user could listen on those. */
function withoutUnusedDefaults(addresses: readonly string[]): readonly string[] {
  if (String(addresses) !== String(DEFAULT_ADDRESSES)) return addresses;
  const servers = findLocalCluster(DEFAULT_ADDRESSES[0])?.cluster.servers ?? [];
  const used = addresses.filter((address) => servers.some((it) => it.role === 'coordinator' && it.address === address));
  return used.length > 0 ? used : addresses;
}
