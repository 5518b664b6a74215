import { SynodClient } from '@synod/client';
import type { DevConnection } from './dev-cluster.js';

/** Returns a warning if the cluster has another mode than `--access` asks for, as an existing cluster keeps its own. */
export async function accessModeWarning(wanted: string, connection: DevConnection): Promise<string | undefined> {
  const client = new SynodClient(connection);
  try {
    const { access } = await client.access.caller();
    if (access === wanted) return undefined;
    return (
      `warning: --access applies only to a new cluster, and this one still has the mode "${access}". ` +
      `To change that, run: synod cluster access ${wanted}`
    );
  } finally {
    client.close();
  }
}
