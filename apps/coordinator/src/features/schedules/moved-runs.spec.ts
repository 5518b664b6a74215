import { describeError } from '@synod/contracts';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, ScheduleRecord } from '@synod/jobs';
import { ClientPool, createRpcServer, knownFieldsMetadata } from '@synod/rpc';
import type { RpcServer } from '@synod/rpc';
import { DueSchedules } from '@synod/scheduling';
import { services } from '@synod/wire';
import { TimeSlices } from '../../kernel/time-slices.js';
import { codeOf, quiet, TestState } from '../../testing/basics.spec-support.js';
import { callPatiently, handlersFor } from '../../testing/calls.spec-support.js';
import { aWorkingMemory } from '../../testing/working-memory.spec-support.js';
import { datesOf } from './run-dates.js';
import { scheduleRpcs } from './schedule-rpcs.js';
import { ScheduleTimes } from './schedule-times.js';

const SECURITY = { insecure: true } as never;
const HOUR_MS = 3_600_000;
const FIRST = { cron: '0 6 1 * *', workdays: 'de', onDayOff: 'DAY_OFF_POLICY_NEXT' } as const;
const LAST = { cron: '0 6 L * *', workdays: 'de', onDayOff: 'DAY_OFF_POLICY_PREVIOUS' } as const;
/** A Thursday and a Friday. */
const HOLIDAYS = ['2026-12-31', '2027-01-01'];

const at = (time: string): number => Date.parse(`${time}:00Z`);
const shown = (timeMs: number | string): string => new Date(Number(timeMs)).toISOString().slice(0, 13);

describe('a schedule that moves its runs from days off', () => {
  let server: RpcServer;
  let state: TestState;
  let pool: ClientPool<InstanceType<(typeof services)['ScheduleService']>>;
  let address: string;

  const client = () => pool.get(address);
  const record = () => state.machine.schedule('s') as ScheduleRecord;
  const setDays = (except: string[], also: string[] = []) =>
    callPatiently(client(), 'setWorkdays', { name: 'de', spec: { except, also } });
  const setSchedule = (rules: object) => {
    const spec = { overlap: 'OVERLAP_POLICY_ALLOW_ALL', job: { exec: { command: 'true' } }, ...rules } as const;
    return callPatiently(
      client(),
      'setSchedule',
      { scheduleId: 's', spec },
      { metadata: knownFieldsMetadata('ScheduleSpec') },
    );
  };
  const ledger = () =>
    record()
      .ledger.filter(({ outcome }) => outcome !== 'notTaken')
      .map(({ fromMs, outcome, movedFrom }) => `${shown(fromMs)} ${outcome}${movedFrom ? ` for ${movedFrom}` : ''}`);

  /** Lets the timer run until `time`, as the leader does. After an outage, it decides nothing before that time. */
  function runUntil(time: string, { isOutage = false } = {}): void {
    const times = new ScheduleTimes(state.machine);
    const schedules = new DueSchedules((schedule) => times.forTimer(schedule));
    for (;;) {
      schedules.changed('s');
      schedules.settle(state.machine, 1);
      const wakeMs = isOutage ? Infinity : (schedules.nextFireMs ?? Infinity);
      state.nowMs = Math.max(state.nowMs, Math.min(wakeMs, at(time)));
      const [due] = schedules.take(state.machine, state.nowMs, 2);
      if (due === undefined) return;
      const dates = datesOf(record(), due.nominalMs);
      const marked = { ...times.markDaysOff(record(), due, state.nowMs), dates };
      expect(state.apply({ type: 'fireSchedules', due: [marked] }).replies).toMatchObject([{ refusals: [undefined] }]);
    }
  }

  beforeEach(async () => {
    state = new TestState();
    state.nowMs = at('2026-12-15T12');
    state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
    server = createRpcServer({ security: SECURITY, logger: quiet, describe: describeError });
    const context = {
      view: state.machine,
      timeSlices: new TimeSlices({ monotonicMs: () => 0 }),
      reads: { pass: () => Promise.resolve() },
      workingMemory: aWorkingMemory().workingMemory,
      propose: (command: Command) => Promise.resolve(state.apply(command).replies[0] as CommandReply),
      findJob: () => undefined,
      wallMs: () => state.nowMs,
    };
    server.addService(services.ScheduleService, handlersFor(services.ScheduleService, scheduleRpcs(context as never)));
    address = await server.listen('127.0.0.1:0');
    pool = new ClientPool(services.ScheduleService, SECURITY);
    await setDays(HOLIDAYS);
  });

  afterEach(async () => {
    pool.close();
    await server.stop(0);
  });

  it.each([
    [FIRST, '2027-01-04T06', '2027-01-01'],
    [LAST, '2026-12-30T06', '2026-12-31'],
  ])('every view of %j has the moved time', async (rules, time, original) => {
    await setSchedule({ ...rules, lateMs: HOUR_MS, jitterMs: 60_000 });
    const { schedule } = await callPatiently(client(), 'getSchedule', { scheduleId: 's' });
    expect(schedule).toMatchObject({ nextNominalMs: String(at(time)), spec: { onDayOff: rules.onDayOff } });
    for (const request of [{ scheduleId: 's' }, rules]) {
      const { nominalMs } = await callPatiently(client(), 'previewSchedule', { ...request, count: 1 });
      expect(nominalMs.map(shown)).toEqual([time]);
    }
    const { schedules } = await callPatiently(client(), 'getCalendar', { toMs: at('2027-01-15T00') });
    expect(schedules[0]?.comingMs.map(shown)).toEqual([time]);
    runUntil('2027-01-15T00');
    expect(new ScheduleTimes(state.machine).owed(record())?.nominalMs).toBe(at(time));
    const period = { scheduleId: 's', from: '2026-12-15', through: '2027-01-14' };
    expect(await callPatiently(client(), 'backfillSchedule', period)).toMatchObject({ fired: '1', skipped: '0' });
    expect(ledger()).toEqual([`${time} fired for ${original}`, `${time} fired for ${original}`]);
    const dates = record().ledger.map(({ jobId = '' }) => state.machine.job(jobId)?.firing?.date);
    expect(dates).toEqual([time.slice(0, 10), time.slice(0, 10)]);
  });

  it('catches up the latest moved time after an outage', async () => {
    await setSchedule(LAST);
    runUntil('2027-03-02T00', { isOutage: true });
    expect(ledger()).toEqual(['2026-12-30T06 missed', '2027-02-26T06 caughtUp for 2027-02-28']);
  });

  it('applies from and until to the moved time', async () => {
    await setSchedule({ ...FIRST, startAtMs: at('2027-01-02T00'), endAtMs: at('2027-05-02T00') });
    const { nominalMs } = await callPatiently(client(), 'previewSchedule', { scheduleId: 's' });
    expect(nominalMs.map(shown)).toEqual(['2027-01-04T06', '2027-02-01T06', '2027-03-01T06', '2027-04-01T06']);
  });

  it('does not repeat a run whose day becomes a day off afterwards, and is not late for it', async () => {
    await setDays([]);
    await setSchedule({ ...FIRST, lateMs: HOUR_MS });
    runUntil('2027-01-01T12');
    await setDays(HOLIDAYS);
    runUntil('2027-02-01T06');
    expect(ledger()).toEqual(['2027-01-01T06 fired', '2027-02-01T06 fired']);
    expect(new ScheduleTimes(state.machine).owed(record())?.nominalMs).toBe(at('2027-02-01T06'));
  });

  it.each([
    ['its day becomes a working day', () => setDays([])],
    ['the schedule loses its working days', () => setSchedule({ cron: LAST.cron })],
    ['the schedule turns to the next working day', () => setSchedule({ ...LAST, onDayOff: FIRST.onDayOff })],
  ])('does not repeat an early run when %s', async (_what, change) => {
    await setSchedule(LAST);
    runUntil('2026-12-30T12');
    await change();
    runUntil('2027-01-15T00');
    expect(ledger()).toEqual(['2026-12-30T06 fired for 2026-12-31']);
  });

  it.each([
    [FIRST, HOLIDAYS, '2027-01-02T12', [], '2027-01-01T06 caughtUp'],
    [LAST, [], '2026-12-30T12', HOLIDAYS, '2026-12-30T06 caughtUp for 2026-12-31'],
  ])('catches up a run of %j that a change moves into the past', async (rules, before, changedAt, after, line) => {
    await setDays(before);
    await setSchedule(rules);
    runUntil(changedAt);
    await setDays(after);
    runUntil('2027-01-15T00');
    expect(ledger()).toEqual([line]);
  });

  it('records a time as skipped if its previous working day was before the schedule existed', async () => {
    state.nowMs = at('2026-12-30T12');
    await setSchedule(LAST);
    runUntil('2027-01-15T00');
    expect(ledger()).toEqual(['2026-12-31T06 skipped']);
  });

  it('finishes moving a day that becomes a working day between two of its runs', async () => {
    await setSchedule({ ...FIRST, cron: '0 6,18 1 * *' });
    runUntil('2027-01-04T12');
    await setDays([]);
    runUntil('2027-01-15T00');
    expect(ledger()).toEqual(['2027-01-04T06 fired for 2027-01-01', '2027-01-04T18 fired for 2027-01-01']);
  });

  it('runs daily on a Saturday that becomes a working day after Friday’s run', async () => {
    state.nowMs = at('2026-12-18T00');
    await setSchedule({ ...LAST, cron: '0 6 * * *' });
    runUntil('2026-12-18T12');
    await setDays([], ['2026-12-19']);
    runUntil('2026-12-19T12');
    expect(ledger()).toEqual(['2026-12-18T06 fired', '2026-12-19T06 fired']);
  });

  it.each([
    [{ workdays: 'de' }, '2027-01-02T12', ['2027-01-01T06 skipped', '2027-01-04T06 fired for 2027-01-01']],
    [{ workdays: 'de' }, '2027-01-10T12', ['2027-01-01T06 skipped']],
    [{}, '2027-01-02T12', ['2027-01-01T06 fired']],
  ])('after an edit from %j on %s, moves only a run that is still ahead', async (before, editedAt, lines) => {
    await setSchedule({ cron: FIRST.cron, ...before });
    runUntil(editedAt);
    await setSchedule(FIRST);
    runUntil('2027-01-15T00');
    expect(ledger()).toEqual(lines);
  });

  it.each([
    [6, true],
    [48, true],
    [7, false],
    [36, false],
  ])('takes an interval of %i hours only if its times of day are fixed', async (hours, isTaken) => {
    const rules = { everyMs: hours * HOUR_MS, workdays: 'de', onDayOff: FIRST.onDayOff };
    for (const call of [() => setSchedule(rules), () => callPatiently(client(), 'previewSchedule', rules)]) {
      expect(await call().then(() => 'taken', codeOf)).toBe(isTaken ? 'taken' : 'INVALID_REQUEST');
    }
  });

  it('needs a set of working days', async () => {
    expect(await setSchedule({ ...FIRST, workdays: undefined }).catch(codeOf)).toBe('INVALID_REQUEST');
  });
});
