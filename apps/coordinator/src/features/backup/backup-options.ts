import { accessSync, constants, statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { NominalTimes } from '@synod/base';
import { BACKUP_KEY_OPTIONS, backupPassphrase, option, optionName, UsageError } from '@synod/config';
import type { ResolvedOptions } from '@synod/config';
import { CronError, nominalTimes } from '@synod/cron';
import type { Timing } from '@synod/cron';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const DEFAULT_EVERY_MS = DAY_MS;
const DEFAULT_KEEP = 14;

/** The backups that coordinators make by themselves. */
export const BACKUP_OPTIONS = {
  ...BACKUP_KEY_OPTIONS,
  backupDir: option.string({
    summary: 'Makes backups by itself, as files in this directory. Give the options of backups to all coordinators',
    valueName: 'dir',
    group: 'Backup',
  }),
  backupCommand: option.string({
    summary:
      'Makes backups by itself, into the standard input of this shell command. $SYNOD_BACKUP_NAME is a name for each, with its time in front',
    valueName: 'command',
    group: 'Backup',
  }),
  backupEvery: option.durationMs({
    summary: 'How often a backup is made: a day counts from midnight UTC',
    minMs: 60_000,
    maxMs: 366 * DAY_MS,
    defaultText: '24h',
    group: 'Backup',
  }),
  backupCron: option.string({
    summary: 'When backups are made, in place of --backup-every, such as "30 2 * * *"',
    valueName: 'expression',
    group: 'Backup',
  }),
  backupTimeZone: option.string({
    summary: 'Zone of the times of --backup-cron, such as Europe/Berlin',
    valueName: 'zone',
    defaultText: 'UTC',
    group: 'Backup',
  }),
  backupKeep: option.integer({
    summary: 'So many of the newest backups stay in the directory',
    unit: 'backups',
    min: 1,
    max: 10_000,
    defaultText: String(DEFAULT_KEEP),
    group: 'Backup',
  }),
  backupKeepFor: option.durationMs({
    summary: 'Of those, older ones are deleted too; the newest one always stays',
    minMs: HOUR_MS,
    maxMs: 3_650 * DAY_MS,
    group: 'Backup',
  }),
  backupTimeout: option.durationMs({
    summary: 'A backup that takes longer has failed, and its command is ended',
    minMs: 1_000,
    maxMs: 7 * DAY_MS,
    default: HOUR_MS,
    group: 'Backup',
  }),
};

/** Where backups go. */
export type BackupPlace =
  | {
      readonly kind: 'directory';
      readonly path: string;
      readonly keep: number;
      /** Undefined: their age doesn't matter. */
      readonly keepForMs: number | undefined;
    }
  | { readonly kind: 'command'; readonly command: string };

export interface BackupPlan {
  readonly place: BackupPlace;
  readonly times: NominalTimes;
  readonly timeoutMs: number;
  /** Empty: they aren't encrypted. */
  readonly passphrase: string;
}

type BackupValues = ResolvedOptions<typeof BACKUP_OPTIONS>;

/** What the options say; undefined: this coordinator makes no backups by itself. Throws UsageError for what could never work. */
export function backupPlan(values: BackupValues): BackupPlan | undefined {
  const { backupDir, backupCommand } = values;
  const passphrase = backupPassphrase(values);
  if (backupDir === undefined && backupCommand === undefined) {
    const stray = firstGiven(values, ['backupEvery', 'backupCron', 'backupTimeZone', 'backupKeep', 'backupKeepFor']);
    if (stray === undefined) return undefined;
    throw refused(stray, `--${stray} needs a place for the backups: give --backup-dir DIR or --backup-command COMMAND`);
  }
  const place = backupCommand === undefined ? directoryOf(values, backupDir ?? '') : commandOf(values, backupCommand);
  return { place, times: timesOf(values), timeoutMs: values.backupTimeout, passphrase };
}

function commandOf(values: BackupValues, command: string): BackupPlace {
  if (values.backupDir !== undefined) {
    throw refused('backup-command', 'backups go to --backup-dir or to --backup-command: leave one of them out');
  }
  const stray = firstGiven(values, ['backupKeep', 'backupKeepFor']);
  if (stray === undefined) return { kind: 'command', command };
  throw refused(stray, `--${stray} is for --backup-dir: what --backup-command stores is its own to delete`);
}

function directoryOf({ backupKeep, backupKeepFor }: BackupValues, directory: string): BackupPlace {
  const path = resolve(directory);
  try {
    if (!statSync(path).isDirectory()) throw new Error('it is no directory');
    accessSync(path, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    // It isn't made here: it may be where a disk is to be mounted.
    const why = (error as Error).message;
    const message = `backups can't be written to --backup-dir ${directory} (${why}): make it, or mount it, for the user of this coordinator`;
    throw new UsageError({ code: 'invalidValue', option: 'backup-dir' }, message, { cause: error });
  }
  return { kind: 'directory', path, keep: backupKeep ?? DEFAULT_KEEP, keepForMs: backupKeepFor };
}

function timesOf(values: BackupValues): NominalTimes {
  const timing = timingOf(values);
  try {
    return nominalTimes(timing);
  } catch (error) {
    if (!(error instanceof CronError)) throw error;
    const option = timing.kind === 'cron' ? 'backup-cron' : 'backup-every';
    throw new UsageError({ code: 'invalidValue', option }, `--${option}: ${error.message}`, { cause: error });
  }
}

function timingOf({ backupCron, backupTimeZone, backupEvery }: BackupValues): Timing {
  if (backupCron === undefined) {
    if (backupTimeZone === undefined) return { kind: 'every', everyMs: backupEvery ?? DEFAULT_EVERY_MS, offsetMs: 0 };
    throw refused('backup-time-zone', '--backup-time-zone is for --backup-cron: give that too, or leave it out');
  }
  if (backupEvery === undefined) {
    return { kind: 'cron', expression: backupCron, timeZone: backupTimeZone ?? 'UTC', dst: 'once' };
  }
  throw refused('backup-cron', '--backup-cron and --backup-every both say when: leave one of them out');
}

/** The flag of the first of these options that has a value. */
function firstGiven(values: BackupValues, keys: readonly (keyof BackupValues)[]): string | undefined {
  const key = keys.find((it) => values[it] !== undefined);
  return key === undefined ? undefined : optionName(key, BACKUP_OPTIONS[key]);
}

function refused(option: string, message: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option }, message);
}
