import { formatBytes } from '@synod/base';
import type { BackupStatus, ClusterMember, ClusterStatus, LeadershipTransfer } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { EXIT } from '../../errors/failure.js';
import { withExamples } from '../../flags/flags.js';
import { paintState } from '../../output/colours.js';
import { adviceFor, differingKeysAdvice, clockText, diskText, levelText } from '../../output/member-text.js';
import { historyText } from '../../output/not-kept-text.js';
import { storesText } from '../../output/store-text.js';
import { renderTable } from '../../output/table.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { addWatchFlag, watching, type WatchFlags } from '../../waiting/watch.js';
import { addAccessCommand } from './cluster-access.js';
import { addBacklogCommand, backlogText } from './cluster-backlog.js';
import { addBackupCommands } from './cluster-backup.js';
import { addExportCommand } from './cluster-export.js';
import { addInspectCommand } from './cluster-inspect.js';
import { addMemberCommands } from './cluster-members.js';
import { addResetTimeCommand } from './cluster-reset-time.js';
import { addRestartCommand } from './cluster-restart.js';
import { addAdoptValueStoreCommand, valueStoreText } from './cluster-value-store.js';

export function addClusterCommand(root: UsageCommand, session: CliSession, appsDir: string): void {
  const cluster = root.command('cluster').summary('inspect, manage and back up the cluster');
  addTransferCommand(cluster, session);
  const command = cluster
    .command('status')
    .summary("show the cluster's health and the state of each coordinator")
    .description(
      'Prints a health summary, then a table of the coordinators, collected by the coordinator that answers. ' +
        'Exits with 4 if no majority of the coordinators is reachable.',
    );
  withExamples(command, [
    ['synod cluster status', 'show the health summary, the coordinators and advice for each problem'],
    [
      'synod cluster status --output json',
      'print an object with verdict, leaderId, and members[] with id, address, role, unfitReason, …',
    ],
  ]);
  addWatchFlag(command).action(async (flags: WatchFlags) =>
    watching(session, flags, async () => {
      const status = await session.client.clusterStatus();
      await session.show(status, (shown) => statusText(session, shown));
      if (!isMajorityThere(status)) session.exitStatus = EXIT.unavailable;
    }),
  );
  addMemberCommands(cluster, session);
  addRestartCommand(cluster, session);
  addBackupCommands(cluster, session, appsDir);
  addInspectCommand(cluster, session, appsDir);
  addBacklogCommand(cluster, session);
  addAdoptValueStoreCommand(cluster, session);
  addResetTimeCommand(cluster, session);
  addExportCommand(cluster, session);
  addAccessCommand(cluster, session);
}

/** Whether a majority of the voting members is reachable. */
function isMajorityThere({ members }: ClusterStatus): boolean {
  const voters = members.filter(({ learner }) => !learner);
  return voters.filter(({ role }) => role !== 'unreachable').length * 2 > voters.length;
}

function addTransferCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('transfer')
    .summary('transfer leadership to another coordinator')
    .description(
      'Transfers leadership to the coordinator named by --to, or to the most up-to-date one. Use it before ' +
        'maintenance on the leader. Submissions pause briefly, and nothing is lost. Exits with 1 if the target ' +
        'cannot lead right now.',
    )
    .option('--to <id>', 'id of the new leader');
  withExamples(command, [['synod cluster transfer --to c2', 'make c2 the leader']]);
  command.action(async ({ to }: { to?: string }) => {
    const transfer = await session.client.transferLeadership(to ?? '');
    await session.show(transfer, transferText);
  });
}

function transferText({ leaderId, outcome }: LeadershipTransfer): string {
  return outcome === 'alreadyLeader' ? `${leaderId} leads already\n` : `${leaderId} leads\n`;
}

/** The role to display for a member. A reachable member that doesn't vote yet (a learner) is shown as `joining`. */
function roleOf({ learner, role }: ClusterMember): string {
  return learner && role !== 'unreachable' ? 'joining' : role;
}

/** Formats the last successful backup, followed by the latest failure or the time of the next backup. */
function backupText({ madeAtMs, sizeBytes, nextAtMs, problem }: BackupStatus, paint: CliSession['paint']): string {
  const last = madeAtMs === undefined ? 'none yet' : `${localTime(madeAtMs)}, ${formatBytes(sizeBytes)}`;
  if (problem !== '') return `${last}; ${paint('red', `failed: ${problem}`)}`;
  return nextAtMs === undefined ? last : `${last}; next ${localTime(nextAtMs)}`;
}

function statusText(session: CliSession, status: ClusterStatus): string {
  const { paint } = session;
  // Display log slots relative to `base`, the slot at which this cluster's log began. A restored or recovered cluster
  // starts at a high `base`, so that its slots differ from those of the cluster that it replaced.
  const since = (slot: number) => String(Math.max(0, slot - status.base));
  const columns = [
    { title: 'member', value: (member: ClusterMember) => member.id },
    { title: 'address', value: (member: ClusterMember) => member.address, shrinks: true },
    { title: 'role', value: (member: ClusterMember) => paintState(paint, roleOf(member)) },
    { title: 'applied', value: (member: ClusterMember) => since(member.appliedSlot), align: 'right' as const },
    {
      title: 'checkpoint',
      value: (member: ClusterMember) => since(member.imageSlot),
      align: 'right' as const,
      dispensable: 2,
    },
    {
      title: 'log from',
      value: (member: ClusterMember) => since(member.trimmedThroughSlot + 1),
      align: 'right' as const,
      dispensable: 1,
    },
    {
      title: 'log size',
      value: (member: ClusterMember) => formatBytes(member.logBytes),
      align: 'right' as const,
      dispensable: 3,
    },
    { title: 'disk', value: diskText, shrinks: true, dispensable: 6 },
    { title: 'clock', value: clockText, align: 'right' as const, dispensable: 5 },
    { title: 'level', value: levelText, dispensable: 7 },
    { title: 'state hash', value: (member: ClusterMember) => member.stateHash || '-', dispensable: 8 },
    { title: 'version', value: (member: ClusterMember) => member.version || '-', dispensable: 4 },
    { title: 'problem', value: (member: ClusterMember) => member.problem || '-' },
  ];
  const leader = status.leaderId === '' ? paint('red', 'none') : status.leaderId;
  const jobs = Object.entries(status.jobsByState)
    .filter(([, count]) => count > 0)
    .map(([state, count]) => `${count} ${state}`);
  const members = renderTable(columns, status.members, session.io.stdout, paint);
  const verdict = status.verdict === '' ? '' : `${status.verdict}\n\n`;
  const backup = status.backup === undefined ? '' : `\nbackup:  ${backupText(status.backup, paint)}`;
  const backlog = status.backlog === undefined ? '' : `\nbacklog: ${backlogText(status.backlog)}`;
  const history = status.history === undefined ? '' : `\nhistory: ${historyText(status.history)}`;
  const values = status.valueStore === undefined ? '' : `\nvalues:  ${valueStoreText(status.valueStore, paint)}`;
  const head = `${verdict}cluster: ${status.clusterId}\nleader:  ${leader}\njobs:    ${jobs.join(', ') || 'none'}${backlog}${history}${values}${backup}${storesText(status, paint)}`;
  const { backupMs, beforeSlot = 0 } = status.hold ?? {};
  const origin =
    beforeSlot === 0
      ? `restored from a backup of ${localTime(backupMs)}`
      : `recovered to the state before slot ${beforeSlot}`;
  const held = `${origin}, and starts nothing: synod cluster release lets it go on`;
  const advice = [
    ...(status.hold === undefined ? [] : [held]),
    ...(status.backlog?.warnings ?? []),
    ...(status.valueStore?.warnings ?? []),
    ...differingKeysAdvice(status.members),
    ...status.members.flatMap((member) => adviceFor(member).map((text) => `${member.id}: ${text}`)),
  ];
  return advice.length === 0 ? `${head}\n\n${members}` : `${head}\n\n${members}\n${advice.join('\n')}\n`;
}
