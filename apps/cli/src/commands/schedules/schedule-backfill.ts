import type { BackfillResult, OverlapPolicy } from '@synod/client';
import { option, UsageError, type UsageCommand } from '@synod/config';
import { isDate, readPeriod } from '@synod/cron';
import { plainValues, type ParameterFlags } from '@synod/job-file';
import { Option } from 'commander';
import { checked, withExamples } from '../../flags/flags.js';
import { keyWithoutPlaceholder } from '../../flags/key-flags.js';
import { timeTextFlag, zonedTimeFlag } from '../../flags/time-flags.js';
import { parameterFlag } from '../../job-options/parameter-flag.js';
import { backfillPlanText } from '../../output/backfill-plan-text.js';
import { timeInZone } from '../../output/schedule-text.js';
import { addOverlapFlag, zoneOf } from '../../schedule-options/schedule-options.js';
import type { CliSession } from '../../session/session.js';
import { noteWarnings } from '../../session/warnings.js';

/** A backfill may create thousands of runs, which takes a busy cluster longer than an ordinary call may. */
const BACKFILL_DEADLINE_MS = 5 * 60_000;

interface BackfillFlags extends ParameterFlags {
  readonly from: string;
  readonly to?: string;
  readonly through?: string;
  readonly overlap?: OverlapPolicy;
  readonly maxRunning?: number;
  readonly missing?: boolean;
  readonly downstream?: boolean;
  readonly dryRun?: boolean;
  readonly idempotencyKey?: string;
}

export function addBackfill(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('backfill')
    .summary('fire a schedule for past times, even if they already ran')
    .description(
      'Fires a schedule for each of its times in a past range, and prints the first and last time that fired. ' +
        'A regular run that falls due meanwhile takes the next turn. ' +
        "Dates and times without an offset are read in the schedule's time zone, which is UTC for an interval. " +
        "If a time can't fire, for example because its queue is full, none does.",
    )
    .argument('<id>', 'id of the schedule')
    .requiredOption(
      '--from <time>',
      'start of the range, such as 2026-11-01 or 2026-11-01T06:00Z',
      timeTextFlag('--from'),
    )
    .option('--through <time>', 'end of the range, inclusive; a date covers that whole day', timeTextFlag('--through'))
    .addOption(
      new Option('--to <time>', 'end of the range as an instant, inclusive, such as 2026-11-05T06:00')
        .argParser(timeTextFlag('--to'))
        .conflicts('through'),
    )
    .option('--missing', 'fire only the times that have no successful or unfinished run')
    .option('--downstream', 'also run again all that this makes outdated, in the schedules that wait for this one')
    .option('--dry-run', 'print the runs that would fire, and fire nothing')
    .option(
      '--idempotency-key <key>',
      'repeating the command with the same key within 24h fires no run twice',
      keyWithoutPlaceholder('--idempotency-key'),
    )
    .option(
      '--max-running <n>',
      'how many of these runs may be active at once, up to 1000; default 1',
      checked('--max-running', option.integer({ summary: '', unit: 'runs', min: 1, max: 1_000 })),
    );
  command.addOption(parameterFlag('the schedule'));
  addOverlapFlag(command, 'default bufferAll: run one after another');
  withExamples(command, [
    ['synod schedule backfill report --from 2026-11-01 --through 2026-11-05', 'rerun five days, one after another'],
    [
      'synod schedule backfill report --from 2026-11-01 --through 2026-11-30 --missing --max-running 3',
      'run the days of November that have not succeeded, three at a time',
    ],
    [
      'synod schedule backfill ingest --from 2026-11-03T14:00 --through 2026-11-03T14:00 --downstream --dry-run',
      'show what a repair of that hour would run',
    ],
  ]);
  command.action((id: string, flags: BackfillFlags) => backfill(session, id, flags));
}

async function backfill(session: CliSession, id: string, flags: BackfillFlags): Promise<void> {
  const { from, to, through, overlap, maxRunning, missing, downstream, dryRun, idempotencyKey } = flags;
  const endText = through ?? to;
  if (endText === undefined) {
    const example = isDate(from) ? `--through ${from} for that one day` : '--through 2026-11-05';
    throw new UsageError({ code: 'missingValue', option: '--through' }, `say where the range ends, such as ${example}`);
  }
  const { schedules } = session.client;
  const { spec } = await schedules.get(id);
  const zone = zoneOf(spec.timing);
  if (to !== undefined && (await isDayLeftOut(session, id, to, zone))) {
    throw new UsageError(
      { code: 'invalidValue', option: '--to' },
      `--to ${to} would leave out that day's runs: write --through ${to} to cover the day, or --to ${to}T00:00 to end before them`,
    );
  }
  const fromMs = zonedTimeFlag('--from', zone)(from);
  // The coordinator reads `through`, because only its own clock tells how much of today has passed.
  const end = through === undefined ? { toMs: zonedTimeFlag('--to', zone)(endText) } : { through };
  const span = {
    fromMs,
    params: plainValues(spec.params ?? [], flags.param ?? {}),
    ...end,
    ...(overlap && { overlap }),
    ...(maxRunning !== undefined && { maxRunning }),
    ...(missing && { missing }),
    ...(downstream && { downstream }),
    ...(dryRun && { dryRun }),
    ...(idempotencyKey !== undefined && { idempotencyKey }),
  };
  const result = await schedules.backfill(id, span, { deadlineMs: BACKFILL_DEADLINE_MS });
  const planText = await backfillPlanText(session, result.plan ?? []);
  const summary = dryRun ? dryRunText(result) : resultText(id, result, zone);
  await session.show({ scheduleId: id, ...result }, () => planText + summary);
  noteWarnings(session, result);

  const { fired, skipped, succeeded = 0, unfinished = 0 } = result;
  if (fired + skipped + succeeded + unfinished === 0) {
    const range = `${timeInZone(fromMs, zone)} ${through === undefined ? 'to' : 'through'} ${endText}`;
    const advice = `; to see its times: synod schedule preview ${id} --after ${from.replace(' ', 'T')}`;
    session.note(`nothing fired: ${id} has no past time in the range from ${range}${advice}`);
  }
}

/** True if `to` is a date on which the schedule is due after the day's first instant, where `--to` ends the range. */
async function isDayLeftOut(session: CliSession, id: string, to: string, zone: string): Promise<boolean> {
  if (!isDate(to)) return false;
  const { firstMs, lastMs } = readPeriod(to, () => zone);
  const [nextMs] = await session.client.schedules.preview(id, { afterMs: firstMs, count: 1 });
  return nextMs !== undefined && nextMs <= lastMs;
}

function resultText(id: string, result: BackfillResult, zone: string): string {
  const { fired, skipped, firstFiredMs, lastFiredMs, plan } = result;
  const counts = `${fired} fired, ${skipped} skipped${leftOutText(result)}; see synod schedule ledger ${id}\n`;
  if (firstFiredMs === undefined || lastFiredMs === undefined || plan !== undefined) return counts;
  return `${counts}first: ${timeInZone(firstFiredMs, zone)}\nlast:  ${timeInZone(lastFiredMs, zone)}\n`;
}

function dryRunText(result: BackfillResult): string {
  const skipped = result.skipped === 0 ? '' : `, ${result.skipped} would be skipped`;
  return `${result.fired} would fire${skipped}${leftOutText(result)}; nothing was changed\n`;
}

function leftOutText({ succeeded, unfinished = 0 }: BackfillResult): string {
  return succeeded === undefined ? '' : `, ${succeeded} already succeeded, ${unfinished} still unfinished`;
}
