import { MAX_JOIN_TOKEN_USES, PROCESS_ROLES } from '@synod/base';
import type { CertificateGrant, Invitation, MemberRemoval } from '@synod/client';
import { option, UsageError } from '@synod/config';
import type { UsageCommand } from '@synod/config';
import { checked, withExamples } from '../flags/flags.js';
import type { CliSession } from '../session/session.js';

const lifetime = option.durationMs({ summary: '', minMs: 1_000, maxMs: 7 * 24 * 3_600_000 });
const roles = option.choice({ summary: '', choices: PROCESS_ROLES });
const count = option.integer({ summary: '', unit: 'certificates', min: 1, max: MAX_JOIN_TOKEN_USES });
/** The others may have to catch up first. */
const REMOVAL_DEADLINE_MS = 30_000;

/** Who is a coordinator of this cluster. */
export function addMemberCommands(cluster: UsageCommand, session: CliSession): void {
  addInviteCommand(cluster, session);
  addRemoveCommand(cluster, session);
}

function addInviteCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('invite')
    .summary('print a word with which others may join')
    .description(
      'Prints a word for --join-token. A coordinator joins at its first start, with --join and the address of any member; it gets its vote when it ' +
        'has caught up. With --role the word brings a certificate along, by `synod setup join` or `synod tls join`; for that a coordinator needs ' +
        '--tls-ca-key.',
    )
    .option(
      '--ttl <duration>',
      'how long the word is good, such as 30m; default 1h, at most 7d',
      checked('--ttl', lifetime),
    )
    .option('--role <role>', `of the certificate: ${PROCESS_ROLES.join(', ')}`, checked('--role', roles))
    .option('--uses <n>', 'for how many certificates; default 1', checked('--uses', count))
    .option('--name <name>', 'the one name that they may have; that of agents may end in *. Default: any');
  withExamples(command, [
    ['synod cluster invite', 'the word; below it, on a terminal, how a coordinator joins with it'],
    ['synod cluster invite --ttl 10m --output json', 'an object: token, expiresAtMs'],
    ['synod cluster invite --role agent --uses 20', 'twenty hosts get the certificate of an agent with it'],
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
    const service = certificate.role === 'client' ? '' : 'To start its service on a host:  synod setup join WORD\n';
    return `${token}\n\n${service}To get the certificate as files: synod tls join WORD --out DIR\n`;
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
    .summary('take a coordinator out of the cluster')
    .description(
      'Takes a coordinator out of the cluster, whether it runs or not. When this ends with 0, its data directory is needed no more. Safe to repeat. ' +
        'Exits with 1 when nothing could be decided without it.',
    )
    .argument('<id>', 'the coordinator, as `synod cluster status` names it');
  withExamples(command, [['synod cluster remove c2', 'c2 is out, c1 and c3 go on']]);
  command.action(async (id: string) => {
    const removal = await session.client.removeMember(id, { deadlineMs: REMOVAL_DEADLINE_MS });
    await session.show(removal, () => removalText(id, removal));
  });
}

function removalText(id: string, { wasMember, memberIds }: MemberRemoval): string {
  const members = `the cluster has ${memberIds.join(', ')}`;
  return wasMember
    ? `${id} is out, and its data directory is needed no more: ${members}\n`
    : `${id} is no member: ${members}\n`;
}
