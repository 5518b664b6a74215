import { addDays } from '../../records/schedules/dates.js';
import { rememberedDay } from '../../records/schedules/day-uses.js';
import type { RememberedDay } from '../../records/schedules/day-uses.js';
import { keyedRowKind } from '../../rows/keyed-rows.js';
import { RowTable } from '../../rows/rows.js';
import { HashSum } from '../../rows/hash-sum.js';
import { MAX_REMEMBERED_RUNS, MAX_REMEMBERED_USES, RunUses } from './run-uses.js';

const dateOf = (day: number) => addDays('2026-01-01', day);

function aDay(scheduleId: string, day: number, runCount: number, usesPerRun: number): RememberedDay {
  const date = dateOf(day);
  const use = { scheduleId: 'orders', firstDate: date, lastDate: date, order: 1 };
  const uses = Array.from({ length: usesPerRun }, () => use);
  const runs = Array.from({ length: runCount }, (_, timeMs) => ({ jobId: 'j', nominalMs: timeMs, timeMs, uses }));
  return { scheduleId, date, runs };
}

describe('the uses that a schedule remembers', () => {
  let table: RunUses;

  beforeEach(() => {
    table = new RunUses(new RowTable(keyedRowKind('tu', rememberedDay), new HashSum()));
  });

  it.each([
    ['runs', MAX_REMEMBERED_RUNS / 10, 1],
    ['uses', 10, MAX_REMEMBERED_USES / 100],
  ])('lose their earliest other day beyond the limit on %s, and other schedules lose none', (_, runs, usesPerRun) => {
    table.set(aDay('quiet', 0, 1, 1));
    for (let day = 1; day <= 10; day += 1) table.set(aDay('busy', day, runs, usesPerRun));
    table.set(aDay('busy', 10, runs, usesPerRun));
    expect(table.datesOf('busy')).toHaveLength(10);
    table.set(aDay('busy', 0, 1, 1));
    expect(table.datesOf('busy').sort()).toEqual([0, 2, 3, 4, 5, 6, 7, 8, 9, 10].map(dateOf));
    expect(table.datesOf('quiet')).toEqual([dateOf(0)]);
  });

  it('lose a day that exceeds a limit by itself, and then take no memory', () => {
    table.set(aDay('busy', 0, 1, MAX_REMEMBERED_USES + 1));
    expect([table.datesOf('busy'), table.usersOf('orders'), table.bytes]).toEqual([[], [], 0]);
  });
});
