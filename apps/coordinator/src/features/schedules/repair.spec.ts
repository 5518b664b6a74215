import type { Command, JobSpec } from '@synod/jobs';
import { queuesOfSpec } from '@synod/jobs';
import { afterWaits, march, Repairs, runsOf, workingIn } from './repair.spec-support.js';

const DOWNSTREAM = { downstream: true };
const REST = { downstream: true, missing: true };
const BAD_HOUR = `${march(3)}T12:00`;

let repairs: Repairs;

const repairHour = (changes = {}, modules = {}) =>
  repairs.backfill('hours', BAD_HOUR, BAD_HOUR, { ...DOWNSTREAM, ...changes }, modules);
const repairRest = (scheduleId: string, day: number) => repairs.backfill(scheduleId, march(day), march(day), REST);
const firedCounts = () => ['hours', 'days', 'week'].map((scheduleId) => repairs.firedCount(scheduleId));

beforeEach(async () => {
  repairs = new Repairs();
  const params = [{ name: 'target', type: 'PARAMETER_TYPE_STRING', default: 'live' } as const];
  await repairs.define('hours', { cron: '0 0,12 * * *', params });
  await repairs.define('days', { job: workingIn('days', afterWaits({ schedule: 'hours' })) });
  const week = afterWaits({ schedule: 'days', daysBefore: 1, throughDaysBefore: 7 });
  await repairs.define('week', { cron: '0 6 * * MON', job: workingIn('week', week) });
});

describe('a repair of a finished week', () => {
  beforeEach(async () => {
    await repairs.complete('hours', 2, 8);
    await repairs.complete('days', 2, 8);
    await repairs.complete('week', 9);
  });

  it('runs the hour, its day and its week again, and leaves nothing outdated', async () => {
    const result = await repairHour();
    expect(runsOf(result, true)).toEqual(['hours 3 12h', 'days 3 3h', 'week 9 6h']);
    expect(result).toMatchObject({ fired: 3, skipped: 0, warnings: [] });
    repairs.work();
    expect([firedCounts(), repairs.outdated()]).toEqual([[15, 8, 2], []]);
  });

  it('in a dry run gives the reasons, and proposes nothing', async () => {
    repairs.commands.length = 0;
    const { plan } = await repairHour({ dryRun: true });
    expect(plan.flatMap(({ runs }) => runs)).toMatchObject([
      { reason: '', jobId: '' },
      { reason: 'uses hours of 2026-03-03', jobId: '' },
      { reason: 'uses days of 2026-03-03', jobId: '' },
    ]);
    expect(repairs.commands).toEqual([]);
  });

  it('runs the end of a diamond once, after both of its sides', async () => {
    await repairs.define('both', { job: afterWaits({ schedule: 'hours' }, { schedule: 'days' }) });
    await repairs.complete('both', 3, 4);
    const result = await repairs.backfill('hours', march(3), march(4), DOWNSTREAM);
    expect(runsOf(result).slice(4)).toEqual(['days 3', 'days 4', 'both 3', 'both 4', 'week 9']);
    repairs.work();
    expect(repairs.outdated()).toEqual([]);
  });

  it('runs each time of a dependent that runs several times a day', async () => {
    await repairs.define('often', { cron: '0 8,20 * * *', job: afterWaits({ schedule: 'days', daysBefore: 1 }) });
    await repairs.complete('often', 4, 5);
    const runs = runsOf(await repairHour(), true);
    expect(runs.filter((run) => run.startsWith('often'))).toEqual(['often 4 8h', 'often 4 20h']);
    repairs.work();
    expect(repairs.outdated()).toEqual([]);
  });

  it('repeats a triggered run for its date, even if its schedule has no time on that date', async () => {
    await repairs.define('manual', { cron: '', job: afterWaits({ schedule: 'week' }) });
    repairs.apply({ type: 'triggerSchedule', scheduleId: 'manual', date: march(9), today: march(25) });
    repairs.work();
    expect(runsOf(await repairHour()).at(-1)).toBe('manual 9');
    repairs.work();
    expect([repairs.firedCount('manual'), repairs.outdated()]).toEqual([2, []]);
  });

  it('leaves a run that has yet to read the day, but repeats the runs that used its predecessor', async () => {
    await repairs.backfill('hours', march(3), `${march(3)}T00:00`);
    await repairs.backfill('days', march(3), march(3));
    expect(runsOf(await repairHour())).toEqual(['hours 3', 'week 9']);
    repairs.work();
    expect(repairs.outdated()).toEqual([]);
  });

  it('repeats an unfinished run that has already read the day', async () => {
    await repairs.backfill('days', march(3), march(3));
    repairs.work({ except: 'days' });
    expect(runsOf(await repairHour())).toEqual(['hours 3', 'days 3', 'week 9']);
    repairs.work();
    expect(repairs.outdated()).toEqual([]);
  });

  it('names an unfinished run that goes on with the old data, and cancelling that run completes the repair', async () => {
    await repairs.backfill('days', march(3), march(3));
    repairs.work({ except: 'days' });
    const [jobId = ''] = repairs.view.scheduleJobs('days').active;
    expect((await repairHour()).warnings).toEqual([expect.stringContaining(`synod job cancel ${jobId}`)]);
    repairs.apply({ type: 'cancelJob', jobId, reason: '' });
    repairs.work();
    expect([repairs.view.scheduleDay('days', march(3)).status, repairs.outdated()]).toEqual(['succeeded', []]);
  });

  it('leaves a run that was cancelled, and says so', async () => {
    await repairs.complete('hours', 10);
    await repairs.backfill('days', march(10), march(10));
    repairs.apply({ type: 'cancelJob', jobId: repairs.view.scheduleJobs('days').active[0] ?? '', reason: '' });
    repairs.work();
    const result = await repairs.backfill('hours', march(10), march(10), DOWNSTREAM);
    expect([result.fired, result.warnings]).toEqual([2, [expect.stringContaining('days of 2026-03-10 was cancelled')]]);
  });

  it('repeats a run that has failed on the bad day', async () => {
    await repairs.backfill('days', march(3), march(3));
    repairs.work({ failing: 'days' });
    expect(runsOf(await repairHour())).toEqual(['hours 3', 'days 3', 'week 9']);
  });

  it('without downstream counts the outdated runs, and its command repairs only those', async () => {
    const { warnings } = await repairs.backfill('hours', BAD_HOUR, BAD_HOUR);
    const command = 'synod schedule backfill hours --from 2026-03-03 --through 2026-03-03 --missing --downstream';
    expect(warnings).toEqual([`2 runs become outdated; to repair that: ${command}`]);
    repairs.work();
    expect(runsOf(await repairRest('hours', 3))).toEqual(['days 3', 'week 9']);
    expect(await repairRest('hours', 3)).toMatchObject({ fired: 0 });
    repairs.work();
    expect(await repairRest('hours', 3)).toMatchObject({ fired: 0, succeeded: 2, plan: [], warnings: [] });
  });

  it('names another outdated day that the new runs use, and missing repairs that day too', async () => {
    await repairs.complete('hours', 5);
    expect((await repairHour()).warnings).toEqual([expect.stringContaining('outdated days of 2026-03-05')]);
    repairs.work();
    expect(runsOf(await repairRest('days', 5))).toEqual(['days 5', 'week 9']);
    repairs.work();
    expect(repairs.outdated()).toEqual([]);
  });

  it('says that new runs will wait if another time of the day has failed', async () => {
    await repairs.backfill('hours', march(3), `${march(3)}T00:00`);
    repairs.work({ failing: 'default' });
    expect((await repairHour()).warnings).toEqual([expect.stringContaining('will wait for hours of 2026-03-03')]);
  });

  it('leaves the runs that the token cannot read, and says so without naming them', async () => {
    const result = await repairHour({}, { maySee: (job: JobSpec) => !queuesOfSpec(job).includes('days') });
    expect(runsOf(result)).toEqual(['hours 3']);
    expect(result.warnings).toEqual([expect.stringContaining("your token can't read")]);
  });

  it.each([{ params: { target: 'test' } }, { overlap: 'OVERLAP_POLICY_SKIP' }])(
    'is refused with %j',
    async (changes) => {
      await expect(repairHour(changes)).rejects.toMatchObject({ facts: { violations: [{ field: 'downstream' }] } });
    },
  );

  const capWeek = () => {
    repairs.apply({ type: 'setQueue', queue: 'week', settings: { maxUnfinished: 1 } } as Command);
    const job = { ...(repairs.view.schedule('hours')?.spec.job as JobSpec), queue: 'week' };
    repairs.apply({ type: 'submitJobs', specs: [job], idempotencyKey: '' });
  };

  it('fires nothing if a queue has no room for one of its runs', async () => {
    capWeek();
    await expect(repairHour()).rejects.toMatchObject({ facts: { code: 'queueCapReached' } });
    expect(firedCounts()).toEqual([14, 7, 1]);
  });

  it('needs room for only one run in the queue of a step', async () => {
    repairs.apply({ type: 'setQueue', queue: 'days', settings: { maxUnfinished: 1 } } as Command);
    expect(await repairs.backfill('hours', march(3), march(5), DOWNSTREAM)).toMatchObject({ fired: 10, skipped: 0 });
  });

  it('fires all runs even if a queue fills up meanwhile', async () => {
    const propose = (command: Command) => {
      if (repairs.firedCount('hours') === 15) capWeek();
      return Promise.resolve(repairs.apply(command));
    };
    expect(await repairHour({}, { propose })).toMatchObject({ fired: 3, skipped: 0, warnings: [] });
    expect(firedCounts()).toEqual([15, 8, 2]);
  });

  describe.each([{}, { missing: true }])('with a key and %j', (changes) => {
    const cases = [1, 2, 3].flatMap((commands) => [
      { commands, finishes: false },
      { commands, finishes: true },
    ]);

    it.each(cases)('fires each run once, if the first call ends after %j', async ({ commands, finishes }) => {
      await repairs.backfill('hours', BAD_HOUR, BAD_HOUR);
      repairs.work({ failing: 'default' });
      let applied = 0;
      const propose = (command: Command) => {
        const reply = repairs.apply(command);
        applied += 1;
        return applied === commands ? Promise.reject(new Error('the leader is gone')) : Promise.resolve(reply);
      };
      const request = { idempotencyKey: 'k', ...changes };
      await expect(repairHour(request, { propose })).rejects.toThrow('the leader is gone');
      if (finishes) repairs.work();
      const result = await repairHour(request);
      expect([runsOf(result), result.fired, result.warnings]).toEqual([['hours 3', 'days 3', 'week 9'], 3, []]);
      repairs.work();
      expect([firedCounts(), repairs.outdated()]).toEqual([[16, 8, 2], []]);
    });
  });

  it('fires each run once if two calls with one key overlap', async () => {
    const [first, second] = await Promise.all([1, 2].map(() => repairHour({ idempotencyKey: 'k' })));
    expect(first?.plan).toEqual(second?.plan);
    expect(firedCounts()).toEqual([15, 8, 2]);
  });

  it('refuses a key that was used for another period', async () => {
    await repairHour({ idempotencyKey: 'k' });
    const other = repairs.backfill('hours', march(4), march(4), { ...DOWNSTREAM, idempotencyKey: 'k' });
    await expect(other).rejects.toMatchObject({ facts: { code: 'idempotencyKeyReused' } });
  });
});

describe('a repair of a schedule that waits for its own yesterday', () => {
  beforeEach(() => repairs.define('sum', { job: afterWaits({ schedule: 'sum', daysBefore: 1 }) }));

  it('runs every later day once', async () => {
    await repairs.complete('sum', 2, 6);
    const result = await repairs.backfill('sum', march(3), march(4), DOWNSTREAM);
    expect([runsOf(result), result.warnings]).toEqual([['sum 3', 'sum 4', 'sum 5', 'sum 6'], []]);
    repairs.work();
    expect(repairs.outdated()).toEqual([]);
  });

  it('with missing runs the day that the first run went on without, and all after it', async () => {
    await repairs.complete('sum', 3, 4);
    const result = await repairs.backfill('sum', march(2), march(4), REST);
    expect([runsOf(result), result.warnings]).toEqual([['sum 2', 'sum 3', 'sum 4'], []]);
    repairs.work();
    expect(repairs.outdated()).toEqual([]);
  });

  it('without downstream does not count the runs that the backfill replaces', async () => {
    await repairs.complete('sum', 2, 6);
    const { warnings } = await repairs.backfill('sum', march(3), march(5), { dryRun: true });
    expect(warnings).toEqual([expect.stringContaining('1 run would become outdated')]);
  });
});

describe('a large backfill', () => {
  it('with downstream has more waiting runs than another backfill may, and lists the first 1,000', async () => {
    const { fired, plan } = await repairs.backfill('hours', '2024-09-01', march(2), DOWNSTREAM);
    expect([fired, plan[0]?.count, plan[0]?.runs.length]).toEqual([1_096, 1_096, 1_000]);
  });

  it('with downstream fires nothing above 10,000 runs', async () => {
    const refused = repairs.backfill('hours', '2010-01-01', march(2), DOWNSTREAM);
    await expect(refused).rejects.toMatchObject({ reason: 'BACKFILL_TOO_LARGE' });
    expect(repairs.firedCount('hours')).toBe(0);
  });
});

describe('a backfill of a day with several times', () => {
  it('with missing fires only the times that a waiting step lacks', async () => {
    await repairs.backfill('hours', BAD_HOUR, BAD_HOUR);
    repairs.work();
    const result = await repairs.backfill('hours', march(3), march(3), { missing: true, dryRun: true });
    expect([runsOf(result, true), result.succeeded]).toEqual([['hours 3 0h'], 1]);
  });

  it.each([
    [{ missing: true }, ['hours 3 0h']],
    [{}, ['hours 3 0h', 'hours 3 6h', 'hours 3 18h']],
  ])('with %j completes the day after its timing was edited', async (changes, expected) => {
    await repairs.backfill('hours', BAD_HOUR, BAD_HOUR);
    repairs.work();
    await repairs.define('hours', { cron: '0 6,18 * * *' });
    expect(runsOf(await repairs.backfill('hours', march(3), march(3), { ...changes, dryRun: true }), true)).toEqual(
      expected,
    );
    await repairs.backfill('hours', march(3), march(3), changes);
    repairs.work();
    expect(repairs.view.scheduleDay('hours', march(3)).status).toBe('succeeded');
  });

  it('with a key fires each time once', async () => {
    const call = () => repairs.backfill('hours', march(3), march(4), { idempotencyKey: 'k' });
    expect([(await call()).fired, (await call()).fired, repairs.firedCount('hours')]).toEqual([4, 4, 4]);
  });
});

it('a repair of a schedule that runs only on request is refused with the option that makes it work', async () => {
  await repairs.define('upload', { cron: '' });
  await expect(repairs.backfill('upload', march(3), march(3), DOWNSTREAM)).rejects.toThrow('add --missing');
  await expect(repairRest('upload', 3)).resolves.toMatchObject({ fired: 0 });
});

describe('a repair behind which a keep policy has removed the runs', () => {
  beforeEach(async () => {
    const job = {
      ...workingIn('twice', afterWaits({ schedule: 'hours' })),
      keep: { succeeded: { forMs: 0 }, failed: { forMs: 0 } },
    };
    await repairs.define('twice', { cron: '0 4,16 * * *', job });
    await repairs.complete('hours', 3);
    await repairs.backfill('twice', march(3), march(3));
  });

  it.each([
    ['succeeded', {}],
    ['failed', { failing: 'twice' }],
  ])('repeats every time that has %s', async (_, outcomes) => {
    repairs.work(outcomes);
    expect(repairs.view.listJobs({ states: [], queue: '', schedule: 'twice' }, undefined, 10)).toEqual([]);
    const result = await repairHour();
    expect([runsOf(result, true), result.warnings]).toEqual([['hours 3 12h', 'twice 3 4h', 'twice 3 16h'], []]);
  });
});
