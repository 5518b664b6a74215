import { backfillScheduleFromWire } from '@synod/contracts';
import { featureLabels, MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, JobId, JobRecord, ScheduleRecord } from '@synod/jobs';
import type { CallContext, UnaryHandler } from '@synod/rpc';
import { MemoryHistoryStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { services } from '@synod/wire';
import type { WireBackfillScheduleRequestInput, WireScheduleSpecInput } from '@synod/wire';
import type { HistoryHorizon } from '../../kernel/history/history-horizons.js';
import { DEFAULT_HISTORY_LIMITS, History } from '../../kernel/history/history.js';
import { quiet, TestState } from '../../testing/basics.spec-support.js';
import { bulkRpcs } from '../jobs/bulk-actions.js';
import type { BulkModules } from '../jobs/bulk-actions.js';
import { backfill } from './backfill.js';
import { MAX_PLANNED_RUNS } from './repair-plan.js';
import { runArchive } from './run-archive.js';
import { ScheduleTimes } from './schedule-times.js';
import { setScheduleCommand } from './set-schedule.js';
import { TimeSlices } from '../../kernel/time-slices.js';

const { SetSchedule, BackfillSchedule } = services.ScheduleService.service;
const CALL = { remainingMs: Infinity, signal: new AbortController().signal } as CallContext;
const dayMs = (day: number) => Date.UTC(2026, 2, day);

let state: TestState;
let history: History;
let horizon: HistoryHorizon | undefined;
let lastLossMs: number | undefined;
let commands: Command[];

function apply(command: Command): CommandReply {
  const { retired, replies } = state.apply(command);
  history.retired(state.machine.appliedSlot, retired);
  commands.push(command);
  return replies[0] as CommandReply;
}

async function define(changes: WireScheduleSpecInput = {}, scheduleId = 's'): Promise<void> {
  const params = [{ name: 'target', type: 'PARAMETER_TYPE_STRING', default: 'live' } as const];
  const spec = { cron: '0 3 * * *', params, job: { exec: { command: 'true' } }, ...changes };
  const request = SetSchedule.requestDeserialize(SetSchedule.requestSerialize({ scheduleId, spec }));
  apply((await setScheduleCommand({ view: state.machine, readPoint: () => Promise.resolve() }, request)).command);
}

/** Backfills the days of March from `first` through `last`. */
async function fill(first: number, last: number, changes: WireBackfillScheduleRequestInput = {}) {
  const view = state.machine;
  const request = { scheduleId: 's', fromMs: dayMs(first), toMs: dayMs(last + 1) - 1, ...changes };
  const query = backfillScheduleFromWire(
    BackfillSchedule.requestDeserialize(BackfillSchedule.requestSerialize(request)),
  );
  const record = view.schedule('s') as ScheduleRecord;
  const sources = {
    view,
    history: { list: history.list.bind(history), horizon: () => horizon },
    findJob: (jobId: JobId) => Promise.resolve(view.job(jobId) ?? history.find(jobId)),
    lastLossMs: () => lastLossMs,
  };
  const propose = (command: Command) => Promise.resolve(apply(command));
  const archive = runArchive(sources, record, CALL);
  const search = { view, times: new ScheduleTimes(view), maySee: () => true, pace: () => Promise.resolve() };
  return backfill({ ...search, archive, nowMs: state.nowMs, propose }, record, query);
}

/** Ends the next runs with these outcomes, and returns their ids. */
function end(...outcomes: readonly ('succeeded' | 'failed')[]): JobId[] {
  return outcomes.map((outcome) => {
    const [jobId = ''] = state.machine.scheduleJobs('s').active;
    const job = () => state.machine.job(jobId) as JobRecord;
    const assignment = { jobId, jobRevision: job().revision, workerId: 'w1', workerIncarnation: 1 };
    apply({ type: 'assignJobs', assignments: [assignment] });
    const { attempt, fencingToken } = job().attempts.at(-1) as JobRecord['attempts'][number];
    const result = { outcome, exitCode: 0, signal: '', message: '', result: '', stdoutTail: '', stderrTail: '' };
    const report = { jobId, attempt, fencingToken, startedAtMs: state.nowMs, finishedAtMs: state.nowMs, end: result };
    apply({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [report] });
    return jobId;
  });
}

function retry(jobId: JobId = ''): void {
  const ended = history.find(jobId);
  apply({ type: 'retryJob', jobId, ifRevision: undefined, ...(ended && { ended }) });
}

/** Backfills what is missing, and returns the days that fired. */
async function missingDays(first: number, last: number, changes: WireBackfillScheduleRequestInput = {}) {
  commands = [];
  await fill(first, last, { missing: true, ...changes });
  return commands
    .flatMap((it) => (it.type === 'backfillSchedule' ? it.nominalMs : []))
    .map((ms) => new Date(ms).getUTCDate());
}

beforeEach(async () => {
  state = new TestState();
  const clock = new VirtualClock();
  const modules = { clock, timers: clock, logger: quiet, groupId: 0, limits: DEFAULT_HISTORY_LIMITS };
  history = new History(new MemoryHistoryStore(), modules);
  history.view = state.machine;
  horizon = undefined;
  lastLossMs = undefined;
  commands = [];
  state.nowMs = dayMs(1);
  apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
  await define();
  const labels = { ...state.machine.schedule('s')?.spec.job.workerLabels, ...featureLabels(['params']) };
  const worker = {
    workerId: 'w1',
    incarnation: 1,
    labels,
    capacity: 4,
    runsExec: true,
    handlers: [],
    version: '',
    host: '',
  };
  apply({ type: 'openAgentSession', worker, held: [] });
  state.nowMs = dayMs(20);
});

describe('a backfill with missing', () => {
  it('fires the times without a successful or unfinished run, and counts the others', async () => {
    await fill(1, 3);
    end('succeeded', 'failed');
    expect(await fill(1, 4, { missing: true })).toMatchObject({ fired: 2, skipped: 0, succeeded: 1, unfinished: 1 });
    expect(await missingDays(1, 5)).toEqual([5]);
  });

  it('leaves a time to the timer while its jitter lasts', async () => {
    await define({ jitterMs: 3_600_000 });
    state.nowMs = dayMs(21) + 3.5 * 3_600_000;
    expect(await missingDays(20, 20, { toMs: state.nowMs })).toEqual([20]);
    expect(await missingDays(20, 20, { toMs: state.nowMs, params: { target: 'test' } })).toEqual([20, 21]);
  });

  it('judges a retried run by its last outcome', async () => {
    await fill(1, 2);
    const [first, second] = end('succeeded', 'failed');
    retry(first);
    retry(second);
    end('failed', 'succeeded');
    expect(await missingDays(1, 2)).toEqual([1]);
  });

  it('finds more runs than one search returns', async () => {
    await define({ cron: '0 * * * *' });
    await fill(1, 10);
    end(...Array.from({ length: 230 }, () => 'succeeded' as const));
    expect(await fill(1, 10, { missing: true })).toMatchObject({ fired: 0, succeeded: 230, unfinished: 10 });
  });

  it('counts only the runs with the same parameters', async () => {
    await fill(1, 1, { params: { target: 'test' } });
    await fill(2, 2);
    end('succeeded', 'succeeded');
    expect(await missingDays(1, 2)).toEqual([1]);
    expect(await missingDays(1, 2, { params: { target: 'test' } })).toEqual([2]);
  });

  it('counts a trigger for the day and a run at a former hour, unless the day has several times', async () => {
    await fill(1, 1);
    apply({ type: 'triggerSchedule', scheduleId: 's', date: '2026-03-02' });
    end('succeeded', 'succeeded');
    await define({ cron: '0 4 * * *' });
    expect(await missingDays(1, 2)).toEqual([]);
    await define({ cron: '0 4,5 * * *' });
    expect(await missingDays(1, 2)).toEqual([1, 1, 2, 2]);
  });

  it.each([
    ['dropped', () => (horizon = { completeFromMs: dayMs(3), setting: 'keepRuns' })],
    ['lost', () => (lastLossMs = dayMs(3))],
  ])('fires nothing if the run of a time may have been %s, and names a start that works', async (_, forget) => {
    forget();
    const refused = missingDays(1, 4);
    await expect(refused).rejects.toMatchObject({ reason: 'RUNS_NOT_KEPT' });
    await expect(refused).rejects.toThrow('from 2026-03-03T00:00:00Z');
    expect(commands).toEqual([]);
    expect(await missingDays(3, 4)).toEqual([3, 4]);
  });

  it('knows the times before the record if they were backfilled since', async () => {
    horizon = { completeFromMs: dayMs(10), setting: 'keepRuns' };
    await fill(1, 2);
    end('succeeded', 'failed');
    expect(await missingDays(1, 2)).toEqual([2]);
  });
});

describe('a backfill with missing, in a queue that keeps no finished jobs', () => {
  beforeEach(() => {
    const settings = { keepSucceededJobs: 0, keepFailedJobs: 0 };
    apply({ type: 'setQueue', queue: 'default', settings } as Command);
  });

  /** Lets the history drop the records of the removed runs. */
  async function dropRecords(jobIds: readonly JobId[]): Promise<void> {
    apply({ type: 'advanceTime' });
    await history.remove(jobIds);
    expect(jobIds.flatMap((jobId) => state.machine.job(jobId) ?? history.find(jobId) ?? [])).toEqual([]);
    horizon = { completeFromMs: state.nowMs + 1, setting: 'keep' };
  }

  it('counts the runs that have just been removed, which lists leave out', async () => {
    await fill(1, 2, { params: { target: 'test' } });
    end('succeeded', 'failed');
    expect((await history.list({ states: [], queue: '' }, undefined, 10)).records).toEqual([]);
    expect(await missingDays(1, 3, { params: { target: 'test' } })).toEqual([2, 3]);
  });

  it.each([
    ['0 3 * * *', [2]],
    ['0 3,15 * * *', [1]],
  ])('knows the outcomes of the runs of "%s" after their records were dropped', async (cron, failedDays) => {
    await define({ cron });
    const { fired } = await fill(1, 3);
    await dropRecords(end(...Array.from({ length: fired }, (_, index) => (index === 1 ? 'failed' : 'succeeded'))));
    expect(await fill(1, 3, { missing: true, dryRun: true })).toMatchObject({ fired: 1, succeeded: fired - 1 });
    expect(await missingDays(1, 3)).toEqual(failedDays);
  });

  it('fires nothing if the schedule remembers no outcome for a time, or none for the given parameters', async () => {
    await fill(1, 1);
    await dropRecords(end('succeeded'));
    await expect(missingDays(1, 2)).rejects.toMatchObject({ reason: 'RUNS_NOT_KEPT' });
    await expect(missingDays(1, 1, { params: { target: 'test' } })).rejects.toMatchObject({ reason: 'RUNS_NOT_KEPT' });
    expect(commands).toEqual([]);
  });
});

describe('a backfill with missing, if steps wait for the schedule', () => {
  beforeEach(() =>
    define({ job: { workflow: { steps: [{ name: 'ready', job: { wait: { schedule: 's' } } }] } } }, 'report'),
  );

  it('fires a day whose rerun has failed, although an earlier run succeeded', async () => {
    await fill(1, 2);
    await fill(1, 1);
    end('succeeded', 'succeeded', 'failed');
    expect(await missingDays(1, 3)).toEqual([1, 3]);
    expect(await missingDays(1, 3)).toEqual([]);
    expect(await missingDays(1, 2, { params: { target: 'test' } })).toEqual([1, 2]);
  });

  it('knows the days whose runs may have been dropped', async () => {
    await fill(1, 1);
    end('succeeded');
    horizon = { completeFromMs: dayMs(10), setting: 'keepRuns' };
    expect(await missingDays(1, 2)).toEqual([2]);
  });
});

describe('a backfill with maxRunning', () => {
  it.each(['OVERLAP_POLICY_UNSPECIFIED', 'OVERLAP_POLICY_ALLOW_ALL'] as const)(
    'starts that many runs under %s',
    async (overlap) => {
      await fill(1, 5, { maxRunning: 2, overlap });
      const { active, waiting } = state.machine.scheduleJobs('s');
      expect([active.length, waiting.length]).toEqual([2, 3]);
    },
  );

  it.each([{ maxRunning: 1_001 }, { maxRunning: 2, overlap: 'OVERLAP_POLICY_SKIP' }] as const)(
    'is refused with %j',
    async (changes) => {
      await expect(fill(1, 5, changes)).rejects.toMatchObject({ facts: { violations: [{ field: 'max_running' }] } });
    },
  );
});

describe('the size of a backfill', () => {
  const firstMinutes = (count: number) => ({ toMs: dayMs(2) + (count - 1) * 60_000 });
  const ONE_TOO_MANY = firstMinutes(MAX_PLANNED_RUNS + 1);

  beforeEach(async () => {
    await define({ cron: '* * * * *' });
    commands = [];
  });

  it.each<WireBackfillScheduleRequestInput>([
    {},
    { missing: true },
    { overlap: 'OVERLAP_POLICY_ALLOW_ALL' },
    { idempotencyKey: 'k' },
    { dryRun: true },
  ])('a backfill with one time too many and %j is refused before it proposes anything', async (options) => {
    await expect(fill(2, 19, { ...ONE_TOO_MANY, ...options })).rejects.toMatchObject({ reason: 'BACKFILL_TOO_LARGE' });
    expect(commands).toEqual([]);
  });

  it.each<WireBackfillScheduleRequestInput>([{}, { downstream: true }])(
    'a backfill with %j whose idempotency keys have no room is refused before it proposes anything',
    async (options) => {
      // This budget has room for 1,221 keys.
      state.apply({ type: 'setBacklogBudget', budgetBytes: 2 ** 20 });
      const filled = fill(2, 19, { ...firstMinutes(1_221), idempotencyKey: 'k', ...options });
      await expect(filled).rejects.toMatchObject({ code: 'idempotencyKeysFull' });
      expect(commands).toEqual([]);
    },
  );

  it('the times that missing leaves out do not count towards the limit', async () => {
    await fill(2, 19, firstMinutes(1));
    const { fired, skipped, unfinished } = await fill(2, 19, { ...ONE_TOO_MANY, missing: true });
    expect([fired + skipped, unfinished]).toEqual([MAX_PLANNED_RUNS, 1]);
  });
});

describe('a bulk retry of waiting jobs', () => {
  it('skips the runs of a backfill that wait for their turn', async () => {
    await fill(1, 3);
    const { RetryJobs } = services.JobService.service;
    const request = RetryJobs.requestSerialize({ filter: { states: ['JOB_STATE_WAITING'] }, dryRun: true });
    const modules = {
      view: state.machine,
      reads: { pass: () => Promise.resolve() },
      ownHistory: { timeSlices: new TimeSlices(new VirtualClock()) },
    } as unknown as BulkModules;
    const { handle } = bulkRpcs(modules).retryJobs.handler as UnaryHandler<unknown, unknown>;
    const response = await handle(RetryJobs.requestDeserialize(request), CALL);
    const skipped = { reason: expect.stringContaining('waits for its turn') as string };
    expect(response).toMatchObject({ result: { jobIds: [], skipped: [skipped, skipped] } });
  });
});
