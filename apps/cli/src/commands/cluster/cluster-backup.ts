import { createReadStream } from 'node:fs';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { BACKUP_MAGIC, formatBytes } from '@synod/base';
import type { ClusterRelease } from '@synod/client';
import { backupPassphrase, UsageError } from '@synod/config';
import type { UsageCommand } from '@synod/config';
import { runCoordinator } from '../../cluster-admin/coordinator-process.js';
import { verifyBackup } from '../../cluster-admin/verify-backup.js';
import type { BackupSummary } from '../../cluster-admin/verify-backup.js';
import { withExamples } from '../../flags/flags.js';
import { isStandardOutput, refuseUnrelatedFile, writeOutputFile, type OutputKind } from '../../io/output-file.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';

/** A release and its plan both read every job, which takes minutes with millions of jobs. */
const RELEASE_DEADLINE_MS = 30 * 60_000;

const BACKUP: OutputKind = {
  name: 'backup',
  async matches(path) {
    const start = await text(createReadStream(path, { end: BACKUP_MAGIC.plain.length - 1 }));
    return start === BACKUP_MAGIC.plain || start === BACKUP_MAGIC.encrypted;
  },
};

/**
 * Adds the disaster recovery commands: backup, verify-backup, restore, release and recover. `appsDir` is the directory
 * that holds the coordinator's bundle.
 */
export function addBackupCommands(cluster: UsageCommand, session: CliSession, appsDir: string): void {
  addBackupCommand(cluster, session);
  addVerifyBackupCommand(cluster, session, appsDir);
  addRestoreCommand(cluster, session, appsDir);
  addReleaseCommand(cluster, session);
  addRecoverCommand(cluster, session, appsDir);
}

function addBackupCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('backup')
    .summary('write a backup of the cluster to a file')
    .description(
      'Writes a consistent backup of jobs, queues, schedules and finished jobs while the cluster keeps running. ' +
        'The file appears only when it is complete, and the coordinator has read it back. It replaces only an empty file or a backup. ' +
        'To encrypt it, set a passphrase in SYNOD_BACKUP_KEY, or in the file named by SYNOD_BACKUP_KEY_FILE, and store the passphrase apart from the backup. Job output is not ' +
        'included. Coordinators can also take backups automatically: see their --backup-dir option.',
    )
    .argument('<file>', 'file, pipe or device to write to, or - for standard output')
    .option('--force', 'replace the file even if it is no backup');
  withExamples(command, [
    ['synod cluster backup synod.backup', 'write the backup and print its size'],
    ['synod cluster backup - | ssh backup@store "cat > synod.backup"', 'stream the backup to another host'],
  ]);
  command.action(async (file: string, { force = false }: { readonly force?: boolean }) => {
    const passphrase = passphraseOf(session);
    if (isStandardOutput(file)) {
      if (session.io.stdout.isTTY === true) {
        const message = "a backup can't be written to a terminal: name a file, or redirect the output";
        throw new UsageError({ code: 'invalidValue', option: '<file>' }, message);
      }
      for await (const chunk of session.client.backup(passphrase)) await session.print(chunk);
      return;
    }
    if (!force) await refuseUnrelatedFile(file, BACKUP);
    const bytes = await writeOutputFile(file, session.client.backup(passphrase), BACKUP);
    await session.show({ file, bytes }, (shown) => `${shown.file} holds the cluster: ${formatBytes(bytes)}\n`);
  });
}

function passphraseOf({ io }: CliSession): string {
  const { SYNOD_BACKUP_KEY: backupKey, SYNOD_BACKUP_KEY_FILE: keyFile = '' } = io.env;
  return backupPassphrase({ backupKey, backupKeyFile: keyFile === '' ? undefined : keyFile });
}

function addVerifyBackupCommand(cluster: UsageCommand, session: CliSession, appsDir: string): void {
  const command = cluster
    .command('verify-backup')
    .summary('check that a backup can be restored')
    .description(
      'Reads a backup as a restore would: decodes every record, builds the state in memory and checks its hash. ' +
        'Needs no cluster, and writes nothing. Exits with 0 only if the backup is intact. The backup passphrase is ' +
        'read from SYNOD_BACKUP_KEY, or from the file named by SYNOD_BACKUP_KEY_FILE.',
    )
    .argument('<file>', 'backup file, or - for standard input');
  withExamples(command, [
    ['synod cluster verify-backup synod.backup', 'check the backup and print what it holds'],
    ['ssh backup@store "cat synod.backup" | synod cluster verify-backup -', 'check a backup on another host'],
  ]);
  command.action(async (file: string) => {
    const summary = await verifyBackup(session.io, appsDir, { file, passphrase: passphraseOf(session) });
    await session.show({ file, ...summary }, summaryText);
  });
}

function summaryText(summary: BackupSummary & { readonly file: string }): string {
  const { file, clusterId, madeAtMs, version, slot, stateHash, unfinishedJobs, historyRecords, lostJobRecords } =
    summary;
  const losses = lostJobRecords > 0 ? `; the cluster had lost the records of about ${lostJobRecords} more` : '';
  return [
    `${file === '-' ? 'the backup' : file} is intact: cluster ${clusterId} at ${localTime(madeAtMs)}, made by ${version}`,
    `  ${counted(unfinishedJobs, 'unfinished job', 'unfinished jobs')}, and ${historyRecords} in the history${losses}`,
    ...(summary.namedSecrets > 0
      ? [`  ${counted(summary.namedSecrets, 'named secret', 'named secrets')}, and the keys to decrypt them`]
      : []),
    `  state hash ${stateHash} at slot ${slot}\n`,
  ].join('\n');
}

function addRestoreCommand(cluster: UsageCommand, session: CliSession, appsDir: string): void {
  const command = cluster
    .command('restore')
    .summary('create a new cluster from a backup')
    .description(
      'Runs a coordinator in the foreground that starts a new cluster from the backup. All options after the file ' +
        'are passed to the coordinator. You can inspect the restored cluster, but it starts no jobs until you run ' +
        '`synod cluster release`. On later starts, run the coordinator as usual. The backup passphrase is read from ' +
        'SYNOD_BACKUP_KEY, or from the file named by SYNOD_BACKUP_KEY_FILE.',
    )
    .argument('<file>', 'backup file, or - for standard input')
    .argument('[options...]', 'coordinator options: --id, --listen, --data, …')
    .allowUnknownOption();
  withExamples(command, [
    [
      'synod cluster restore synod.backup --id c1 --listen 10.0.0.1:7401 --data /var/lib/synod',
      'restore the first coordinator; others then join as usual',
    ],
  ]);
  command.action(async (file: string) => {
    if (file.startsWith('-') && file !== '-') {
      throw new UsageError(
        { code: 'missingValue', option: 'file' },
        `the backup comes before ${file}: synod cluster restore FILE --id ID --data DIR`,
      );
    }
    const options = argumentsAfter(session, 'restore').filter((word, index, all) => index !== all.indexOf(file));
    session.exitStatus = await runCoordinator(session.io, appsDir, ['--restore', file, ...options]);
  });
}

function addRecoverCommand(cluster: UsageCommand, session: CliSession, appsDir: string): void {
  const command = cluster
    .command('recover')
    .summary('create a new cluster from a surviving coordinator')
    .description(
      'Use this when a majority of the coordinators is permanently lost. Runs the surviving coordinator in the ' +
        'foreground as a new cluster of one, with all of its data. Writes that only the lost coordinators had are ' +
        'gone. Pass the options that the coordinator normally runs with. If several coordinators survived, stop ' +
        'them, copy their data directories to this host, and name each with --survivor to keep their data too. ' +
        'Never start the other coordinators again: let new ones join instead. On later starts, run the coordinator ' +
        'as usual. With --before-slot, use it when one log entry stops every coordinator: the new cluster continues ' +
        'from the state before that entry, and starts no jobs until you run `synod cluster release`.',
    )
    .argument('[options...]', 'coordinator options: --id, --listen, --data, …')
    .option('--before-slot <slot>', 'leave out the log entries from this slot on, and list them')
    .option('--accept-loss', 'continue even if entries that may have been acknowledged are unreadable or left out')
    .allowUnknownOption();
  withExamples(command, [
    [
      'synod cluster recover --id c1 --listen 10.0.0.1:7401 --data /var/lib/synod',
      'c1 becomes the only coordinator, and jobs run again',
    ],
    [
      'synod cluster recover --id c1 --listen 10.0.0.1:7401 --data /var/lib/synod --survivor /copies/c2',
      'also keep the data of c2',
    ],
    [
      'synod cluster recover --before-slot 4711 --id c1 --listen 10.0.0.1:7401 --data /var/lib/synod',
      'continue from the state before the entry that stops every coordinator',
    ],
  ]);
  command.action(async () => {
    session.exitStatus = await runCoordinator(session.io, appsDir, [
      '--recover',
      ...argumentsAfter(session, 'recover'),
    ]);
  });
}

/**
 * Returns the raw command-line arguments after the subcommand `name`, to pass on to the coordinator program. The parsed
 * arguments can't be used, because the CLI's parser removes the flags that it recognizes.
 */
function argumentsAfter({ argv }: CliSession, name: string): readonly string[] {
  return argv.slice(argv.indexOf(name) + 1);
}

function addReleaseCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('release')
    .summary('let a restored or recovered cluster start jobs')
    .description(
      'Lets a cluster that was restored from a backup start jobs. First prints what will happen, then waits until ' +
        'no worker can still be running a job of the old cluster. Ctrl-C during the wait changes nothing. ' +
        'At-most-once jobs that may have started since the backup are marked as failed. Schedules resume from the ' +
        'current time. After `synod cluster recover --before-slot`, only the at-most-once jobs that an omitted entry ' +
        'may have assigned fail, and schedules catch up by their policy.',
    )
    .option('--dry-run', 'print what would happen and change nothing');
  withExamples(command, [
    ['synod cluster release --dry-run', 'show how many jobs would start and how many would fail'],
    ['synod cluster release', 'show the same summary, then release the cluster'],
  ]);
  command.action(async ({ dryRun }: { readonly dryRun?: boolean }) => {
    const plan = await session.client.releaseCluster({ dryRun: true, deadlineMs: RELEASE_DEADLINE_MS });
    if (dryRun === true || !plan.wasHeld) return session.show(plan, planText);
    // Print the plan only if the output is meant for a person. JSON or YAML output must be a single document, and that
    // document is the command's result, printed later.
    if (!session.structured) await session.print(planText(plan));
    await waitUntil(session, plan.notBeforeMs);
    return session.show(await session.client.releaseCluster({ deadlineMs: RELEASE_DEADLINE_MS }), releaseText);
  });
}

async function waitUntil(session: CliSession, wallMs: number): Promise<void> {
  const waitMs = wallMs - Date.now();
  if (waitMs <= 0) return;
  session.note(
    `workers may still run jobs of the cluster before: waiting until ${localTime(wallMs)}, Ctrl-C leaves all as it is`,
  );
  // Wait an extra 200 ms. The coordinator rejects a request that comes too early by its own clock, which may be
  // slightly behind this host's clock.
  await pause(waitMs + 200);
}

function planText({ wasHeld, backupMs, beforeSlot, readyJobs, failedJobs, schedules }: ClusterRelease): string {
  if (!wasHeld) return 'the cluster was not held: nothing to do\n';
  if (beforeSlot > 0) {
    return [
      `the cluster would go on as it was before slot ${beforeSlot}, at ${localTime(backupMs)}:`,
      `  ${counted(readyJobs, 'job is', 'jobs are')} ready to run`,
      `  ${failedJobs} would fail, as an omitted entry may have assigned them and they may run at most once`,
      `  ${counted(schedules, 'schedule catches up by its', 'schedules catch up by their')} policy\n`,
    ].join('\n');
  }
  return [
    `the cluster would go on as it was at ${localTime(backupMs)}:`,
    `  ${counted(readyJobs, 'job is', 'jobs are')} ready to run`,
    `  ${failedJobs} would fail, as they may have started since and may run at most once`,
    `  ${counted(schedules, 'schedule goes', 'schedules go')} on from now\n`,
  ].join('\n');
}

/**
 * Formats the result of `cluster release`, which lets a restored cluster start jobs. `wasHeld` is false if someone else
 * released the cluster first.
 */
function releaseText({ wasHeld, failedJobs }: ClusterRelease): string {
  return wasHeld ? `released: the cluster goes on, and ${failedJobs} failed\n` : 'the cluster was released meanwhile\n';
}
