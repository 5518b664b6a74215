import type { JobRecord } from '@synod/jobs';
import { aComponent } from '../../testing/basics.spec-support.js';
import { JobStats } from './job-stats.js';

const MINUTE_MS = 60_000;
const START_MS = 30_000_000 * MINUTE_MS;
const BY_MINUTE = { fromMs: START_MS, stepMs: MINUTE_MS, childJobs: false };

function ended(minute: number, state: string, tookMs = 1, queue = 'a'): JobRecord {
  const finishedAtMs = START_MS + minute * MINUTE_MS;
  const startedAtMs = finishedAtMs - tookMs;
  const attempts = [{ assignedAtMs: startedAtMs, startedAtMs, finishedAtMs }];
  const job = {
    jobId: `at ${minute}`,
    state,
    spec: { queue, delayMs: 500 },
    submittedAtMs: startedAtMs - 507,
    finishedAtMs,
    attempts,
  };
  return job as unknown as JobRecord;
}

function statsOf(history: readonly JobRecord[] = [], active: readonly JobRecord[] = []): JobStats {
  async function* endedThrough() {
    yield history;
  }
  return new JobStats({
    view: { appliedSlot: 9, timeMs: START_MS + MINUTE_MS, listJobs: () => active },
    history: { missing: undefined, endedThrough, horizon: () => undefined },
    clock: { wallMs: () => START_MS + 2 * MINUTE_MS },
    component: aComponent(),
  });
}

describe('statistics', () => {
  it('count each job in the minute when it ended, by queue, and name the last failure', () => {
    const stats = statsOf();
    stats.ended([ended(0, 'succeeded'), ended(2, 'failed', 1, 'b'), ended(0.5, 'expired')]);
    expect(stats.read(BY_MINUTE, [])).toMatchObject({
      points: [{ succeeded: 1, expired: 1 }, { wait: null }, { failed: 1 }],
      lastFailedJobId: 'at 2',
    });
    expect(stats.read(BY_MINUTE, ['a'])).toMatchObject({
      total: { failed: 0, wait: { maxMs: 7 } },
      lastFailedJobId: 'at 0.5',
    });
  });

  it('count a workflow once, or its child jobs in its place', () => {
    const stats = statsOf();
    const part = { parent: 'workflow', index: 0 };
    const parts = { startedAtMs: START_MS - 400 } as JobRecord['parts'] & object;
    const workflow = { ...ended(0, 'failed', 1_000), jobId: 'workflow', attempts: [], parts };
    const item = { ...ended(0, 'failed', 20), part };
    stats.ended([ended(0, 'succeeded'), item, item, { ...workflow, jobId: 'forEach step', part }, workflow]);
    expect(stats.read(BY_MINUTE, [])).toMatchObject({
      total: { succeeded: 1, failed: 1, duration: { maxMs: 400 }, wait: { maxMs: 607 } },
      lastFailedJobId: 'workflow',
    });
    expect(stats.read({ ...BY_MINUTE, childJobs: true }, ['a']).total).toMatchObject({
      succeeded: 1,
      failed: 2,
      duration: { maxMs: 20 },
    });
  });

  it("keep a quiet queue's day beside busy queues, which lose their oldest minutes and say so", () => {
    const stats = statsOf();
    const firstMinute = -1_440;
    stats.ended([ended(firstMinute, 'failed', 1, 'nightly')]);
    for (let minute = firstMinute; minute < 0; minute += 1) {
      stats.ended(Array.from({ length: 36 }, (_, queue) => ended(minute, 'succeeded', 1, `busy-${queue}`)));
    }
    const day = { fromMs: START_MS + firstMinute * MINUTE_MS, stepMs: 60 * MINUTE_MS, childJobs: false };
    const lastHour = { ...day, fromMs: START_MS - 60 * MINUTE_MS };
    expect(stats.read(day, ['nightly'])).toMatchObject({ partial: false, total: { failed: 1 } });
    expect(stats.read(day, ['busy-0']).partial).toBe(true);
    expect(stats.read(lastHour, ['busy-0'])).toMatchObject({ partial: false, total: { succeeded: 60 } });
    expect(stats.read(day, [])).toMatchObject({ partial: false, total: { succeeded: 36 * 1_440 } });
  });

  it('have percentiles that are accurate to 10 %', () => {
    const stats = statsOf();
    stats.ended(Array.from({ length: 1_000 }, (_, at) => ended(at % 3, 'succeeded', 10 * (at + 1))));
    const { p50Ms, p95Ms, ...exact } = stats.read(BY_MINUTE, []).total?.duration ?? {};
    expect(exact).toEqual({ meanMs: 5_005, maxMs: 10_000 });
    expect(Math.max(Math.abs(Number(p50Ms) / 5_000 - 1), Math.abs(Number(p95Ms) / 9_500 - 1))).toBeLessThan(0.1);
  });

  it.each([950, 20_000, 3_600_000])('jobs that each take %i ms have that median, despite a few others', (tookMs) => {
    const stats = statsOf();
    stats.ended(Array.from({ length: 100 }, (_, at) => ended(at % 3, 'succeeded', tookMs)));
    stats.ended([ended(0, 'failed', 0.8 * tookMs), ended(1, 'succeeded', 3 * tookMs)]);
    expect(stats.read(BY_MINUTE, []).total?.duration).toMatchObject({ p50Ms: tookMs, p95Ms: tookMs });
  });

  it('count each job once, whether it ended before, at or after the time of the loaded state', async () => {
    const later = [ended(1, 'succeeded'), ended(2, 'succeeded')];
    const stats = statsOf([ended(0, 'succeeded'), ...later], [ended(0, 'failed')]);
    stats.replaced();
    stats.ended(later);
    expect(stats.read(BY_MINUTE, []).partial).toBe(true);
    await Promise.all([stats.readEarlier(), stats.readEarlier()]);
    expect(stats.read(BY_MINUTE, [])).toMatchObject({ partial: false, total: { succeeded: 3, failed: 1 } });
  });
});
