import type { Schedule, ScheduleSpec } from '@synod/client';
import { isIdOf, nameOf } from './crontab-ids.js';
import type { CrontabEntry } from './parse-crontab.js';

/** What tells the schedules of one file from those of others. */
export interface CrontabSource {
  /** In front of the ids. */
  readonly prefix: string;
  /** The same as versions made it that cut long names without a hash. */
  readonly olderPrefix: string;
  /** The label `file`. */
  readonly file: string;
  /** The label `host`: of whom is pinned to it. */
  readonly host: string | undefined;
}

export function isImported({ spec }: Schedule): boolean {
  return spec.job.labels?.['source'] === 'crontab';
}

/** Whether an import of this file made the schedule. Those of older versions have no labels for file and host. */
export function isOfFile(schedule: Schedule, { prefix, olderPrefix, file, host }: CrontabSource): boolean {
  const { scheduleId, spec } = schedule;
  const { file: ownFile, host: ownHost } = spec.job.labels ?? {};
  if (!isImported(schedule)) return false;
  if (ownFile !== undefined) return ownFile === file && ownHost === host && scheduleId.startsWith(prefix);
  return isIdOf(scheduleId, olderPrefix, nameOf(commandOf(spec)));
}

/** The line of the shell that it runs; empty when it runs something else. */
export function commandOf({ job }: ScheduleSpec): string {
  return ('exec' in job ? job.exec?.args?.at(-1) : undefined) ?? '';
}

interface Line {
  readonly time: string;
  readonly command: string;
  readonly program: string;
}

function lineOfSchedule({ spec }: Schedule): Line {
  const command = commandOf(spec);
  const stdin = 'exec' in spec.job ? Buffer.from(spec.job.exec?.stdin ?? []).toString() : '';
  const time = 'cron' in spec.timing ? spec.timing.cron : '';
  return { time, command: `${command}%${stdin}`, program: nameOf(command) };
}

function lineOfEntry({ expression: time, command, stdin = '' }: CrontabEntry): Line {
  return { time, command: `${command}%${stdin}`, program: nameOf(command) };
}

/** By what a line finds its schedule: the surest first, and never by its place in the file. */
const MATCH_KEYS: readonly (readonly [keyOf: (line: Line) => string, isUnsure: boolean])[] = [
  [({ time, command }) => `${time} ${command}`, false],
  [({ command }) => command, false],
  // An argument was changed. Where several lines could be meant, each is a new one.
  [({ time, program }) => `${time} ${program}`, true],
];

/** The schedule that stands for each line that has one already. */
export function schedulesOfLines(
  entries: readonly CrontabEntry[],
  schedules: readonly Schedule[],
): ReadonlyMap<CrontabEntry, Schedule> {
  const found = new Map<CrontabEntry, Schedule>();
  for (const [keyOf, isUnsure] of MATCH_KEYS) {
    const used = new Set(found.values());
    const free = grouped(
      schedules.filter((it) => !used.has(it)),
      (it) => keyOf(lineOfSchedule(it)),
    );
    const open = grouped(
      entries.filter((it) => !found.has(it)),
      (it) => keyOf(lineOfEntry(it)),
    );
    for (const [key, lines] of open) {
      const candidates = free.get(key) ?? [];
      if (isUnsure && (lines.length > 1 || candidates.length > 1)) continue;
      for (const [index, schedule] of candidates.slice(0, lines.length).entries())
        found.set(lines[index] as CrontabEntry, schedule);
    }
  }
  return found;
}

function grouped<Item>(items: readonly Item[], keyOf: (item: Item) => string): Map<string, Item[]> {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}
