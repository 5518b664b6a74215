import { inputsOf, MIN_SERVING_LEVEL, ON_REQUEST_TIMING } from '@synod/jobs';
import type { Command, CommandReply, JobRecord, ScheduleRecord, TriggerSchedule } from '@synod/jobs';
import { services } from '@synod/wire';
import type { WireScheduleSpecInput } from '@synod/wire';
import { TestState } from '../../testing/basics.spec-support.js';
import { copyOf } from '../jobs/ended-jobs.js';
import { hasScheduleChanged } from '../workflows/index.js';
import { backfill } from './backfill.js';
import type { RunArchive } from './missing-times.js';
import { ScheduleTimes } from './schedule-times.js';
import { setScheduleCommand } from './set-schedule.js';
import { trigger } from './trigger.js';

const NIGHTLY = { cron: '30 0 * * *', timeZone: 'Europe/Berlin' };
const regions = (...choices: string[]) => ({ params: [{ name: 'region', enum: choices, default: 'eu' }] });

let state: TestState;
const propose = (command: Command) => Promise.resolve(state.apply(command).replies[0] as CommandReply);
const readPoint = () => Promise.resolve();
const jobs = (): JobRecord[] =>
  (state.machine.schedule('s')?.ledger ?? []).flatMap(({ jobId = '' }) => state.machine.job(jobId) ?? []);

async function define(spec: WireScheduleSpecInput): Promise<unknown> {
  const { requestSerialize, requestDeserialize } = services.ScheduleService.service.SetSchedule;
  const request = { scheduleId: 's', spec: { job: { exec: { command: 'true' } }, ...spec } };
  const received = requestDeserialize(requestSerialize(request));
  const { command } = await setScheduleCommand({ view: state.machine, readPoint }, received);
  return propose(command);
}

function run(changes: Partial<TriggerSchedule>, proposing = propose): Promise<CommandReply> {
  const modules = { view: state.machine, wallMs: () => state.nowMs, readPoint, authorize: () => undefined };
  return trigger({ ...modules, propose: proposing }, { type: 'triggerSchedule', scheduleId: 's', ...changes });
}

function start(level: number): void {
  state = new TestState();
  // Half past midnight on 29 March in Berlin, the night in which the clocks change. It is still 28 March in UTC.
  state.nowMs = Date.UTC(2026, 2, 28, 23, 30);
  state.apply({ type: 'setFeatureLevel', level });
}

beforeEach(() => start(MIN_SERVING_LEVEL));

it.each([
  [NIGHTLY, '2026-03-29'],
  [{ everyMs: 60_000 }, '2026-03-28'],
  [{ timing: { [ON_REQUEST_TIMING]: true } }, '2026-03-28'],
])('a trigger of %j is for %s', async (timing, date) => {
  await define(timing);
  await run({});
  expect(jobs().map((job) => inputsOf(job)?.date)).toEqual([date]);
});

it('a trigger of a schedule without a timing is for the day in the schedule’s time zone', async () => {
  await define({ timeZone: 'Europe/Berlin' });
  await run({});
  expect(jobs().map((job) => inputsOf(job)?.date)).toEqual(['2026-03-29']);
});

describe('a trigger that an edit overtakes', () => {
  const editingOnce = (spec: WireScheduleSpecInput) => {
    const edits = [spec];
    return async (command: Command) => {
      for (const edit of edits.splice(0)) await define(edit);
      return propose(command);
    };
  };

  it('is refused if the new definition does not allow its value', async () => {
    await define(regions('eu', 'us'));
    await expect(run({ params: { region: 'us' } }, editingOnce(regions('eu')))).rejects.toMatchObject({
      facts: { code: 'invalidRequest' },
    });
    expect(jobs()).toEqual([]);
  });

  it('runs once, by the new definition, if that allows it', async () => {
    await define(regions('eu', 'us'));
    await run({ params: { region: 'us' } }, editingOnce({ ...NIGHTLY, ...regions('eu', 'us', 'ap') }));
    expect(jobs().map((job) => inputsOf(job))).toMatchObject([{ date: '2026-03-29', params: [{ value: 'us' }] }]);
  });
});

it('a backfill gives each run its own day in the zone of the schedule, and the same values', async () => {
  await define({ ...NIGHTLY, ...regions('eu', 'us') });
  const modules = {
    view: state.machine,
    archive: {} as RunArchive,
    times: new ScheduleTimes(state.machine),
    nowMs: Date.UTC(2026, 3),
    propose,
    maySee: () => true,
    pace: () => Promise.resolve(),
  };
  const record = state.machine.schedule('s') as ScheduleRecord;
  const query = { scheduleId: 's', overlap: 'allowAll', from: '2026-03-28', through: '2026-03-30' } as const;
  await expect(backfill(modules, record, { ...query, params: { region: 'ap' } })).rejects.toThrow(/must be one of/);
  await backfill(modules, record, { ...query, params: { region: 'us' } });
  expect(jobs().map((job) => inputsOf(job))).toMatchObject(
    ['2026-03-28', '2026-03-29', '2026-03-30'].map((date) => ({ date, params: [{ value: 'us' }] })),
  );
});

it('a copy of a run keeps its values and its date, which are no change of its schedule', async () => {
  await define(regions('eu', 'us'));
  await run({ params: { region: 'us' }, date: '2020-01-01' });
  const job = jobs()[0] as JobRecord;
  expect(copyOf(job, MIN_SERVING_LEVEL).specs[0]?.inputs).toMatchObject({
    date: '2020-01-01',
    params: [{ value: 'us' }],
  });
  expect(hasScheduleChanged(state.machine, job)).toBe(false);
});

it('the copy of a run from before the upgrade keeps its time and its schedule', async () => {
  start(10);
  await define(NIGHTLY);
  await propose({ type: 'triggerSchedule', scheduleId: 's', today: '2026-03-29' });
  const job = jobs()[0] as JobRecord;
  state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  const reply = await propose({ type: 'submitJobs', idempotencyKey: '', ...copyOf(job, MIN_SERVING_LEVEL) });
  const copy = state.machine.job((reply as { jobIds: readonly string[] }).jobIds[0] ?? '') as JobRecord;
  expect(inputsOf(copy)).toEqual(inputsOf(job));
  expect(copy.firing?.scheduleId).toBe('s');
});
