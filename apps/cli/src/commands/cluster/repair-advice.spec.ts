import type { ScheduleDays } from '@synod/client';
import { repairAdvice, type OutdatedDay } from './repair-advice.js';

function aDay(scheduleId: string, day: number, cause: string, upstream = 'orders', upstreamDay = day): OutdatedDay {
  const outdated = { schedule: upstream, date: `2026-03-0${upstreamDay}`, cause, message: '', replaced: false };
  return { scheduleId, date: `2026-03-0${day}`, outdated };
}

/** Returns the advice for `listed`, in a cluster whose other outdated days are `others`. */
function adviceFor(listed: readonly OutdatedDay[], others: readonly OutdatedDay[] = []): Promise<string[]> {
  const days = (id: string, { from }: { readonly from?: string | undefined } = {}) => {
    const times = others.filter(({ scheduleId, date }) => scheduleId === id && date === from);
    return Promise.resolve({ days: [{ times }] } as unknown as ScheduleDays);
  };
  return repairAdvice({ schedules: { days } }, listed);
}

it('consecutive changed days of a schedule share one backfill', async () => {
  const days = [aDay('revenue', 5, 'arrived'), aDay('revenue', 3, 'failed'), aDay('revenue', 2, 'ranAgain')];
  expect(await adviceFor(days)).toEqual([
    'synod schedule backfill orders --from 2026-03-02 --through 2026-03-03 --missing --downstream',
    'synod schedule backfill orders --from 2026-03-05 --through 2026-03-05 --missing --downstream',
  ]);
});

it('the repair of a run that has used an outdated run starts where the day has changed', async () => {
  const others = [aDay('revenue', 3, 'outdated', 'revenue', 2), aDay('revenue', 2, 'ranAgain')];
  expect(await adviceFor([aDay('weekly', 9, 'outdated', 'revenue', 3)], others)).toEqual([
    'synod schedule backfill orders --from 2026-03-02 --through 2026-03-02 --missing --downstream',
  ]);
});

it('a token that may not read the changed schedule is told to repeat its own run', async () => {
  expect(await adviceFor([aDay('revenue', 2, 'ranAgain', '')])).toEqual([
    'synod schedule backfill revenue --from 2026-03-02 --through 2026-03-02 --downstream',
  ]);
});

it('no command is suggested if the repair must start in a schedule that the token may not read', async () => {
  expect(await adviceFor([aDay('revenue', 2, 'failed', '')])).toEqual([expect.stringContaining('ask the owner')]);
});
