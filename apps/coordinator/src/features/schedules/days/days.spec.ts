import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { UnaryHandler } from '@synod/rpc';
import type { WireListScheduleDaysRequest, WireListScheduleDaysResponseInput } from '@synod/wire';
import { aCall, march, TestPipelines, waitingFor } from '../../../testing/pipelines.spec-support.js';
import { daysRpcs } from './days-rpcs.js';

type Handler = UnaryHandler<WireListScheduleDaysRequest, WireListScheduleDaysResponseInput>;

const DAILY = { cron: '0 3 * * *' };
const FOUR_A_DAY = { cron: '0 */6 * * *' };
const REGION = { name: 'region', default: 'eu' };

let cluster: TestPipelines;

beforeEach(() => {
  cluster = new TestPipelines();
});

async function days(scheduleId: string, from: string, through = from, call = aCall()) {
  const { handle } = daysRpcs(cluster.modules).listScheduleDays.handler as Handler;
  return (await handle({ scheduleId, from, through }, call)).days ?? [];
}

/** Returns the letters of the days of March from `first` through `last`. */
async function lettersOf(scheduleId: string, first: number, last: number): Promise<string> {
  const dateOf = (day: number) => new Date(march(day)).toISOString().slice(0, 10);
  return (await days(scheduleId, dateOf(first), dateOf(last))).map(({ states }) => states).join(' ');
}

describe('the days of a schedule', () => {
  it('each day of a daily schedule stands as its last run does, also after the runs were dropped', async () => {
    await cluster.define('s', DAILY);
    cluster.pauseAt(march(6));
    cluster.run('s', march(1, 3), 'failed');
    cluster.run('s', march(1, 3), 'succeeded');
    cluster.run('s', march(2, 3), 'succeeded');
    cluster.run('s', march(2, 3), 'failed');
    cluster.run('s', march(4, 3));
    expect(await lettersOf('s', 0, 6)).toBe('- s f m r m -');
    cluster.dropHistory();
    expect(await lettersOf('s', 0, 6)).toBe('- s f m r m -');
  });

  it('the days between a backfilled run and the creation of the schedule are missing', async () => {
    await cluster.define('s', DAILY);
    cluster.run('s', march(-1, 3), 'succeeded');
    expect(await lettersOf('s', -2, 1)).toBe('- s m -');
  });

  it('runs with another value of a parameter are shown beside their days, which they leave as they were', async () => {
    await cluster.define('s', { ...DAILY, params: [REGION, { name: 'rows', default: '10' }] });
    cluster.pauseAt(march(3));
    cluster.run('s', march(-1, 3), 'succeeded', { region: 'us' });
    const jobId = cluster.run('s', march(1, 3), 'failed', { region: 'us' });
    cluster.run('s', march(2, 3), 'succeeded', { region: 'eu' });
    const all = await days('s', '2026-02-27', '2026-03-02');
    expect(all.map(({ states, otherValueCounts }) => [states, otherValueCounts])).toEqual([
      ['-', { s: 1 }],
      ['-', undefined],
      ['m', { f: 1 }],
      ['s', undefined],
    ]);
    const [day] = await days('s', '2026-03-01');
    expect(day?.uncountedRuns).toEqual([{ jobId, nominalMs: march(1, 3), state: 'f', reason: 'region=us' }]);
  });

  it("a run with another value is hidden from a token that doesn't cover the queue that it had", async () => {
    await cluster.define('s', { ...DAILY, params: [REGION] });
    cluster.run('s', march(-1, 3), 'succeeded', { region: 'us' });
    await cluster.define('s', { ...DAILY, params: [REGION], job: { queue: 'reports', exec: { command: 'true' } } });
    const [day] = await days('s', '2026-02-27', '2026-02-27', aCall('reports'));
    expect([day?.otherValueCounts, day?.uncountedRuns]).toEqual([undefined, undefined]);
  });

  it('a failure that the state has forgotten is found among the kept runs', async () => {
    await cluster.define('s', DAILY);
    cluster.pauseAt(march(40));
    for (let day = 1; day <= 32; day += 1) cluster.run('s', march(day, 3), 'failed');
    expect(await lettersOf('s', 1, 3)).toBe('f f f');
  });

  it('each of several times has its own letter, and a single day names their runs', async () => {
    await cluster.define('s', FOUR_A_DAY);
    cluster.pauseAt(march(3, 7));
    for (const hour of [0, 6, 12, 18]) cluster.run('s', march(1, hour), 'succeeded');
    const runs = [cluster.run('s', march(2, 0), 'succeeded'), cluster.run('s', march(2, 6), 'failed')];
    runs.push(cluster.run('s', march(2, 18)));
    cluster.run('s', march(3, 0), 'succeeded');
    const [day] = await days('s', '2026-03-02');
    expect(day?.counts).toEqual({ s: 1, f: 1, m: 1, r: 1 });
    expect(day?.times?.map(({ jobId }) => jobId)).toEqual([runs[0], runs[1], undefined, runs[2]]);
    cluster.dropHistory();
    expect(await lettersOf('s', 1, 4)).toBe('ssss sfmr sm-- ----');
  });

  it('days that the state describes fully are answered without reading runs', async () => {
    await cluster.define('s', FOUR_A_DAY);
    cluster.pauseAt(march(4));
    for (const hour of [0, 6, 12, 18, 24, 30]) cluster.run('s', march(1, hour), 'succeeded');
    const list = jest.spyOn(cluster.history, 'list');
    expect(await lettersOf('s', 1, 3)).toBe('ssss ssmm mmmm');
    expect(list).not.toHaveBeenCalled();
  });

  it('a day keeps the times that it had before the timing changed', async () => {
    await cluster.define('s', { cron: '0 3,15 * * *' });
    cluster.pauseAt(march(3));
    cluster.run('s', march(1, 3), 'succeeded');
    await cluster.define('s', FOUR_A_DAY);
    cluster.pauseAt(march(3));
    expect(await lettersOf('s', 1, 2)).toBe('sm mmmm');
  });

  it('the days of a clock change have 23 and 25 hourly times', async () => {
    await cluster.define('s', { cron: '0 * * * *', timeZone: 'Europe/Berlin' });
    expect(await days('s', '2026-03-29')).toMatchObject([{ counts: { '-': 23 } }]);
    expect(await days('s', '2026-10-25')).toMatchObject([{ counts: { '-': 25 } }]);
  });

  it('a day without a time is listed only if it has a run', async () => {
    await cluster.define('s', {});
    cluster.apply({ type: 'triggerSchedule', scheduleId: 's', today: '2026-03-01' });
    expect(await days('s', '2026-02-20', '2026-03-10')).toMatchObject([{ date: '2026-03-01', states: 'r' }]);
  });

  it('the times of a day that ran below feature level 14 come from the kept runs', async () => {
    cluster = new TestPipelines(13);
    await cluster.define('s', FOUR_A_DAY);
    cluster.pauseAt(march(3));
    cluster.run('s', march(1, 0), 'failed');
    cluster.run('s', march(1, 6), 'succeeded');
    cluster.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
    expect(await lettersOf('s', 1, 2)).toBe('fsmm mmmm');
    cluster.dropHistory();
    expect(await lettersOf('s', 1, 2)).toBe('uuuu uuuu');
  });

  it('an outdated run keeps its letter and its cause after it was dropped', async () => {
    await cluster.define('orders', DAILY);
    await cluster.define('report', { ...DAILY, job: waitingFor({ schedule: 'orders' }) });
    cluster.pauseAt(march(3));
    for (const day of [1, 2]) cluster.run('orders', march(day, 3), 'succeeded');
    for (const day of [1, 2]) cluster.run('report', march(day, 3));
    cluster.run('orders', march(2, 3), 'succeeded');
    cluster.dropHistory();
    expect(await lettersOf('report', 1, 2)).toBe('s o');
    const message = 'orders of 2026-03-02 ran again after this run had used it';
    expect(await days('report', '2026-03-02')).toMatchObject([{ times: [{ outdated: { message } }] }]);
    expect(JSON.stringify(await days('report', '2026-03-02', '2026-03-02', aCall('reports')))).not.toContain('orders');
  });

  it.each([{ cron: '* * * * * *' }, { everyMs: 1_000 }])('the times of %j are counted for 400 days', async (timing) => {
    await cluster.define('s', 'cron' in timing ? timing : { timing: { interval: timing } });
    cluster.pauseAt(march(1) + 9_500);
    for (const second of [0, 1, 4]) cluster.run('s', march(1) + second * 1_000, second === 1 ? 'failed' : 'succeeded');
    const all = await days('s', '2026-03-01', '2027-04-05');
    expect(all).toHaveLength(401);
    expect(all[0]).toMatchObject({ counts: { s: 2, f: 1, m: 7, '-': 86_390 }, times: [] });
    expect(all[400]?.counts).toEqual({ '-': 86_400 });
    const [day] = await days('s', '2026-03-01');
    expect(day?.times?.map(({ state }) => state).join('')).toBe('fmmmmmmm');
  });

  it('a frequent schedule has more times on a day of 25 hours, and fewer on the day of its end', async () => {
    const endAtMs = Date.parse('2026-10-26T00:59:59+01:00');
    await cluster.define('s', { cron: '*/20 * * * * *', timeZone: 'Europe/Berlin', endAtMs });
    const counts = (await days('s', '2026-10-24', '2026-10-27')).map((day) => day.counts?.['-']);
    expect(counts).toEqual([24 * 180, 25 * 180, 180]);
  });

  it('the default is today and the 30 days before', async () => {
    await cluster.define('s', DAILY);
    const dates = (await days('s', '', '')).map(({ date }) => date);
    expect([dates.length, dates[0], dates.at(-1)]).toEqual([31, '2026-01-30', '2026-03-01']);
  });

  it.each([
    ['2026-03-02', '2026-03-01'],
    ['2025-01-01', '2026-03-01'],
    ['2026-02-30', '2026-03-01'],
    ['9999-12-30', '9999-12-31'],
    ['0000-01-01', '0000-01-02'],
    ['', 'soon'],
  ])('the days from "%s" through "%s" are refused', async (from, through) => {
    await cluster.define('s', DAILY);
    await expect(days('s', from, through)).rejects.toMatchObject({ facts: { code: 'invalidRequest' } });
  });

  it('a token for another queue is refused', async () => {
    await cluster.define('s', DAILY);
    await expect(days('s', '', '', aCall('reports'))).rejects.toMatchObject({ facts: { code: 'wrongQueue' } });
  });
});
