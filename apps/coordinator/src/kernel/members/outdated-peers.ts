import { MIN_SERVING_LEVEL } from '@synod/jobs';
import { callUnary, ClientPool, RpcError } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireMember } from '@synod/wire';

/** The fields of a coordinator's status that every release reports. */
export type PeerVersion = Pick<WireMember, 'id' | 'version' | 'featureLevel' | 'maxFeatureLevel'>;

/** How long a coordinator may take to report its status before it counts as down. */
const ANSWER_DEADLINE_MS = 2_000;

/** The versions that can't reach `MIN_SERVING_LEVEL`, whatever their flags. */
const OLD_VERSION = /^0\.[0-7]\./;

/**
 * Asks the coordinators at `addresses` for their status, and returns the answers that arrive. If `clusterId` is given,
 * the members of other clusters are left out.
 */
export async function askPeerVersions(
  addresses: readonly string[],
  clusterId: string | undefined,
  security: RpcSecurity,
): Promise<PeerVersion[]> {
  // A shared connection that fails here would make later calls to the same address wait before they reconnect.
  const clients = new ClientPool(services.ClusterService, security, { ownConnection: true });
  const ask = async (address: string): Promise<PeerVersion[]> => {
    try {
      const options = { deadlineMs: ANSWER_DEADLINE_MS };
      const answer = await callUnary(clients.get(address), 'getMemberStatus', { brief: true }, options);
      const isPeer = clusterId === undefined || answer.clusterId === clusterId;
      return isPeer && answer.member !== null ? [answer.member] : [];
    } catch (error) {
      if (error instanceof RpcError) return [];
      throw error;
    }
  };
  try {
    return (await Promise.all(addresses.map(ask))).flat();
  } finally {
    clients.close();
  }
}

/**
 * Says which of the running `peers` keep the cluster below `MIN_SERVING_LEVEL`, and what the operator must do. Returns
 * undefined if none does. Once any member has reached that level, an outdated member is no obstacle, because it stops
 * when it learns of the raise.
 */
export function whyPeersAreOutdated(peers: readonly PeerVersion[]): string | undefined {
  if (peers.some(({ featureLevel }) => featureLevel >= MIN_SERVING_LEVEL)) return undefined;
  const outdated = peers.filter(({ maxFeatureLevel }) => maxFeatureLevel < MIN_SERVING_LEVEL);
  if (outdated.length === 0) return undefined;

  const old = outdated.filter(({ version }) => OLD_VERSION.test(version));
  if (old.length > 0) {
    const versions = old.map(({ id, version }) => `${id} runs ${version}`).join(', ');
    return (
      `this version can't serve together with coordinators older than 0.8 (${versions}). ` +
      'Stop all coordinators, and then start them all with this version'
    );
  }
  const pins = outdated.map(({ id, maxFeatureLevel }) => `${id} at ${maxFeatureLevel}`).join(', ');
  return (
    `this version needs feature level ${MIN_SERVING_LEVEL}, but --feature-level-max holds the cluster below it (${pins}). ` +
    `Restart each coordinator of 0.8 without that flag, and upgrade when \`synod cluster status\` shows level ${MIN_SERVING_LEVEL}`
  );
}
