// Finds the commands that repair outdated runs. A repair must start where a day has changed, because a run that uses an
// outdated day is outdated again at once.
import type { Job, Outdated, SynodClient } from '@synod/client';

/** How many days are looked up to follow causes upstream. */
const MAX_LOOKUPS = 50;
const MAX_COMMANDS = 5;
const DAY_MS = 86_400_000;

type Client = { readonly schedules: Pick<SynodClient['schedules'], 'days'> };

/** A day of a schedule that has an outdated run. */
export interface OutdatedDay {
  readonly scheduleId: string;
  readonly date: string;
  readonly outdated: Outdated;
}

/** The day at which a repair starts. With `missing`, the day's successful runs stay, and only what follows them runs. */
interface Repair {
  readonly scheduleId: string;
  readonly date: string;
  readonly missing: boolean;
}

/** Returns the days of those jobs that need a repair. */
export function outdatedDaysOf(jobs: readonly Job[]): OutdatedDay[] {
  return jobs.flatMap(({ scheduleId, date, outdated }) =>
    outdated === undefined || outdated.replaced || date === undefined ? [] : [{ scheduleId, date, outdated }],
  );
}

/** Returns what to do about the outdated days, one command or instruction a line. */
export async function repairAdvice(client: Client, days: readonly OutdatedDay[]): Promise<string[]> {
  const seen = new Map(days.map((day) => [`${day.scheduleId} ${day.date}`, day]));
  const repairs: Repair[] = [];
  const instructions = new Set<string>();
  let lookups = 0;
  // The loop also visits the days that it adds.
  for (const { scheduleId, date, outdated } of seen.values()) {
    const upstream = { scheduleId: outdated.schedule, date: outdated.date };
    const key = `${upstream.scheduleId} ${upstream.date}`;
    if (upstream.scheduleId === '') {
      const isUpstreamFine = outdated.cause !== 'outdated' && outdated.cause !== 'failed';
      if (isUpstreamFine) repairs.push({ scheduleId, date, missing: false });
      else instructions.add("ask the owner of the schedule that your token can't read to repair it, with --downstream");
    } else if (outdated.cause !== 'outdated') {
      repairs.push({ ...upstream, missing: true });
    } else if (!seen.has(key)) {
      lookups += 1;
      const cause = lookups > MAX_LOOKUPS ? undefined : await causeOf(client, upstream.scheduleId, upstream.date);
      if (cause === undefined) instructions.add('start with the earliest runs in synod jobs --outdated');
      else seen.set(key, { ...upstream, outdated: cause });
    }
  }
  const commands = commandsFor(repairs);
  if (commands.length > MAX_COMMANDS) instructions.add('then look for the remaining runs with synod jobs --outdated');
  return [...commands.slice(0, MAX_COMMANDS), ...instructions];
}

async function causeOf({ schedules }: Client, scheduleId: string, date: string): Promise<Outdated | undefined> {
  const { days } = await schedules.days(scheduleId, { from: date, through: date });
  return days[0]?.times.find(({ outdated }) => outdated !== undefined)?.outdated;
}

/** Consecutive days of a schedule share a command. */
function commandsFor(repairs: readonly Repair[]): string[] {
  const keyOf = ({ scheduleId, missing, date }: Repair) => `${scheduleId} ${missing} ${date}`;
  const periods: (Repair & { through: string })[] = [];
  for (const repair of repairs.toSorted((left, right) => (keyOf(left) < keyOf(right) ? -1 : 1))) {
    const last = periods.at(-1);
    const isSameKind = last?.scheduleId === repair.scheduleId && last.missing === repair.missing;
    if (isSameKind && Date.parse(repair.date) - Date.parse(last.through) <= DAY_MS) last.through = repair.date;
    else periods.push({ ...repair, through: repair.date });
  }
  return periods.map(({ scheduleId, date, through, missing }) => {
    const flags = missing ? '--missing --downstream' : '--downstream';
    return `synod schedule backfill ${scheduleId} --from ${date} --through ${through} ${flags}`;
  });
}
