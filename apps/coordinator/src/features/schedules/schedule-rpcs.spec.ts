import { describeError } from '@synod/contracts';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply } from '@synod/jobs';
import { ClientPool, createRpcServer } from '@synod/rpc';
import type { RpcServer } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireScheduleSpecInput } from '@synod/wire';
import type { ReadGate } from '../../kernel/leadership/read-gate.js';
import { TimeSlices } from '../../kernel/time-slices.js';
import { codeOf, quiet, TestState } from '../../testing/basics.spec-support.js';
import { callPatiently, handlersFor } from '../../testing/calls.spec-support.js';
import { aWorkingMemory } from '../../testing/working-memory.spec-support.js';
import { scheduleRpcs } from './schedule-rpcs.js';

const SECURITY = { insecure: true } as never;
const SECOND = 1_000;
const EXEC = { exec: { command: 'true', args: [], env: {} } };
const NIGHTLY = { cron: '30 2 * * *', timeZone: 'Europe/Berlin' };
const NOW_MS = Date.UTC(2026, 2, 29, 12);

type ChangedBy =
  | 'getSchedule'
  | 'setSchedule'
  | 'pauseSchedule'
  | 'triggerSchedule'
  | 'deleteSchedule'
  | 'backfillSchedule';
type Schedules = InstanceType<(typeof services)['ScheduleService']>;

describe('the schedule service', () => {
  let server: RpcServer;
  let state: TestState;
  let pool: ClientPool<Schedules>;
  let address: string;
  let commands: Command[];

  beforeEach(async () => {
    state = new TestState();
    state.nowMs = NOW_MS;
    state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
    commands = [];
    server = createRpcServer({ security: SECURITY, logger: quiet, describe: describeError });
    const reads = { pass: () => Promise.resolve() } as unknown as ReadGate;
    const propose = (command: Command): Promise<CommandReply> => {
      commands.push(command);
      return Promise.resolve(state.apply(command).replies[0] as CommandReply);
    };
    const { workingMemory } = aWorkingMemory();
    const context = {
      view: state.machine,
      timeSlices: new TimeSlices({ monotonicMs: () => 0 }),
      reads,
      workingMemory,
      propose,
      wallMs: () => state.nowMs,
    };
    server.addService(services.ScheduleService, handlersFor(services.ScheduleService, scheduleRpcs(context as never)));
    address = await server.listen('127.0.0.1:0');
    pool = new ClientPool(services.ScheduleService, SECURITY);
  });

  afterEach(async () => {
    pool.close();
    await server.stop(0);
  });

  const call = (method: ChangedBy, request: object): Promise<unknown> =>
    callPatiently(pool.get(address), method, request as never);
  const set = (scheduleId: string, spec: WireScheduleSpecInput): Promise<{ change: string; revision: string }> =>
    callPatiently(pool.get(address), 'setSchedule', { scheduleId, spec: { job: EXEC, ...spec } });
  const get = async (scheduleId: string) =>
    (await callPatiently(pool.get(address), 'getSchedule', { scheduleId })).schedule;
  const refused = async (asked: Promise<unknown>) => {
    const error = await asked.then(
      () => undefined,
      (it: unknown) => it,
    );
    const facts = (error as { facts?: { violations?: readonly { field: string }[] } } | undefined)?.facts;
    return [error === undefined ? '' : codeOf(error), ...(facts?.violations ?? []).map(({ field }) => field)];
  };
  const cron = (expression: string, timeZone = 'Europe/Berlin'): WireScheduleSpecInput => ({
    timing: { cron: { expression, timeZone } },
  });
  const every = (everyMs: number): WireScheduleSpecInput => ({ timing: { interval: { everyMs } } });

  it('filters schedules by prefix, queue and handler, and counts the matches of all pages', async () => {
    const job = { queue: 'mail', handler: { handler: 'send' } };
    for (const id of ['mail', 'mail/a', 'mail/b', 'mail0']) await set(id, { ...NIGHTLY, job });
    await set('mail/c', NIGHTLY);
    const list = async (request: object) => {
      const { schedules, total } = await callPatiently(pool.get(address), 'listSchedules', request);
      return { ids: schedules.map(({ scheduleId }) => scheduleId), total };
    };
    expect(await list({ prefix: 'mail/', pageSize: 1, pageToken: 'mail/a' })).toEqual({ ids: ['mail/b'], total: 3 });
    expect(await list({ prefix: 'mail/', handler: 'send' })).toEqual({ ids: ['mail/a', 'mail/b'], total: 2 });
    expect(await list({ queue: 'default' })).toEqual({ ids: ['mail/c'], total: 1 });
    expect(await list({ prefix: 'none' })).toEqual({ ids: [], total: 0 });
    expect(await list({ prefix: '', pageSize: 1 })).toEqual({ ids: ['mail'], total: 5 });
    expect(await refused(list({ queue: '' }))).toContain('queue');
  });

  it('returns when a schedule is next due, unless it is paused, has ended, or has a timing that can’t be parsed', async () => {
    await set('nightly', cron('30 2 * * *'));
    expect(Number((await get('nightly'))?.nextNominalMs)).toBe(Date.UTC(2026, 2, 30, 0, 30));
    await set('over', { ...every(SECOND), endAtMs: NOW_MS - 1 });
    expect((await get('over'))?.nextNominalMs).toBeUndefined();
    await set('later', { ...every(SECOND), startAtMs: NOW_MS + 90 * SECOND });
    expect(Number((await get('later'))?.nextNominalMs)).toBe(NOW_MS + 90 * SECOND);
    await call('pauseSchedule', { scheduleId: 'nightly', reason: 'holiday' });
    expect(await get('nightly')).toMatchObject({ paused: true, pauseReason: 'holiday' });
    expect((await get('nightly'))?.nextNominalMs).toBeUndefined();
    const record = state.machine.schedule('later');
    const spec = { ...record?.spec, timing: '{"moon":"full"}' } as never;
    state.apply({ type: 'setSchedule', scheduleId: 'later', spec, paused: false });
    expect(await get('later')).toMatchObject({ scheduleId: 'later' });
    expect((await get('later'))?.nextNominalMs).toBeUndefined();
  });

  it.each([
    [cron('61 * * * *'), 'spec.timing.cron.expression'],
    [cron('0 0 31 2 *'), 'spec.timing.cron.expression'],
    [cron('@daily', 'Europe/Atlantis'), 'spec.timing.cron.time_zone'],
    [every(1_500), 'spec.timing.interval.every_ms'],
    [{ timing: { interval: { everyMs: 1_000, offsetMs: 1_000 } } }, 'spec.timing.interval.offset_ms'],
    [{ ...every(SECOND), catchUp: 'CATCH_UP_POLICY_WINDOW' as const }, 'spec.catch_up_window_ms'],
    [{ ...every(SECOND), catchUpWindowMs: 5_000 }, 'spec.catch_up_window_ms'],
    [{ ...every(SECOND), startAtMs: 2, endAtMs: 1 }, 'spec.end_at_ms'],
    [{ ...every(SECOND), jitterMs: 86_400_001 }, 'spec.jitter_ms'],
    [{ timing: {} }, 'spec.timing'],
    [{ timing: { onRequest: false } }, 'spec.timing'],
    [{ timing: { onRequest: true }, cron: '@daily' }, 'spec.timing'],
    [{ timeZone: 'Europe/Atlantis' }, 'spec.time_zone'],
    [{ dst: 'DST_RULE_ONCE' as const }, 'spec.dst'],
    [{ offsetMs: SECOND }, 'spec.offset_ms'],
    [{ jitterMs: SECOND }, 'spec.jitter_ms'],
    [{ lateMs: SECOND }, 'spec.late_ms'],
    [{ startAtMs: 1 }, 'spec.start_at_ms'],
    [{ endAtMs: 1 }, 'spec.end_at_ms'],
    [{ catchUp: 'CATCH_UP_POLICY_ALL' as const }, 'spec.catch_up'],
    [{ cron: '61 * * * *' }, 'spec.cron'],
    [{ cron: '' }, 'spec.cron'],
    [{ cron: '@daily', timeZone: 'Europe/Atlantis' }, 'spec.time_zone'],
    [{ cron: '@daily', everyMs: SECOND }, 'spec.every_ms'],
    [{ cron: '@daily', offsetMs: SECOND }, 'spec.offset_ms'],
    [{ everyMs: 1_500 }, 'spec.every_ms'],
    [{ everyMs: SECOND, dst: 'DST_RULE_ONCE' as const }, 'spec.dst'],
    [{ ...every(SECOND), cron: '@daily' }, 'spec.timing'],
    [{ ...cron('@daily'), timeZone: 'UTC' }, 'spec.time_zone'],
    [{ ...cron('@daily'), dst: 'DST_RULE_ONCE' as const }, 'spec.dst'],
  ])('refuses %j: its field is %s, and nothing reaches the log', async (spec, field) => {
    expect(await refused(set('bad', spec))).toEqual(['INVALID_REQUEST', field]);
    expect(commands).toEqual([]);
  });

  it('stores a schedule without a timing, which is never due and has no times to preview or backfill', async () => {
    await set('deploy', {});
    const schedule = await get('deploy');
    expect(schedule?.spec).toMatchObject({ timing: { onRequest: true }, overlap: 'OVERLAP_POLICY_ALLOW_ALL' });
    expect(schedule?.nextNominalMs).toBeUndefined();
    expect(await set('deploy', schedule?.spec ?? {})).toMatchObject({ change: 'unchanged' });
    const preview = callPatiently(pool.get(address), 'previewSchedule', { scheduleId: 'deploy' });
    expect(await refused(preview)).toEqual(['NO_TIMING']);
    expect(await refused(call('backfillSchedule', { scheduleId: 'deploy', fromMs: 1, toMs: 2 }))).toEqual([
      'NO_TIMING',
    ]);
  });

  it('does not let an older client turn a schedule that runs on request into a timed one', async () => {
    await set('deploy', {});
    // The first 0.2 release reads the unknown timing as an interval of 0, and sends that back in an edit.
    expect(await refused(set('deploy', every(0)))).toEqual(['CLIENT_TOO_OLD']);
    expect(await refused(set('deploy', cron('@daily')))).toEqual(['CLIENT_TOO_OLD']);
  });

  it('refuses an unknown schedule, and a change at an outdated revision', async () => {
    for (const method of ['getSchedule', 'pauseSchedule', 'triggerSchedule', 'deleteSchedule'] as const) {
      expect(await refused(call(method, { scheduleId: 'none' }))).toEqual(['SCHEDULE_UNKNOWN']);
    }
    const { revision } = await set('x', every(SECOND));
    await set('x', every(2 * SECOND));
    expect(await refused(call('deleteSchedule', { scheduleId: 'x', ifRevision: revision }))).toEqual([
      'REVISION_MISMATCH',
    ]);
    expect(
      await refused(call('setSchedule', { scheduleId: 'x', spec: { ...every(SECOND), job: EXEC }, ifRevision: 0 })),
    ).toEqual(['REVISION_MISMATCH']);
  });

  it('previews the times of a schedule within its bounds, and of a timing that is not saved yet', async () => {
    const preview = async (request: object) =>
      (await callPatiently(pool.get(address), 'previewSchedule', request)).nominalMs.map(Number);
    const nights = { timing: cron('30 2 * * *').timing, count: 2, afterMs: Date.UTC(2026, 2, 28, 12) };
    expect(await preview(nights)).toEqual([Date.UTC(2026, 2, 29, 1), Date.UTC(2026, 2, 30, 0, 30)]);
    expect(await preview({ ...nights, timing: undefined, ...NIGHTLY })).toEqual(await preview(nights));
    await set('bounded', { ...every(60 * SECOND), endAtMs: NOW_MS + 150 * SECOND });
    expect(await preview({ scheduleId: 'bounded' })).toEqual([NOW_MS + 60 * SECOND, NOW_MS + 120 * SECOND]);
    expect(await refused(preview({ timing: cron('* * *').timing }))).toEqual([
      'INVALID_REQUEST',
      'timing.cron.expression',
    ]);
    expect(await refused(preview({}))).toEqual(['INVALID_REQUEST', 'timing']);
    expect(await refused(preview({ cron: '* * *' }))).toEqual(['INVALID_REQUEST', 'cron']);
  });

  it('accepts the flat timing fields that files use, and returns them in the nested form', async () => {
    await set('cron', NIGHTLY);
    expect((await get('cron'))?.spec).toMatchObject({
      timing: { cron: { expression: NIGHTLY.cron, dst: 'DST_RULE_CRON' } },
    });
    expect((await get('cron'))?.spec?.cron).toBeUndefined();
    await set('cron', { everyMs: SECOND, offsetMs: 5 });
    expect((await get('cron'))?.spec?.timing?.interval).toMatchObject({ everyMs: '1000', offsetMs: '5' });
  });

  it('backfills in commands of bounded size, within the schedule’s bounds, and refuses future times', async () => {
    await set('tick', { ...every(SECOND), startAtMs: NOW_MS - 1_500 * SECOND });
    commands = [];
    const span = { scheduleId: 'tick', fromMs: NOW_MS - 10_000 * SECOND, toMs: NOW_MS };
    const answer = await callPatiently(pool.get(address), 'backfillSchedule', {
      ...span,
      overlap: 'OVERLAP_POLICY_ALLOW_ALL',
    });
    expect(answer).toMatchObject({ fired: '1501', skipped: '0' });
    expect(commands.map((it) => (it.type === 'backfillSchedule' ? it.nominalMs.length : it.type))).toEqual([
      1_000, 501,
    ]);
    expect(await refused(call('backfillSchedule', { ...span, toMs: NOW_MS + 1 }))).toEqual([
      'INVALID_REQUEST',
      'to_ms',
    ]);
  });

  it.each([
    ['a week', cron('30 2 * * *'), '2025-12-19', '2025-12-25', 7, '2025-12-19T01:30Z', '2025-12-25T01:30Z'],
    ['one day', cron('30 0 * * *'), '2025-12-20', '2025-12-20', 1, '2025-12-19T23:30Z', '2025-12-19T23:30Z'],
    ['a day of 25 hours', cron('@hourly'), '2025-10-26', '2025-10-26', 25, '2025-10-25T22:00Z', '2025-10-26T22:00Z'],
    ['today until now', cron('@hourly'), '2026-03-29', '2026-03-29', 14, '2026-03-28T23:00Z', '2026-03-29T12:00Z'],
    ['hours', cron('@hourly'), '2025-12-20T06:00', '2025-12-20T08:00', 3, '2025-12-20T05:00Z', '2025-12-20T07:00Z'],
    ['an interval in UTC', every(43_200_000), '2025-12-20', '2025-12-20', 2, '2025-12-20T00:00Z', '2025-12-20T12:00Z'],
  ])('backfills %s, read in the zone of the schedule', async (_, spec, from, through, fired, first, last) => {
    await set('s', spec);
    expect(await call('backfillSchedule', { scheduleId: 's', from, through })).toMatchObject({
      fired: String(fired),
      firstFiredMs: String(Date.parse(first)),
      lastFiredMs: String(Date.parse(last)),
    });
  });

  it.each([
    ['through', { from: '2026-03-01', through: '2026-03-30' }],
    ['through', { from: '2026-03-01', through: '2026-03-29T23:00' }],
    ['through', { from: '2026-03-02', through: '2026-03-01' }],
    ['through', { from: '2026-03-01', through: '2026-03-02', toMs: NOW_MS }],
    ['from', { from: 'yesterday', through: '2026-03-02' }],
    ['from', { from: '1969-12-01', through: '2026-03-02' }],
    ['to_ms', { from: '2026-03-01' }],
  ])('refuses a backfill by its field %s: %j', async (field, span) => {
    await set('s', cron('@daily'));
    expect(await refused(call('backfillSchedule', { scheduleId: 's', ...span }))).toEqual(['INVALID_REQUEST', field]);
  });

  it('lists in order of id, page by page, without ledgers', async () => {
    for (let at = 0; at < 45; at += 1) await set(`s${String(at).padStart(2, '0')}`, cron(`${at} * * * *`));
    await call('triggerSchedule', { scheduleId: 's00' });
    const ids: string[] = [];
    let pages = 0;
    for (let pageToken = ''; pages === 0 || pageToken !== ''; pages += 1) {
      const page = await callPatiently(pool.get(address), 'listSchedules', { pageSize: 30, pageToken });
      ids.push(...page.schedules.map(({ scheduleId }) => scheduleId));
      expect(
        page.schedules.every(({ ledger, nextNominalMs }) => ledger.length === 0 && nextNominalMs !== undefined),
      ).toBe(true);
      pageToken = page.nextPageToken;
    }
    expect([pages, ids]).toEqual([2, Array.from({ length: 45 }, (_, at) => `s${String(at).padStart(2, '0')}`)]);
    expect((await get('s00'))?.ledger).toHaveLength(1);
  });
});
