import { resolve } from 'node:path';
import type { ClusterRelease } from '@synod/client';
import { backupPassphrase, UsageError } from '@synod/config';
import type { UsageCommand } from '@synod/config';
import { runCoordinator } from '../cluster-admin/coordinator-process.js';
import { withExamples } from '../flags/flags.js';
import { writeWhole } from '../io/atomic-write.js';
import { writeOut } from '../io/io.js';
import { size } from '../output/member-text.js';
import { localTime } from '../output/times.js';
import type { CliSession } from '../session/session.js';
import { counted } from '../text/counted.js';

/** For the day on which a majority of the coordinators is gone. `appsDir` is where the program of the coordinator is. */
export function addBackupCommands(cluster: UsageCommand, session: CliSession, appsDir: string): void {
  addBackupCommand(cluster, session);
  addRestoreCommand(cluster, session, appsDir);
  addReleaseCommand(cluster, session);
  addRecoverCommand(cluster, session, appsDir);
}

function addBackupCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('backup')
    .summary('write all that the cluster knows into a file')
    .description(
      'Writes jobs, queues, schedules and finished jobs into a file, as they are at one moment, while the cluster goes on. The file appears when it is ' +
        'whole. The environment variable SYNOD_BACKUP_KEY, or the file that SYNOD_BACKUP_KEY_FILE names, is a passphrase to encrypt it; keep that elsewhere. ' +
        'Output of jobs is not part of it. Coordinators make backups by themselves, too: see their --backup-dir.',
    )
    .argument('<file>', 'the file, or - for the standard output');
  withExamples(command, [
    ['synod cluster backup synod.backup', 'the file, and a line with its size'],
    ['synod cluster backup - | ssh backup@store "cat > synod.backup"', 'no file on this machine'],
  ]);
  command.action(async (file: string) => {
    const { SYNOD_BACKUP_KEY: backupKey, SYNOD_BACKUP_KEY_FILE: keyFile = '' } = session.io.env;
    const backupKeyFile = keyFile === '' ? undefined : keyFile;
    const parts = session.client.backup(backupPassphrase({ backupKey, backupKeyFile }));
    if (file === '-') {
      for await (const part of parts) await writeOut(session.io.stdout, part);
      return;
    }
    const bytes = await writeWhole(resolve(file), parts, 'the backup');
    await session.show({ file, bytes }, (shown) => `${shown.file} holds the cluster: ${size(bytes)}\n`);
  });
}

function addRestoreCommand(cluster: UsageCommand, session: CliSession, appsDir: string): void {
  const command = cluster
    .command('restore')
    .summary('make a new cluster of a backup')
    .description(
      'Runs a coordinator, in the foreground, that begins a new cluster with what the backup holds; all options behind the file are the coordinator’s. ' +
        'The cluster can be looked at, and starts nothing before `synod cluster release`. From the next start on, run the coordinator as always. ' +
        'The passphrase of the backup is taken from SYNOD_BACKUP_KEY, or from the file that SYNOD_BACKUP_KEY_FILE names.',
    )
    .argument('<file>', 'the backup, or - for the standard input')
    .argument('[options...]', 'options of the coordinator: --id, --listen, --data, …')
    .allowUnknownOption();
  withExamples(command, [
    [
      'synod cluster restore synod.backup --id c1 --listen 10.0.0.1:7401 --data /var/lib/synod',
      'others join it as any cluster',
    ],
  ]);
  command.action(async (file: string) => {
    if (file.startsWith('-') && file !== '-') {
      throw new UsageError(
        { code: 'missingValue', option: 'file' },
        `the backup comes before ${file}: synod cluster restore FILE --id ID --data DIR`,
      );
    }
    const options = wordsBehind(session, 'restore').filter((word, index, all) => index !== all.indexOf(file));
    session.exitStatus = await runCoordinator(session.io, appsDir, ['--restore', file, ...options]);
  });
}

function addRecoverCommand(cluster: UsageCommand, session: CliSession, appsDir: string): void {
  const command = cluster
    .command('recover')
    .summary('make a new cluster of one coordinator that is left')
    .description(
      'For when a majority of the coordinators is gone for good. Runs the one that is left, in the foreground, as a cluster of its own, with all that it ' +
        'knows; what only the others knew is lost. Takes the coordinator’s options, as it was started with. If several are left, stop them, copy their ' +
        'data directories here, and name each with --survivor: what they know is kept, too. Never start the others again: let new ones join. From the next start on, run the coordinator as always.',
    )
    .argument('[options...]', 'options of the coordinator: --id, --listen, --data, …')
    .allowUnknownOption();
  withExamples(command, [
    ['synod cluster recover --id c1 --listen 10.0.0.1:7401 --data /var/lib/synod', 'c1 leads alone, and jobs run'],
    [
      'synod cluster recover --id c1 --listen 10.0.0.1:7401 --data /var/lib/synod --survivor /copies/c2',
      'the same, with all that c2 had, too',
    ],
  ]);
  command.action(async () => {
    session.exitStatus = await runCoordinator(session.io, appsDir, ['--recover', ...wordsBehind(session, 'recover')]);
  });
}

/** As they were typed: options that the coordinator and this program share are the coordinator's here. */
function wordsBehind({ argv }: CliSession, name: string): readonly string[] {
  return argv.slice(argv.indexOf(name) + 1);
}

function addReleaseCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('release')
    .summary('let a restored cluster go on')
    .description(
      'Lets a cluster go on that was made of a backup: from then on it starts jobs. It says first what that does, and waits until no worker can still run a job of the cluster before; ' +
        'Ctrl-C leaves all as it is. Jobs that may run at most once, and may have started since the backup, fail; schedules go on from now.',
    )
    .option('--dry-run', 'only says what it would do');
  withExamples(command, [
    ['synod cluster release --dry-run', 'how many jobs would start, and how many fail'],
    ['synod cluster release', 'the same, and then it is done'],
  ]);
  command.action(async ({ dryRun }: { readonly dryRun?: boolean }) => {
    const plan = await session.client.releaseCluster({ dryRun: true });
    if (dryRun === true || !plan.wasHeld) return session.show(plan, planText);
    // Programs get one document, of what was done.
    if (!session.structured) await session.print(planText(plan));
    await waitUntil(session, plan.notBeforeMs);
    return session.show(await session.client.releaseCluster(), releaseText);
  });
}

async function waitUntil(session: CliSession, wallMs: number): Promise<void> {
  const waitMs = wallMs - Date.now();
  if (waitMs <= 0) return;
  session.note(
    `workers may still run jobs of the cluster before: waiting until ${localTime(wallMs)}, Ctrl-C leaves all as it is`,
  );
  // Somewhat longer: the clock of the coordinator decides.
  await new Promise((resolve) => setTimeout(resolve, waitMs + 200));
}

function planText({ wasHeld, backupMs, readyJobs, failedJobs, schedules }: ClusterRelease): string {
  if (!wasHeld) return 'the cluster was not held: nothing to do\n';
  return [
    `the cluster would go on as it was at ${localTime(backupMs)}:`,
    `  ${counted(readyJobs, 'job is', 'jobs are')} ready to run`,
    `  ${failedJobs} would fail, as they may have started since and may run at most once`,
    `  ${counted(schedules, 'schedule goes', 'schedules go')} on from now\n`,
  ].join('\n');
}

/** Another one may have released it meanwhile. */
function releaseText({ wasHeld, failedJobs }: ClusterRelease): string {
  return wasHeld ? `released: the cluster goes on, and ${failedJobs} failed\n` : 'the cluster was released meanwhile\n';
}
