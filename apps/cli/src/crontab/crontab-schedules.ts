import type { JobSpec, Schedule, ScheduleSpec } from '@synod/client';
import { CronError, nominalTimes } from '@synod/cron';
import { freeId, nameOf } from './crontab-ids.js';
import type { ImportOptions } from './import-options.js';
import { isMail, withChanges } from './kept-changes.js';
import { commandOf, isImported, isOfFile, schedulesOfLines } from './known-schedules.js';
import { mailToOf, type MailTo } from './mail-to.js';
import type { Crontab, CrontabEntry, CrontabProblem } from './parse-crontab.js';

/** A schedule that stands for a line of a crontab. */
export interface ImportedSchedule {
  readonly line: number;
  readonly scheduleId: string;
  readonly spec: ScheduleSpec;
  /** As the line has it, for people. */
  readonly command: string;
  /** The next time at which it fires. */
  readonly nextMs: number | undefined;
  /** Who is told when it fails. */
  readonly mailTo?: MailTo | undefined;
  /** The job that mailed for an earlier import. */
  readonly oldMail?: JobSpec | undefined;
  /** What was changed since the last import, and stays. */
  readonly kept: readonly string[];
  /** It runs this command, and somebody made it anew since: it is left as it is. */
  readonly isForeign: boolean;
}

export interface CrontabImport {
  readonly schedules: readonly ImportedSchedule[];
  readonly problems: readonly CrontabProblem[];
  /** Ids of those that an import of this file made, and for which no line stands any more. */
  readonly left: readonly string[];
}

/** What cron itself sets, unless the file does. */
const DEFAULT_SHELL = '/bin/sh';
const DEFAULT_PATH = '/usr/bin:/bin';

/**
 * Schedules that do what cron did: jobs start whatever else runs, and what was missed isn't made up for. A line finds the schedule that was made
 * of it before; what was changed of that since stays.
 */
export function crontabSchedules(crontab: Crontab, options: ImportOptions): CrontabImport {
  const schedules: ImportedSchedule[] = [];
  const problems = [...crontab.problems];
  const own = options.known.filter((schedule) => isOfFile(schedule, options));
  const found = schedulesOfLines(crontab.entries, own);
  const ids = new Set(options.known.map(({ scheduleId }) => scheduleId));
  for (const entry of crontab.entries) {
    const taken = found.has(entry) ? undefined : takenId(entry, options);
    if (taken !== undefined) {
      const message = `${taken} is there, and no import made it: delete it, or import with another --prefix`;
      problems.push({ line: entry.line, message });
      continue;
    }
    try {
      const schedule = scheduleOf(entry, found.get(entry), ids, options);
      ids.add(schedule.scheduleId);
      schedules.push(schedule);
    } catch (error) {
      if (!(error instanceof CronError)) throw error;
      problems.push({ line: entry.line, message: error.message });
    }
  }
  const standing = new Set(found.values());
  // A line that is refused has not gone.
  const isRefused = ({ spec }: Schedule) => crontab.problems.some(({ text }) => text?.endsWith(commandOf(spec)));
  return {
    schedules,
    problems: problems.sort((left, right) => left.line - right.line),
    left: own.filter((it) => !standing.has(it) && !isRefused(it)).map(({ scheduleId }) => scheduleId),
  };
}

/** @throws CronError */
function scheduleOf(
  entry: CrontabEntry,
  before: Schedule | undefined,
  ids: ReadonlySet<string>,
  options: ImportOptions,
): ImportedSchedule {
  const { line, command } = entry;
  const timing = timingOf(entry, options);
  const times = nominalTimes({ kind: 'cron', expression: timing.cron, timeZone: timing.timeZone, dst: 'cron' });
  const about = { line, command, nextMs: times.next(options.nowMs) };
  const foreign = before === undefined ? foreignOf(command, options) : undefined;
  if (foreign !== undefined)
    return { ...about, scheduleId: foreign.scheduleId, spec: foreign.spec, kept: [], isForeign: true };
  const scheduleId = before?.scheduleId ?? freeId(options.prefix, nameOf(command), (id) => ids.has(id));
  const { overlap = 'allowAll' } = options;
  const fresh: ScheduleSpec = { timing, job: jobOf(entry, options), overlap, catchUp: 'none' };
  const { spec, kept } = before === undefined ? { spec: fresh, kept: [] } : withChanges(fresh, before, options);
  const onFailure = before?.spec.job.onFailure;
  const oldMail = onFailure && isMail(onFailure) ? onFailure : undefined;
  return { ...about, scheduleId, spec, kept, oldMail, mailTo: mailToOf(entry.settings['MAILTO']), isForeign: false };
}

/** The id that a line would have, where somebody else gave it to something else: both would run, or one be lost. */
function takenId({ command }: CrontabEntry, { known, prefix }: ImportOptions): string | undefined {
  const id = freeId(prefix, nameOf(command), () => false);
  const holder = known.find(({ scheduleId }) => scheduleId === id);
  return holder === undefined || isImported(holder) || commandOf(holder.spec) === command ? undefined : id;
}

/** `schedule create` with the id of an imported one makes it anew, for the same command. */
function foreignOf(command: string, { known, prefix, olderPrefix }: ImportOptions): Schedule | undefined {
  return known.find(
    (schedule) =>
      [prefix, olderPrefix].some((start) => schedule.scheduleId.startsWith(start)) &&
      !isImported(schedule) &&
      commandOf(schedule.spec) === command,
  );
}

function timingOf({ expression, settings }: CrontabEntry, { timeZone }: ImportOptions) {
  const { CRON_TZ: ownZone = '' } = settings;
  return { cron: expression, timeZone: ownZone === '' ? timeZone : ownZone };
}

/**
 * The command as cron runs it: by the crontab's shell, in the home directory, with the crontab's settings. `$HOME` is known where it
 * runs, so that the way there is part of the command.
 */
function jobOf(entry: CrontabEntry, options: ImportOptions): JobSpec {
  const { host, file, queue, timeoutMs, retries = 0 } = options;
  // cron lets nobody set whose job it is.
  const { LOGNAME: _, ...settings } = entry.settings;
  const { MAILTO: mailTo = '', SHELL: shell = DEFAULT_SHELL, PATH: path = DEFAULT_PATH } = settings;
  const user = entry.user ?? options.user;
  const where = {
    ...(host === undefined ? {} : { workerLabels: { host } }),
    ...(queue === undefined ? {} : { queue }),
  };
  const as = user === undefined ? {} : { user };
  return {
    ...where,
    labels: { source: 'crontab', file, ...(host === undefined ? {} : { host }), ...mailToOf(mailTo)?.spec.labels },
    ...(timeoutMs === undefined ? {} : { startToCloseTimeoutMs: timeoutMs }),
    ...(retries === 0 ? {} : { retry: { maxAttempts: retries + 1 } }),
    exec: {
      command: DEFAULT_SHELL,
      args: ['-c', FROM_HOME, shell, entry.command],
      env: { ...settings, PATH: path, SHELL: shell },
      ...as,
      ...(entry.stdin === undefined ? {} : { stdin: Buffer.from(entry.stdin) }),
    },
  };
}

/** As cron does: a home that isn't there is no reason not to run. */
const FROM_HOME = 'cd "$HOME" 2>/dev/null; exec "$0" -c "$1"';
