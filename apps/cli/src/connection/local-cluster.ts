import { findLocalCluster, type LocalCluster } from '@synod/rpc';
import type { CliIo } from '../io/io.js';

/** Returns the user's running local cluster that has one of these addresses, unless that cluster is open. */
export function localClusterAt(addresses: readonly string[], env: CliIo['env']): LocalCluster | undefined {
  return addresses.map((address) => findLocalCluster(address, env)).find((match) => match !== undefined)?.cluster;
}

/** Returns the console's URL. With a token, it signs in. Browsers don't send a URL's fragment to the server. */
export function consoleLink(httpAddress: string, token: string | undefined): string {
  return token === undefined ? `http://${httpAddress}/` : `http://${httpAddress}/#token=${token}`;
}
