import type { Command, JobId } from '@synod/jobs';
import type { BackfillResult } from './backfill-report.js';
import { afterWaits, march, Repairs, runsOf, workingIn } from './repair.spec-support.js';

const BAD_HOUR = `${march(3)}T12:00`;
const DOWNSTREAM = { downstream: true };
const REST = { downstream: true, missing: true };

let repairs: Repairs;

const idsOf = ({ plan }: BackfillResult) => plan.flatMap(({ runs }) => runs.map(({ jobId }) => jobId));
const repairHour = async (modules = {}) =>
  idsOf(await repairs.backfill('hours', BAD_HOUR, BAD_HOUR, DOWNSTREAM, modules));
const cancel = (jobId: JobId = '') => repairs.apply({ type: 'cancelJob', jobId, reason: '' });

/** Runs all that can run, and returns the states of these runs. */
function outcomes(jobIds: readonly JobId[]): (string | undefined)[] {
  repairs.work();
  return jobIds.map((jobId) => repairs.recordOf(jobId)?.state);
}

function newestRun(scheduleId: string): JobId {
  return repairs.view.schedule(scheduleId)?.ledger.at(-1)?.jobId ?? '';
}

async function completeWeek(): Promise<void> {
  repairs = new Repairs();
  await repairs.define('hours', { cron: '0 0,12 * * *' });
  await repairs.define('days', { job: workingIn('days', afterWaits({ schedule: 'hours' })) });
  const week = afterWaits({ schedule: 'days', daysBefore: 1, throughDaysBefore: 7 });
  await repairs.define('week', { cron: '0 6 * * MON', job: week });
  await repairs.complete('hours', 2, 8);
  await repairs.complete('days', 2, 8);
  await repairs.complete('week', 9);
}

beforeEach(() => completeWeek());

it('cancelling the first run of a repair cancels the chain behind it, and the repair can be repeated', async () => {
  const [hour = '', ...later] = await repairHour();
  cancel(hour);
  expect(outcomes(later)).toEqual(['cancelled', 'cancelled']);
  expect(repairs.recordOf(later[0])?.cancelReason).toContain(`${hour} of hours for ${march(3)}`);
  expect([repairs.view.scheduleDay('week', march(9)).status, repairs.outdated()]).toEqual(['succeeded', []]);
  expect(outcomes(await repairHour())).toEqual(['succeeded', 'succeeded', 'succeeded']);
});

it.each([
  ['cancelled', 'cancelled'],
  ['failed', 'cancelled'],
  ['succeeded', 'succeeded'],
] as const)(
  'if a working run of a repair is cancelled and ends as %s, the later runs end as %s',
  async (end, state) => {
    const [hour = '', ...later] = await repairHour();
    repairs.finish(hour, end, () => cancel(hour));
    expect(outcomes(later)).toEqual([state, state]);
  },
);

it('the later runs of a repair wait for the retry of a run that has failed', async () => {
  const [hour = '', ...later] = await repairHour();
  repairs.finish(hour, 'failed');
  expect(outcomes(later)).toEqual(['running', 'running']);
  repairs.retry(hour);
  expect(outcomes(later)).toEqual(['succeeded', 'succeeded']);
});

it('cancelling one hour cancels only what needs its day, and the half-repaired runs are shown as outdated', async () => {
  const runs = idsOf(await repairs.backfill('hours', march(3), march(4), DOWNSTREAM));
  cancel(runs[2]);
  expect(outcomes(runs.slice(4))).toEqual(['succeeded', 'cancelled', 'cancelled']);
  expect(repairs.outdated()).toEqual(['days 4', 'week 9']);
  expect(outcomes(idsOf(await repairs.backfill('hours', march(3), march(4), REST)))).toEqual([
    'succeeded',
    'succeeded',
  ]);
});

it('a run with a range is cancelled while it waits for another of its days', async () => {
  const [, second, week] = idsOf(await repairs.backfill('days', march(3), march(4), DOWNSTREAM));
  cancel(second);
  repairs.work({ except: 'days' });
  expect(repairs.recordOf(week)?.state).toBe('cancelled');
});

it.each([
  ['the first', 'succeeded'],
  ['the second', 'succeeded'],
  ['the second, after the first has run,', 'succeeded'],
  ['each', 'cancelled'],
])('if a repair was started twice and %s is cancelled, its later runs end as %s', async (which, state) => {
  const [first = '', ...later] = await repairHour();
  const [second] = await repairHour();
  if (which.includes('has run')) repairs.finish(first, 'succeeded');
  if (!which.includes('second')) cancel(first);
  if (which !== 'the first') cancel(second);
  expect(outcomes(later)).toEqual([state, state]);
});

it('a repair is cancelled with the plain backfill that it was started to follow', async () => {
  await repairs.backfill('hours', BAD_HOUR, BAD_HOUR);
  const later = idsOf(await repairs.backfill('hours', march(3), march(3), REST));
  cancel(newestRun('hours'));
  expect(outcomes(later)).toEqual(['cancelled', 'cancelled']);
});

it('a repair outlives a later backfill of another day that is cancelled', async () => {
  const runs = await repairHour();
  await repairs.backfill('days', march(5), march(5));
  cancel(newestRun('days'));
  expect(outcomes(runs)).toEqual(['succeeded', 'succeeded', 'succeeded']);
});

it('a run that is no part of a repair goes on when the repair is cancelled', async () => {
  await repairs.define('audit', { job: afterWaits({ schedule: 'hours' }) });
  const [hour] = await repairHour();
  await repairs.backfill('audit', march(3), march(3));
  cancel(hour);
  expect(outcomes([newestRun('audit')])).toEqual(['succeeded']);
});

it('an older run that goes on with the old data does not make up for a cancelled run of a repair', async () => {
  await repairs.backfill('days', march(3), march(3));
  repairs.work({ except: 'days' });
  const [, day, week = ''] = await repairHour();
  cancel(day);
  expect(outcomes([week])).toEqual(['cancelled']);
});

it('a cancellation reaches the runs of a repair that are created after it', async () => {
  const propose = (command: Command) => {
    const reply = repairs.apply(command);
    if ('scheduleId' in command && command.scheduleId === 'hours') cancel(newestRun('hours'));
    return Promise.resolve(reply);
  };
  expect(outcomes(await repairHour({ propose }))).toEqual(['cancelled', 'cancelled', 'cancelled']);
});

it('a run that was cancelled with its repair runs when it is retried', async () => {
  const [hour, day = ''] = await repairHour();
  cancel(hour);
  expect(outcomes([day])).toEqual(['cancelled']);
  repairs.retry(day);
  expect(outcomes([day])).toEqual(['succeeded']);
});

it('a repeated repair takes up a failed day whose new run was cancelled with the first repair', async () => {
  await repairs.backfill('days', march(3), march(3));
  repairs.work({ failing: 'days' });
  cancel((await repairHour())[0]);
  repairs.work();
  const again = await repairs.backfill('hours', BAD_HOUR, BAD_HOUR, DOWNSTREAM);
  expect([runsOf(again), again.warnings]).toEqual([['hours 3', 'days 3', 'week 9'], []]);
});

it('the repair of a schedule that waits for its own yesterday is cancelled from the cancelled day on', async () => {
  await repairs.define('balance', { job: afterWaits({ schedule: 'balance', daysBefore: 1 }) });
  await repairs.complete('balance', 1, 4);
  const runs = idsOf(await repairs.backfill('balance', march(1), march(1), DOWNSTREAM));
  cancel(runs[1]);
  expect(outcomes(runs)).toEqual(['succeeded', 'cancelled', 'cancelled', 'cancelled']);
});

it('deleting the schedules of a repair cancels its waiting runs, even if their waits are allowed to fail', async () => {
  const steps = [
    { name: 'hours', allowFailure: true, job: { wait: { schedule: 'hours' } } },
    { name: 'mail', needs: { hours: 'succeeded' }, job: { exec: { command: 'true' } } },
  ];
  await repairs.define('days', { job: { workflow: { steps } } });
  const [hour, ...later] = await repairHour();
  for (const scheduleId of ['week', 'days', 'hours']) repairs.apply({ type: 'deleteSchedule', scheduleId });
  cancel(hour);
  expect(outcomes(later)).toEqual(['cancelled', 'cancelled']);
  expect(repairs.recordOf(later[0])?.cancelReason).toBe('its repair needed hours, which was deleted');
});

it('a run that is cancelled with its repair runs its clean-up, which costs its day the old success', async () => {
  const steps = [
    ...(afterWaits({ schedule: 'hours' }).workflow?.steps ?? []),
    { name: 'tidy', always: true, needs: { work: 'finished' }, job: { exec: { command: 'true' } } },
  ];
  await repairs.define('days', { job: { workflow: { steps } } });
  const [hour, ...later] = await repairHour();
  cancel(hour);
  expect(outcomes(later)).toEqual(['cancelled', 'cancelled']);
  expect(repairs.view.scheduleDay('days', march(3)).status).not.toBe('succeeded');
  expect(outcomes(await repairHour())).toEqual(['succeeded', 'succeeded', 'succeeded']);
});

it('the later runs of a repair keep waiting when its first run expires', async () => {
  await repairs.define('hours', {
    cron: '0 0,12 * * *',
    job: { exec: { command: 'true' }, scheduleToStartTimeoutMs: 1000 },
  });
  const runs = await repairHour();
  repairs.state.nowMs += 2000;
  expect(outcomes(runs)).toEqual(['expired', 'running', 'running']);
});
