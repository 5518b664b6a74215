import { MAX_JOIN_TOKEN_USES, PROCESS_ROLES } from '@synod/base';
import type { CertificateGrant, Invitation, MemberRemoval } from '@synod/client';
import { option, UsageError } from '@synod/config';
import type { UsageCommand } from '@synod/config';
import { checked, withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';

const lifetime = option.durationMs({ summary: '', minMs: 1_000, maxMs: 7 * 24 * 3_600_000 });
const roles = option.choice({ summary: '', choices: PROCESS_ROLES });
const count = option.integer({ summary: '', unit: 'certificates', min: 1, max: MAX_JOIN_TOKEN_USES });
/** Deadline for removing a member. It is long because the remaining members may have to catch up first. */
const REMOVAL_DEADLINE_MS = 30_000;

/** Adds the commands that change the cluster's membership: `cluster invite` and `cluster remove`. */
export function addMemberCommands(cluster: UsageCommand, session: CliSession): void {
  addInviteCommand(cluster, session);
  addRemoveCommand(cluster, session);
}

function addInviteCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('invite')
    .summary('create a join token for a new coordinator or host')
    .description(
      'Prints a join token. A new coordinator joins on its first start, with --join-token and with --join set to ' +
        'the address of any member. It becomes a voter once it has caught up. With --role, the token can also be ' +
        'exchanged for a certificate by `synod setup join` or `synod tls join`; this requires a coordinator that ' +
        'runs with --tls-ca-key.',
    )
    .option(
      '--ttl <duration>',
      'lifetime of the token, such as 30m (default 1h, at most 7d)',
      checked('--ttl', lifetime),
    )
    .option('--role <role>', `role of the certificate: ${PROCESS_ROLES.join(', ')}`, checked('--role', roles))
    .option(
      '--uses <n>',
      'number of certificates that the token can be exchanged for (default 1)',
      checked('--uses', count),
    )
    .option('--name <name>', 'only issue certificates for this name; an agent name may end in * (default: any name)');
  withExamples(command, [
    ['synod cluster invite', 'print the token and, on a terminal, the command to join with it'],
    ['synod cluster invite --ttl 10m --output json', 'print an object with token and expiresAtMs'],
    ['synod cluster invite --role agent --uses 20', 'let twenty hosts get an agent certificate'],
  ]);
  command.action(async ({ ttl, role, ...limits }: Partial<CertificateGrant> & { ttl?: number }) => {
    if (role !== undefined) return inviteWithCertificate(session, { role, ...limits }, ttl);
    if (limits.uses !== undefined || limits.name !== undefined)
      throw new UsageError({ code: 'invalidCombination', option: '--role' }, '--uses and --name need --role');
    const invitation = await session.client.inviteMember(ttl);
    const addresses = (await session.client.clusterStatus()).members.map(({ address }) => address);
    return session.show(invitation, () => inviteText(invitation, addresses, session.io.stdout.isTTY === true));
  });
}

async function inviteWithCertificate(
  session: CliSession,
  certificate: CertificateGrant,
  ttlMs?: number,
): Promise<void> {
  const invitation = await session.client.inviteMember(ttlMs, { certificate });
  await session.show(invitation, ({ token }) => {
    if (session.io.stdout.isTTY !== true) return `${token}\n`;
    const service = certificate.role === 'client' ? '' : 'To start its service on a host:  synod setup join TOKEN\n';
    return `${token}\n\n${service}To get the certificate as files: synod tls join TOKEN --out DIR\n`;
  });
}

function inviteText({ token }: Invitation, addresses: readonly string[], isForPeople: boolean): string {
  if (!isForPeople) return `${token}\n`;
  return (
    `${token}\n\nA new coordinator joins with its first start:\n` +
    `  coordinator --id NEW --listen HOST:PORT --data DIR --join ${addresses.join(',')} --join-token ${token}\n` +
    `To take the place of a member whose disk is lost, add --replaces ID.\n`
  );
}

function addRemoveCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('remove')
    .summary('remove a coordinator from the cluster')
    .description(
      'Removes a coordinator from the cluster, whether or not it is running. After exit status 0, its data ' +
        'directory is no longer needed. Safe to repeat. Exits with 1 if the remaining coordinators would have no ' +
        'quorum.',
    )
    .argument('<id>', 'id of the coordinator, as shown by `synod cluster status`');
  withExamples(command, [['synod cluster remove c2', 'remove c2; c1 and c3 keep running']]);
  command.action(async (id: string) => {
    const removal = await session.client.removeMember(id, { deadlineMs: REMOVAL_DEADLINE_MS });
    await session.show(removal, () => removalText(id, removal));
  });
}

function removalText(id: string, { wasMember, memberIds }: MemberRemoval): string {
  const members = `the cluster has ${memberIds.join(', ')}`;
  return wasMember
    ? `${id} was removed, and its data directory is no longer needed: ${members}\n`
    : `${id} is not a member: ${members}\n`;
}
