import { UsageError } from '@synod/config';
import type { MemberSet, NodeId } from '@synod/consensus';
import { callUnary, ClientPool } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import type { LogIdentity } from '@synod/storage';
import { services } from '@synod/wire';

type Members = MemberSet['members'];

/** How long another member may take to respond before it counts as lost. */
const ANSWER_DEADLINE_MS = 2_000;

/**
 * Throws if a majority of the old group's members still responds, because that group is working and must not be
 * recovered. Recovering anyway would create a second group, which would shut down the old members and lose their data.
 */
export async function checkMajorityLost(
  identity: LogIdentity,
  { members }: Pick<MemberSet, 'members'>,
  security: RpcSecurity,
): Promise<void> {
  const voters = members.filter(({ votes }) => votes);
  const answering = await answeringMembers(identity, voters, security);
  if (answering.length * 2 <= voters.length) return;
  const message =
    `the group isn't lost: ${answering.join(', ')} of its ${voters.length} members are enough to go on. ` +
    'Start without --recover. If they have no leader because their logs are damaged, stop them all first';
  throw new UsageError({ code: 'invalidCombination', option: 'recover' }, message);
}

/** Throws if any other member still responds, because it may be applying and acknowledging the omitted entries. */
export async function checkOthersStopped(
  identity: LogIdentity,
  { members }: Pick<MemberSet, 'members'>,
  security: RpcSecurity,
): Promise<void> {
  const others = members.filter(({ nodeId }) => nodeId !== identity.nodeId);
  const running = await answeringMembers(identity, others, security);
  if (running.length === 0) return;
  const message =
    `other coordinators are still running (${running.join(', ')}). If \`synod cluster status\` shows a leader, the cluster ` +
    `works: replace ${identity.nodeId} instead of recovering. Otherwise stop them, and run this command again`;
  throw new UsageError({ code: 'invalidCombination', option: 'before-slot' }, message);
}

/** Returns those of `members` that respond as members of this cluster. This member counts without being asked. */
async function answeringMembers(
  { nodeId, clusterId }: LogIdentity,
  members: Members,
  security: RpcSecurity,
): Promise<readonly NodeId[]> {
  const clients = new ClientPool(services.PaxosService, security);
  const isReachable = async (member: Members[number]): Promise<boolean> => {
    if (member.nodeId === nodeId) return true;
    try {
      const client = clients.get(member.address);
      const { group } = await callUnary(client, 'greet', { nodeId }, { deadlineMs: ANSWER_DEADLINE_MS });
      return group?.clusterId === clusterId;
    } catch {
      return false;
    }
  };
  const reachable = await Promise.all(members.map(isReachable));
  clients.close();
  return members.filter((_, index) => reachable[index]).map((member) => member.nodeId);
}
