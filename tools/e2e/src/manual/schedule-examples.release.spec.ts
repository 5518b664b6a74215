import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { FiringDecision, Schedule } from '@synod/client';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { LocalCluster, ROOT, until } from '../index.js';
import { withEndlessGrace } from '../harness/examples.js';

const EXAMPLES = join(ROOT, 'examples/schedules');
/** The examples that this spec submits. A new example must be added here and given a test. */
const FILES = [
  'catch-up.yaml',
  'cron.yaml',
  'dst.yaml',
  'intervals.yaml',
  'on-failure.yaml',
  'overlap.yaml',
  'paused.yaml',
];
const SECOND = 1_000;
/** A scheduled run counts as late if the cluster handles it more than this long after its scheduled time. */
const ON_TIME_MS = 10_000;

/** Runs each example on a real cluster and checks its behaviour, not only that it is accepted. */
describe('files of schedules (1 coordinator, 2 agents)', () => {
  let cluster: LocalCluster;
  let out: string;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 1, agents: 2, capacity: 16, runCli: runCliInProcess });
    out = join(cluster.directory, 'out');
    mkdirSync(out);
  });

  afterAll(async () => {
    await cluster.stop();
  });

  /** Submits the example file `name`. The example's jobs write to `$OUT`, which is set to a directory of this test. */
  async function submit(name: string, alter = (text: string): string => text): Promise<void> {
    const path = join(cluster.directory, name);
    writeFileSync(path, alter(readFileSync(join(EXAMPLES, name), 'utf8')).replaceAll('$OUT', out));
    const submitted = await cluster.cli(['submit', path]);
    expect(submitted).toMatchObject({ status: 0, stdout: '' });
    expect(submitted.stderr).toMatch(/schedule [a-zA-Z-]+ is created/);
  }

  const lines = (name: string): readonly string[] =>
    existsSync(join(out, name)) ? readFileSync(join(out, name), 'utf8').trim().split('\n') : [];
  const numbers = (name: string): readonly number[] =>
    lines(name)
      .map(Number)
      .sort((left, right) => left - right);
  const show = (id: string): Promise<Schedule> => cluster.client.schedules.get(id);
  const trigger = async (id: string) => (await cluster.client.schedules.trigger(id)).reason;
  const untilLines = (name: string, count: number) =>
    until(`${String(count)} lines of ${name}`, () => (lines(name).length >= count ? lines(name) : undefined));

  it('are all covered here', () => {
    expect(readdirSync(EXAMPLES).sort()).toEqual(FILES);
  });

  it('cron.yaml: fires when the clock of its zone says so', async () => {
    await submit('cron.yaml');
    await until('three firings', () => (numbers('even').length >= 3 ? true : undefined));
    await cluster.client.schedules.pause('even');
    const times = numbers('even');
    expect(times.map((at) => at % (2 * SECOND))).toEqual(times.map(() => 0));
    expect(new Set(times).size).toBe(times.length);
    // The schedule runs on weekdays at 09:30 in Kolkata, which is 04:00 UTC. The range from Friday 1 May to Tuesday 5
    // May 2026 has three weekdays.
    const span = { fromMs: Date.UTC(2026, 4, 1), toMs: Date.UTC(2026, 4, 5, 23) };
    expect(await cluster.client.schedules.backfill('workdays', span)).toMatchObject({ fired: 3, skipped: 0 });
    await untilLines('workdays', 3);
    expect(numbers('workdays')).toEqual([1, 4, 5].map((day) => Date.UTC(2026, 4, day, 4)));
  });

  it('dst.yaml: a night without half past two, and one with two of them, by each rule', async () => {
    await submit('dst.yaml');
    const march = Date.UTC(2025, 2, 30);
    const october = Date.UTC(2025, 9, 26);
    const hour = 3_600_000;
    const expected = {
      'dst-cron': [march + hour, october + hour / 2],
      'dst-once': [march + hour, october + hour / 2],
      'dst-skip': [october + hour / 2],
      'dst-both': [october + hour / 2, october + 1.5 * hour],
    };
    for (const id of Object.keys(expected)) {
      for (const fromMs of [march, october]) {
        await cluster.client.schedules.backfill(id, { fromMs, toMs: fromMs + 12 * hour });
      }
    }
    for (const [id, times] of Object.entries(expected)) {
      await untilLines(id, times.length);
      expect([id, numbers(id)]).toEqual([id, times]);
      const preview = { afterMs: march, count: 1 };
      const [next] = await cluster.client.schedules.preview(id, preview);
      expect(next).toBe(id === 'dst-skip' || id === 'dst-both' ? march + 24.5 * hour : march + hour);
    }
  });

  it('intervals.yaml: with an offset, put off by jitter, and not outside of bounds', async () => {
    await submit('intervals.yaml');
    await until('six firings', () => (numbers('jitter').length >= 6 ? true : undefined));
    for (const id of ['interval', 'jitter']) await cluster.client.schedules.pause(id);
    expect(numbers('interval').map((at) => at % SECOND)).toEqual(numbers('interval').map(() => 300));
    expect(numbers('jitter').map((at) => at % SECOND)).toEqual(numbers('jitter').map(() => 0));
    const { ledger } = await show('jitter');
    const delays = timed(ledger).map(({ fromMs, decidedAtMs }) => decidedAtMs - fromMs);
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(0);
    // Each run is delayed by a random jitter of up to 700 ms. This check fails by chance about once in 100,000 runs,
    // when all six or more delays are under 100 ms.
    expect(Math.max(...delays)).toBeGreaterThan(100);
    const preview = await cluster.cli(['schedule', 'preview', 'bounded', '-n', '1', '--output', 'json']);
    expect(JSON.parse(preview.stdout)).toMatchObject([{ time: '2099-01-01T00:00:00.000Z' }]);
    expect(lines('bounded')).toEqual([]);
  });

  it('overlap.yaml: each policy does what it is called', async () => {
    await submit('overlap.yaml', withEndlessGrace);
    const thrice = async (id: string): Promise<string[]> => [await trigger(id), await trigger(id), await trigger(id)];
    expect(await thrice('overlap-skip')).toEqual(['due', 'overlap', 'overlap']);
    expect(await thrice('overlap-bufferOne')).toEqual(['due', 'waitsForOthers', 'bufferFull']);
    const paused = await cluster.cli(['schedule', 'pause', 'overlap-bufferOne']);
    expect(paused.stderr).toContain('runs that wait for their turn still start');
    expect(await thrice('overlap-bufferAll')).toEqual(['due', 'waitsForOthers', 'waitsForOthers']);
    expect(await thrice('overlap-allowAll')).toEqual(['due', 'due', 'due']);
    for (const id of ['overlap-cancelOther', 'overlap-terminateOther']) {
      expect(await trigger(id)).toBe('due');
      await untilLines(id, 1);
      expect(await trigger(id)).toBe('endsOthers');
    }
    // Each job prints "+" when it starts. A cancelled job has time to print "good-bye" before the next job starts,
    // but a terminated job doesn't.
    expect(await untilLines('overlap-cancelOther', 3)).toEqual(['+', 'good-bye', '+']);
    expect(await untilLines('overlap-terminateOther', 2)).toEqual(['+', '+']);
    expect(await untilLines('overlap-allowAll', 3)).toEqual(['+', '+', '+']);
    writeFileSync(join(out, 'stop'), '');
    expect(await untilLines('overlap-cancelOther', 4)).toEqual(['+', 'good-bye', '+', '-']);
    expect(await untilLines('overlap-terminateOther', 3)).toEqual(['+', '+', '-']);
    expect(await untilLines('overlap-skip', 2)).toEqual(['+', '-']);
    expect(await untilLines('overlap-bufferOne', 4)).toEqual(['+', '-', '+', '-']);
    expect(await untilLines('overlap-bufferAll', 6)).toEqual(['+', '-', '+', '-', '+', '-']);
    expect(await untilLines('overlap-allowAll', 6)).toEqual(['+', '+', '+', '-', '-', '-']);
    const skipped = await cluster.cli(['schedule', 'ledger', 'overlap-skip', '--output', 'json']);
    expect(JSON.parse(skipped.stdout)).toMatchObject([
      { outcome: 'fired', reason: 'due', origin: 'trigger', count: 1 },
      { outcome: 'skipped', reason: 'overlap', origin: 'trigger', count: 2 },
    ]);
  });

  it('paused.yaml: nothing before it is resumed, and nothing of what passed until then', async () => {
    await submit('paused.yaml');
    await pause(1_500);
    expect(lines('nightly')).toEqual([]);
    expect(await cluster.cli(['schedule', 'resume', 'nightly'])).toMatchObject({ status: 0 });
    const [first = 0] = (await untilLines('nightly', 2)).map(Number);
    await cluster.client.schedules.pause('nightly');
    const [passed] = (await show('nightly')).ledger;
    expect(passed).toMatchObject({ outcome: 'notTaken', reason: 'paused', count: 0 });
    expect(first).toBeGreaterThan(passed?.throughMs ?? Infinity);
  });

  it('on-failure.yaml: the job of a firing is retried, and another job is notified', async () => {
    await submit('on-failure.yaml');
    const { jobId } = await cluster.client.schedules.trigger('failing');
    expect(await untilLines('told', 1)).toEqual([jobId]);
    expect(lines('failing')).toEqual(['x', 'x']);
  });

  /**
   * Submits catch-up.yaml, which has one schedule for each way of handling missed runs. The schedule with the policy
   * `latest` is changed to fire every second and to end `leadMs` from now. Resolves when that schedule has fired twice
   * and still has several runs ahead. On a slow machine the schedule may end too soon. The function then starts over
   * with new schedules and doubles `leadMs`.
   */
  async function startCatchUp(prefix: string, leadMs: number): Promise<{ policies: string[]; untilMs: number }> {
    const untilMs = Date.now() + leadMs;
    const policies = ['none', 'latest', 'all', 'window'].map((policy) => `${prefix}${policy}`);
    const eachSecond = `every: 1s, until: ${new Date(untilMs).toISOString()}`;
    await submit('catch-up.yaml', (text) => text.replace('every: 6h', eachSecond).replaceAll('catch-up-', prefix));
    const isTooLate = (): boolean => Date.now() > untilMs - 3 * SECOND;
    await until(
      'two firings',
      async () => (await show(`${prefix}latest`)).counts.fired >= 2 || isTooLate() || undefined,
    );
    if (!isTooLate()) return { policies, untilMs };
    for (const id of policies) await cluster.client.schedules.delete(id);
    return startCatchUp(`${prefix}again-`, 2 * leadMs);
  }

  it('catch-up.yaml: what passed while all coordinators were dead, by each policy', async () => {
    const { policies, untilMs } = await startCatchUp('catch-up-', 9 * SECOND);
    const ids = cluster.coordinatorIds();
    const killedAtMs = Date.now();
    await Promise.all(ids.map((id) => cluster.process(id).end('SIGKILL')));
    // Keep the coordinators down long enough for two schedules. The one with the catch-up policy `latest` must reach
    // its end time, and its last run must be overdue. The one with the policy `window` must miss runs that are too old
    // to be caught up.
    await pause(untilMs + ON_TIME_MS + SECOND - Date.now());
    await Promise.all(ids.map((id) => cluster.startCoordinator(id)));
    await cluster.leader();
    for (const id of policies) {
      await until(`times on time of ${id}`, async () => {
        const { ledger, counts } = await show(id);
        const { outcome, decidedAtMs } = ledger.at(-1) as FiringDecision;
        const isBack = decidedAtMs > killedAtMs + ON_TIME_MS && (outcome === 'fired' || counts.caughtUp === 1);
        return isBack ? true : undefined;
      });
      await cluster.client.schedules.pause(id);
    }
    const [none, latest, all, window] = await Promise.all(policies.map(show));
    for (const it of [none, latest, all, window]) expectEachSecondOnce(it?.ledger ?? []);
    expect(outcomes(none)).toEqual(['fired due', 'missed late']);
    expect(outcomes(latest)).toEqual(['caughtUp due', 'fired due', 'missed superseded']);
    expect(outcomes(all)).toEqual(['caughtUp due', 'fired due']);
    expect(outcomes(window)).toEqual(['caughtUp due', 'fired due', 'missed outsideWindow']);
    const [caughtUpFiring] = timed(latest?.ledger ?? []).filter(({ outcome }) => outcome === 'caughtUp');
    expect(caughtUpFiring?.fromMs).toBe(Math.floor(untilMs / SECOND) * SECOND);
    // Check that each schedule's job ran exactly once per firing. The number of firings comes from `counts`, because
    // `ledger` lists only the most recent ones.
    for (const id of policies) {
      const { ledger, counts } = await show(id);
      const firings = counts.fired + counts.caughtUp;
      await untilLines(id, firings);
      const inLedger = timed(ledger).filter(({ jobId }) => jobId !== undefined);
      expect(numbers(id)).toHaveLength(firings);
      expect(numbers(id).slice(-inLedger.length)).toEqual(inLedger.map(({ fromMs }) => fromMs));
    }
  });
});

/**
 * Returns the entries of a schedule's history that its timer triggered. Entries for periods that the schedule skipped
 * entirely (`notTaken`) are left out.
 */
function timed(ledger: readonly FiringDecision[]): readonly FiringDecision[] {
  return ledger.filter(({ origin, outcome }) => origin === 'timer' && outcome !== 'notTaken');
}

function outcomes(schedule: Schedule | undefined): string[] {
  const descriptions = timed(schedule?.ledger ?? []).map(({ outcome, reason }) => `${outcome} ${reason}`);
  return [...new Set(descriptions)].sort();
}

function expectEachSecondOnce(ledger: readonly FiringDecision[]): void {
  const times = timed(ledger).flatMap(({ fromMs, count }) =>
    Array.from({ length: count }, (_, at) => fromMs + at * SECOND),
  );
  const first = times[0] as number;
  expect(times).toEqual(times.map((_, at) => first + at * SECOND));
}
