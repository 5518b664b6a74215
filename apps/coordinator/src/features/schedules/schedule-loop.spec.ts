import { formatTiming } from '@synod/cron';
import { MIN_SERVING_LEVEL, parseJobId } from '@synod/jobs';
import type { Command, CommandReply, ScheduleSpec } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { startLeaderTask, stopLeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { aComponent, advance, aSpec, quiet, TestState } from '../../testing/basics.spec-support.js';
import { ScheduleLoop } from './schedule-loop.js';

const EVERY_SECOND = formatTiming({ kind: 'every', everyMs: 1_000, offsetMs: 0 });

/**
 * Sets up one real state machine that several simulated leaders share. A command that a leader proposes is applied at
 * the virtual clock's current time. While `log.loses` is set, proposals fail instead.
 */
function setUp() {
  const clock = new VirtualClock();
  const state = new TestState();
  state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  const component = aComponent(clock);
  const log = { loses: false };
  const loops: ScheduleLoop[] = [];
  const apply = (...commands: readonly Command[]) => {
    state.nowMs = clock.wallMs();
    const applied = state.apply(...commands);
    for (const loop of loops) loop.applied(applied);
    return applied;
  };
  const newLeader = () => {
    const loop = new ScheduleLoop({
      view: state.machine,
      clock,
      timers: clock,
      logger: quiet,
      component,
      propose: (command) => {
        if (log.loses) return Promise.reject(new Error('no longer leading'));
        return Promise.resolve(apply(command).replies[0] as CommandReply);
      },
    });
    loops.push(loop);
    startLeaderTask(loop);
    return loop;
  };
  const set = (scheduleId: string, changes: Partial<ScheduleSpec> = {}) => {
    const rules = { overlap: 'allowAll', catchUp: 'all', catchUpWindowMs: 0, jitterMs: 0 } as const;
    const spec = { timing: EVERY_SECOND, job: aSpec(), ...rules, ...changes };
    return apply({ type: 'setSchedule', scheduleId, spec, paused: false });
  };
  const record = (scheduleId: string) => state.machine.schedule(scheduleId);
  return { clock, component, state, log, newLeader, set, record, apply };
}

describe('the schedule loop of a leader', () => {
  it('a schedule whose runs cannot be computed is reported and retried, and the others fire on time', async () => {
    const { clock, component, state, newLeader, set, record } = setUp();
    set('bad');
    set('good');
    const schedule = state.machine.schedule.bind(state.machine);
    state.machine.schedule = (id) => {
      const found = schedule(id);
      return id === 'bad' && found ? { ...found, spec: undefined as never } : found;
    };
    newLeader();
    await advance(clock, 3_500, 50);
    expect([record('good')?.ledger.length, record('bad')?.ledger.length]).toEqual([3, 0]);
    expect(component.degradation?.reason).toContain('schedule bad');
    state.machine.schedule = schedule;
    await advance(clock, 8_000, 100);
    expect(record('bad')?.decidedThroughMs).toBe(record('good')?.decidedThroughMs);
  });

  it('the first runs of a day name its times, in as many commands as that takes', async () => {
    const { clock, state, newLeader, set, record } = setUp();
    const everyMs = 864_000;
    const timing = formatTiming({ kind: 'every', everyMs, offsetMs: (clock.wallMs() + 1_000) % everyMs });
    const ids = Array.from({ length: 120 }, (_, index) => `s${index}`);
    for (const id of ids) set(id, { timing });
    newLeader();
    await advance(clock, 1_500, 10);
    const runs = ids.map((id) => state.machine.job(record(id)?.ledger[0]?.jobId ?? '')?.firing);
    const counts = runs.map(
      (run) => state.machine.scheduleDay(run?.scheduleId ?? '', run?.date ?? '').openTimes?.length,
    );
    expect(new Set(counts)).toEqual(new Set([100]));
    const slots = ids.map((id) => parseJobId(record(id)?.ledger[0]?.jobId ?? '')?.slot);
    expect(new Set(slots).size).toBe(3);
  });

  it('fires each second within a few milliseconds of its nominal time', async () => {
    const { clock, newLeader, set, record } = setUp();
    newLeader();
    set('tick');
    await advance(clock, 10_500, 1);
    const ledger = record('tick')?.ledger ?? [];
    expect(ledger).toHaveLength(10);
    for (const { fromMs, decidedAtMs, outcome } of ledger) {
      expect(outcome).toBe('fired');
      expect(decidedAtMs - fromMs).toBeLessThan(5);
    }
  });

  it('is succeeded by a leader that continues exactly where it stopped, even after failed proposals', async () => {
    const { clock, newLeader, set, record, log } = setUp();
    const first = newLeader();
    set('tick');
    await advance(clock, 3_000, 1);
    log.loses = true;
    await advance(clock, 2_500, 1);
    stopLeaderTask(first);
    log.loses = false;
    newLeader();
    await advance(clock, 2_000, 1);
    const times = (record('tick')?.ledger ?? []).map(({ fromMs }) => fromMs);
    expect(times).toEqual(times.map((_, at) => (times[0] as number) + at * 1_000));
    expect(times.length).toBeGreaterThanOrEqual(7);
  });

  it('of two leaders that both think they lead, one decides each time and the other is refused', async () => {
    const { clock, newLeader, set, record } = setUp();
    newLeader();
    newLeader();
    set('tick');
    await advance(clock, 5_000, 1);
    const { fired = 0 } = record('tick')?.counts ?? {};
    expect(fired).toBeGreaterThanOrEqual(4);
    expect(record('tick')?.ledger).toHaveLength(fired);
  });

  it('reacts immediately when a schedule is paused, changed or deleted', async () => {
    const { clock, newLeader, set, record, apply } = setUp();
    newLeader();
    set('tick');
    await advance(clock, 2_000, 1);
    apply({ type: 'pauseSchedule', scheduleId: 'tick', paused: true, reason: '' });
    const { fired } = record('tick')?.counts ?? {};
    await advance(clock, 5_000, 1);
    expect(record('tick')?.counts.fired).toBe(fired);
    apply({ type: 'pauseSchedule', scheduleId: 'tick', paused: false, reason: '' });
    await advance(clock, 1_000, 1);
    expect(record('tick')?.counts.fired).toBe((fired ?? 0) + 1);
    set('tick', { timing: formatTiming({ kind: 'cron', expression: '0 0 1 1 *', timeZone: 'UTC', dst: 'cron' }) });
    await advance(clock, 3_000, 1);
    expect(record('tick')?.counts.fired).toBe((fired ?? 0) + 1);
    apply({ type: 'deleteSchedule', scheduleId: 'tick' });
    await advance(clock, 3_000, 1);
    expect(record('tick')).toBeUndefined();
  });

  it('catches up on a long backlog in batches', async () => {
    const { clock, newLeader, set, record } = setUp();
    set('tick', { catchUp: 'none' });
    await advance(clock, 3_600_000, 600_000);
    newLeader();
    await advance(clock, 500, 1);
    const { missed = 0, fired = 0 } = record('tick')?.counts ?? {};
    expect(missed + fired).toBe(3_600);
    expect(fired).toBeLessThanOrEqual(11);
    expect(record('tick')?.ledger.length).toBeLessThanOrEqual(12);
  });

  it('skips a schedule whose timing it can’t parse, and fires the others', async () => {
    const { clock, newLeader, set, record } = setUp();
    newLeader();
    set('strange', { timing: 'of a newer program' });
    set('tick');
    await advance(clock, 2_500, 1);
    expect(record('tick')?.counts.fired).toBe(2);
    expect(record('strange')?.ledger).toEqual([]);
  });
});
