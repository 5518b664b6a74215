import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, ScheduleRecord, ScheduleSpec } from '@synod/jobs';
import { services } from '@synod/wire';
import type { WireScheduleSpecInput } from '@synod/wire';
import { TestState } from '../../testing/basics.spec-support.js';
import { dayTimesField, lacksDayTimes, timesOnDate } from './day-times.js';
import { ScheduleTimes } from './schedule-times.js';
import { setScheduleCommand } from './set-schedule.js';
import { trigger } from './trigger.js';

const BERLIN = { timeZone: 'Europe/Berlin' };
const HOURLY = { cron: '0 * * * *' };
const MONDAY = '2026-03-02';

let state: TestState;
const propose = (command: Command) => Promise.resolve(state.apply(command).replies[0] as CommandReply);
const readPoint = () => Promise.resolve();
const record = () => state.machine.schedule('s') as ScheduleRecord;
const timesOn = (date: string) => timesOnDate(new ScheduleTimes(state.machine), record(), date);
const fieldFor = (...dates: string[]) =>
  dayTimesField(state.machine, new ScheduleTimes(state.machine), record(), dates);

async function define(spec: WireScheduleSpecInput): Promise<ScheduleSpec> {
  const { requestSerialize, requestDeserialize } = services.ScheduleService.service.SetSchedule;
  const request = { scheduleId: 's', spec: { job: { exec: { command: 'true' } }, ...spec } };
  const received = requestDeserialize(requestSerialize(request));
  await propose((await setScheduleCommand({ view: state.machine, readPoint }, received)).command);
  return record().spec;
}

function triggerFor(date: string): Promise<CommandReply> {
  const modules = { view: state.machine, wallMs: () => state.nowMs, readPoint, propose, authorize: () => undefined };
  return trigger(modules, { type: 'triggerSchedule', scheduleId: 's', date });
}

function start(level: number): void {
  state = new TestState();
  state.nowMs = Date.UTC(2026, 11, 1);
  state.apply({ type: 'setFeatureLevel', level });
}

beforeEach(() => start(MIN_SERVING_LEVEL));

it.each([
  [{ ...HOURLY, ...BERLIN }, MONDAY, 24],
  [{ ...HOURLY, ...BERLIN }, '2026-03-29', 23],
  [{ ...HOURLY, ...BERLIN }, '2026-10-25', 25],
  [{ cron: '*/12 0-19 * * *', dst: 'DST_RULE_BOTH', ...BERLIN }, '2026-10-25', 105],
  [{ ...HOURLY, startAtMs: Date.UTC(2026, 2, 2, 6), endAtMs: Date.UTC(2026, 2, 2, 8) }, MONDAY, 3],
  [{ cron: '0 * * * sun' }, MONDAY, 0],
  [{ everyMs: 1_000 }, MONDAY, undefined],
] as const)('the schedule %j has on %s this many times: %s', async (spec, date, count) => {
  await define(spec);
  expect(timesOn(date)?.length).toBe(count);
});

it('a day off has no times, and the runs that move from it belong to the day on which they run', async () => {
  state.apply({ type: 'setWorkdays', name: 'office', days: { weekdays: ['mon'], except: [], also: [] } });
  await define({ cron: '0 6,18 * * sun', workdays: 'office' });
  expect([timesOn('2026-03-01'), timesOn(MONDAY)]).toEqual([[], []]);
  await define({ cron: '0 6,18 * * sun', workdays: 'office', onDayOff: 'DAY_OFF_POLICY_NEXT' });
  expect([timesOn('2026-03-01'), timesOn(MONDAY)]).toEqual([[], [Date.UTC(2026, 2, 2, 6), Date.UTC(2026, 2, 2, 18)]]);
});

it.each([HOURLY, { cron: '@daily' }, { everyMs: 1_000 }])(
  'only the first run of a day of %j names times',
  async (spec) => {
    await define(spec);
    expect(fieldFor(MONDAY, MONDAY).dayTimes?.days).toHaveLength(1);
    await triggerFor(MONDAY);
    expect(fieldFor(MONDAY)).toEqual({});
  },
);

it('an hourly schedule from before the upgrade lacks the times of its days until it runs again', async () => {
  start(13);
  await define(HOURLY);
  state.apply({ type: 'triggerSchedule', scheduleId: 's', date: MONDAY });
  state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  expect(lacksDayTimes(record())).toBe(true);
  await triggerFor('2026-03-03');
  expect(lacksDayTimes(record())).toBe(false);
});
