import type { CatchUpPolicy, DayOffPolicy, DstRule, OverlapPolicy, ScheduleSpec, ScheduleTiming } from '@synod/client';
import { option, UsageError } from '@synod/config';
import { CronError } from '@synod/cron';
import { anyDelay, InvalidValue, parseTime } from '@synod/job-file';
import { DELAY_MAX_MS, JITTER_MAX_MS, ENUM_NAMES, KEEP_RUNS_DEFAULT, KEEP_RUNS_MAX } from '@synod/wire';
import { Option, type Command } from 'commander';
import { checked } from '../flags/flags.js';
import { timeFlag } from '../flags/time-flags.js';

const every = option.durationMs({ summary: '', minMs: 1_000, maxMs: DELAY_MAX_MS });
const late = option.durationMs({ summary: '', minMs: 1_000, maxMs: DELAY_MAX_MS });
const jitter = option.durationMs({ summary: '', minMs: 0, maxMs: JITTER_MAX_MS });
const keepRuns = option.integer({ summary: '', min: 0, max: KEEP_RUNS_MAX, unit: 'runs' });
const maxRuns = option.integer({ summary: '', min: 1, max: 2 ** 32 - 1, unit: 'runs' });

export interface TimingFlags {
  readonly cron?: string;
  readonly timeZone?: string;
  readonly dst?: DstRule;
  readonly every?: number;
  readonly offset?: number;
}

/** A time flag's original text and its parsed value. */
interface GivenTime {
  readonly text: string;
  readonly timeMs: number;
}

export interface RulesFlags {
  readonly description?: string;
  readonly overlap?: OverlapPolicy;
  readonly catchUp?: CatchUpPolicy;
  readonly window?: number;
  readonly late?: number;
  readonly workdays?: string;
  readonly onDayOff?: DayOffPolicy;
  readonly jitter?: number;
  readonly from?: GivenTime;
  readonly until?: GivenTime;
  readonly maxRuns?: number;
  readonly keepRuns?: number;
}

const GROUP = 'Schedule:';

function add(command: Command, flags: string, description: string, parse?: (text: string) => unknown): void {
  const flag = new Option(flags, description).helpGroup(GROUP);
  command.addOption(parse === undefined ? flag : flag.argParser(parse));
}

export function addTimingFlags(command: Command): void {
  add(
    command,
    '--cron <expression>',
    'cron expression: five fields, six with leading seconds, or a macro such as @daily',
  );
  add(
    command,
    '--time-zone <name>',
    "time zone of --cron and of the runs' dates, such as Europe/Berlin or +05:30 (default UTC)",
  );
  const dst =
    "how to treat times that daylight saving skips or repeats: like Debian's cron (default), skip, once or both";
  command.addOption(new Option('--dst <rule>', dst).choices(Object.keys(ENUM_NAMES.DstRule)).helpGroup(GROUP));
  add(
    command,
    '--every <duration>',
    'fire at a fixed interval instead of by --cron, such as 30s or 6h',
    checked('--every', every),
  );
  add(
    command,
    '--offset <duration>',
    'with --every: fire this long after each multiple of the interval',
    checked('--offset', anyDelay),
  );
}

export function addRulesFlags(command: Command): void {
  add(command, '--description <text>', 'what the schedule is for, in any language; lists and alerts show it');
  command.addOption(
    new Option(
      '--overlap <policy>',
      'what to do if an earlier job is still running (default skip; allowAll without --cron or --every)',
    )
      .choices(Object.keys(ENUM_NAMES.OverlapPolicy))
      .helpGroup(GROUP),
  );
  command.addOption(
    new Option(
      '--catch-up <policy>',
      'which firings to catch up that are over 10 s late because there was no leader (default latest)',
    )
      .choices(Object.keys(ENUM_NAMES.CatchUpPolicy))
      .helpGroup(GROUP),
  );
  add(
    command,
    '--window <duration>',
    'with --catch-up window: how late a firing may be and still run',
    checked('--window', every),
  );
  add(
    command,
    '--late <duration>',
    'report the schedule as late if no job has succeeded this long after a scheduled time',
    checked('--late', late),
  );
  add(
    command,
    '--jitter <duration>',
    'delay each firing by up to this long, spread evenly',
    checked('--jitter', jitter),
  );
  addWorkdaysFlags(command);
  add(command, '--from <time>', 'do not fire before this time, such as 2026-12-01T00:00Z', boundFlag('--from'));
  add(command, '--until <time>', 'do not fire after this time', boundFlag('--until'));
  add(command, '--max-runs <number>', 'stop firing after this many runs in all', checked('--max-runs', maxRuns));
  add(
    command,
    '--keep-runs <number>',
    `how many of the last runs to keep with their output and files (default ${KEEP_RUNS_DEFAULT})`,
    checked('--keep-runs', keepRuns),
  );
}

export function addWorkdaysFlags(command: Command): void {
  add(command, '--workdays <name>', 'fire only on the working days of this set; see synod workdays');
  command.addOption(
    new Option(
      '--on-day-off <policy>',
      'with --workdays: skip a time on a day off (default), or move it to a working day',
    )
      .choices(Object.keys(ENUM_NAMES.DayOffPolicy))
      .helpGroup(GROUP),
  );
}

/** Adds `--overlap` to a command that fires a schedule. `defaultText` describes the policy without the flag. */
export function addOverlapFlag(command: Command, defaultText: string): void {
  const flag = new Option('--overlap <policy>', `what to do if an earlier job is still running; ${defaultText}`);
  command.addOption(flag.choices(Object.keys(ENUM_NAMES.OverlapPolicy)));
}

/** Returns a schedule's time zone. Intervals are counted in UTC. */
export function zoneOf(timing: ScheduleSpec['timing']): string {
  return 'cron' in timing ? (timing.timeZone ?? 'UTC') : 'UTC';
}

/**
 * Converts `--cron` or `--every`, and their related flags, to the setting that says when a schedule is due. Returns
 * undefined if neither flag is given.
 */
export function timingOf({
  cron,
  timeZone,
  dst,
  every: everyMs,
  offset: offsetMs,
}: TimingFlags): ScheduleTiming | undefined {
  if (cron !== undefined && everyMs !== undefined) throw conflict('--every', 'and --cron exclude each other');
  if (cron !== undefined) {
    if (offsetMs !== undefined) throw conflict('--offset', 'belongs to --every');
    return { cron, ...(timeZone === undefined ? {} : { timeZone }), ...(dst === undefined ? {} : { dst }) };
  }
  if (timeZone !== undefined) throw conflict('--time-zone', 'belongs to --cron');
  if (dst !== undefined) throw conflict('--dst', 'belongs to --cron');
  if (everyMs === undefined && offsetMs !== undefined) throw conflict('--offset', 'belongs to --every');
  return everyMs === undefined ? undefined : { everyMs, ...(offsetMs === undefined ? {} : { offsetMs }) };
}

/** Like {@link timingOf}, for a whole schedule. Without a timing it runs on request, and may still have a time zone. */
export function timingFieldsOf(flags: TimingFlags): Pick<ScheduleSpec, 'timing' | 'timeZone'> {
  const { timeZone, ...others } = flags;
  const timing = timingOf(flags.cron === undefined && flags.every === undefined ? others : flags);
  if (timing !== undefined) return { timing };
  return { timing: { onRequest: true }, ...(timeZone === undefined ? {} : { timeZone }) };
}

export function rulesOf(flags: RulesFlags) {
  const { overlap, catchUp, window, jitter: jitterMs, late: lateMs, from, until, workdays, onDayOff } = flags;
  return {
    ...(flags.description === undefined ? {} : { description: flags.description }),
    ...(overlap === undefined ? {} : { overlap }),
    ...(catchUp === undefined && window === undefined ? {} : { catchUp: catchUp ?? ('window' as const) }),
    ...(window === undefined ? {} : { catchUpWindowMs: window }),
    ...(lateMs === undefined ? {} : { lateMs }),
    ...(workdays === undefined ? {} : { workdays }),
    ...(onDayOff === undefined ? {} : { onDayOff }),
    ...(jitterMs === undefined ? {} : { jitterMs }),
    ...(from === undefined ? {} : { startAtMs: from.timeMs }),
    ...(until === undefined ? {} : { endAtMs: until.timeMs }),
    ...(flags.maxRuns === undefined ? {} : { maxRuns: flags.maxRuns }),
    ...(flags.keepRuns === undefined ? {} : { keepRuns: flags.keepRuns }),
  };
}

/**
 * Returns warnings for `--from` and `--until` values whose time zone is ambiguous. The CLI interprets these values in
 * this machine's time zone, but the user may have meant the schedule's time zone. A value gets a warning only if the
 * two zones give different times.
 */
export function doubtfulBounds(timing: ScheduleSpec['timing'], { from, until }: RulesFlags): readonly string[] {
  if (!('cron' in timing)) return [];
  const timeZone = zoneOf(timing);
  return [from, until].flatMap((bound) => {
    if (bound === undefined || isSameInZone(bound, timeZone)) return [];
    const read = new Date(bound.timeMs).toISOString();
    return [`${bound.text} is ${read}, by the clock of this machine; for ${timeZone} give the time with its offset`];
  });
}

function isSameInZone({ text, timeMs }: GivenTime, timeZone: string): boolean {
  try {
    return parseTime(text, () => timeZone) === timeMs;
  } catch (error) {
    // The zone may skip or repeat this time. An unknown zone is reported by the coordinator.
    if (error instanceof InvalidValue) return false;
    if (error instanceof CronError) return true;
    throw error;
  }
}

function boundFlag(flag: string): (text: string) => GivenTime {
  const parse = timeFlag(flag);
  return (text) => ({ text, timeMs: parse(text) });
}

function conflict(flag: string, what: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option: flag }, `${flag} ${what}`);
}

/** Creates the error for a preview that has neither `--cron` nor `--every`. */
export function noTiming(): UsageError {
  return new UsageError(
    { code: 'missingValue', option: '--cron' },
    'say when: --cron "30 2 * * *" with --time-zone Europe/Berlin, or --every 5m',
  );
}
