import { describeError } from '@synod/contracts';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, ScheduleRecord } from '@synod/jobs';
import { ClientPool, createRpcServer } from '@synod/rpc';
import type { RpcServer } from '@synod/rpc';
import { DueSchedules } from '@synod/scheduling';
import { services } from '@synod/wire';
import { TimeSlices } from '../../kernel/time-slices.js';
import { codeOf, quiet, TestState } from '../../testing/basics.spec-support.js';
import { callPatiently, handlersFor } from '../../testing/calls.spec-support.js';
import { aWorkingMemory } from '../../testing/working-memory.spec-support.js';
import { scheduleRpcs } from './schedule-rpcs.js';
import { ScheduleTimes } from './schedule-times.js';

const SECURITY = { insecure: true } as never;
const HOUR_MS = 3_600_000;
/** Half past midnight in Berlin, when it is still the day before in UTC. */
const NIGHTLY = { cron: '30 0 * * *', timeZone: 'Europe/Berlin', workdays: 'de' };
const nightOf = (dayOfDecember: number): number => Date.UTC(2026, 11, dayOfDecember - 1, 23, 30);

describe('a schedule with working days', () => {
  let server: RpcServer;
  let state: TestState;
  let pool: ClientPool<InstanceType<(typeof services)['ScheduleService']>>;
  let address: string;

  const client = () => pool.get(address);
  const record = () => state.machine.schedule('s') as ScheduleRecord;
  const ledger = () => record().ledger.map(({ outcome, count, workdays }) => [outcome, count, workdays]);
  const setSchedule = (changes: object = {}) => {
    const spec = { ...NIGHTLY, job: { exec: { command: 'true' } }, ...changes };
    return callPatiently(client(), 'setSchedule', { scheduleId: 's', spec });
  };

  /** Decides the due times as the leader does, `limit` of them in each command. */
  function decideDueTimes(limit: number): void {
    const times = new ScheduleTimes(state.machine);
    const schedules = new DueSchedules(() => times.withDaysOff(record()));
    for (;;) {
      schedules.changed('s');
      schedules.settle(state.machine, 1);
      const [due] = schedules.take(state.machine, state.nowMs, limit);
      if (due === undefined) return;
      state.apply({ type: 'fireSchedules', due: [times.markDaysOff(record(), due, state.nowMs)] });
    }
  }

  beforeEach(async () => {
    state = new TestState();
    state.nowMs = nightOf(24) + HOUR_MS;
    state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
    server = createRpcServer({ security: SECURITY, logger: quiet, describe: describeError });
    const propose = (command: Command) => Promise.resolve(state.apply(command).replies[0] as CommandReply);
    const reads = { pass: () => Promise.resolve() };
    const { workingMemory } = aWorkingMemory();
    const context = {
      view: state.machine,
      timeSlices: new TimeSlices({ monotonicMs: () => 0 }),
      reads,
      workingMemory,
      propose,
      findJob: () => undefined,
      wallMs: () => state.nowMs,
    };
    server.addService(services.ScheduleService, handlersFor(services.ScheduleService, scheduleRpcs(context as never)));
    address = await server.listen('127.0.0.1:0');
    pool = new ClientPool(services.ScheduleService, SECURITY);
    await callPatiently(client(), 'setWorkdays', {
      name: 'de',
      spec: { except: ['2026-12-25'], also: ['2026-12-19'] },
    });
  });

  afterEach(async () => {
    pool.close();
    await server.stop(0);
  });

  it('shows only working days in its next run, its preview and its calendar', async () => {
    await setSchedule();
    const monday = String(nightOf(28));
    const { schedule } = await callPatiently(client(), 'getSchedule', { scheduleId: 's' });
    expect(schedule).toMatchObject({ nextNominalMs: monday, spec: { workdays: 'de' } });
    for (const request of [{ scheduleId: 's' }, NIGHTLY]) {
      const { nominalMs } = await callPatiently(client(), 'previewSchedule', { ...request, count: 1 });
      expect(nominalMs).toEqual([monday]);
    }
    const { schedules } = await callPatiently(client(), 'getCalendar', { toMs: nightOf(29) });
    expect(schedules[0]?.comingMs).toEqual([monday]);
  });

  it('is not late on a day off, and runs then if it is triggered', async () => {
    await setSchedule({ lateMs: HOUR_MS });
    expect(new ScheduleTimes(state.machine).owed(record())?.nominalMs).toBe(nightOf(28));
    state.nowMs = nightOf(25);
    const { outcome } = await callPatiently(client(), 'triggerSchedule', { scheduleId: 's' });
    expect(outcome).toBe('FIRING_OUTCOME_FIRED');
  });

  it('skips days off in a backfill', async () => {
    await setSchedule();
    const request = { scheduleId: 's', from: '2026-12-13', through: '2026-12-20' };
    expect(await callPatiently(client(), 'backfillSchedule', request)).toMatchObject({
      fired: '6',
      skipped: '2',
      firstFiredMs: String(nightOf(14)),
      lastFiredMs: String(nightOf(19)),
    });
  });

  it('needs a timing, because triggers ignore days off', async () => {
    const code = await setSchedule({ cron: undefined, timeZone: undefined }).catch(codeOf);
    expect(code).toBe('INVALID_REQUEST');
  });

  it.each([1, 2, 100])('catches up the latest working day, with %i times in each command', async (limit) => {
    state.nowMs = nightOf(30) - HOUR_MS;
    await setSchedule();
    state.nowMs = nightOf(34) + HOUR_MS;
    decideDueTimes(limit);
    expect(ledger()).toEqual([
      ['missed', 2, undefined],
      ['caughtUp', 1, undefined],
      ['skipped', 2, 'de'],
    ]);
  });

  it.each([
    { weekdays: ['monday'] },
    { except: ['2026-02-30'] },
    { also: ['25.12.2026'] },
    { except: ['2026-12-25'], also: ['2026-12-25'] },
  ])('cannot get the set %j', async (spec) => {
    const code = await callPatiently(client(), 'setWorkdays', { name: 'de', spec }).catch(codeOf);
    expect(code).toBe('INVALID_REQUEST');
  });
});
