import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FAILED_JOB_LABEL, mintJobId } from '@synod/jobs';
import type { JobId, JobRecord, QueueRetention } from '@synod/jobs';
import { MemoryHistoryStore, openHistoryStore } from '@synod/storage';
import type { HistoryStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { advance, aFinishedJob, aSpec, quiet } from '../../testing/basics.spec-support.js';
import { MAX_GROUPS } from './history-groups.js';
import { horizonOf, MAX_NOTES_OF_A_KIND, NoteChanges } from './history-horizons.js';
import { DEFAULT_HISTORY_LIMITS, History } from './history.js';
import type { HistoryLimits } from './history.js';
import { fairLevel } from './prune-plan.js';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const ALL = { states: [], queue: '' };

const ids = (jobs: readonly JobRecord[]): JobId[] => jobs.map(({ jobId }) => jobId);

/** A history, with the parts of the replicated state that it reads. */
class Harness {
  readonly clock = new VirtualClock();
  readonly retentions = new Map<string, QueueRetention>();
  readonly oldestKept = new Map<string, JobId>();
  readonly inState = new Map<JobId, JobRecord>();
  readonly retiredCounts = { succeeded: 0, cancelled: 0 };
  readonly history: History;
  removedBeforeMs = 0;
  private slot = 0;

  constructor(
    limits: Partial<HistoryLimits> = {},
    readonly store: HistoryStore = new MemoryHistoryStore(),
  ) {
    const { clock, oldestKept } = this;
    const modules = { clock, timers: clock, logger: quiet, groupId: 0 };
    this.history = new History(store, { ...modules, limits: { ...DEFAULT_HISTORY_LIMITS, ...limits } });
    this.history.view = {
      appliedSlot: Infinity,
      timeResetSlot: 0,
      job: (jobId) => this.inState.get(jobId),
      retentions: this.retentions,
      retiredCounts: this.retiredCounts,
      keptJobs: {
        count: () => 0,
        find: () => undefined,
        holderOf: () => undefined,
        isRemoved: () => false,
        removedBeforeMs: () => this.removedBeforeMs,
      },
      keptRuns: {
        includes: (run) => run !== undefined && run.runId >= (oldestKept.get(run.scheduleId) ?? 'none'),
        oldestId: (scheduleId) => oldestKept.get(scheduleId),
        ids: () => [],
      },
    };
  }

  /** Returns a job that is newer than all earlier ones, and has just finished. */
  job(queue: string, changes: Partial<JobRecord> = {}): JobRecord {
    this.clock.advance(1);
    return aFinishedJob(++this.slot, { spec: aSpec({ queue }), finishedAtMs: this.clock.wallMs(), ...changes });
  }

  jobs(queue: string, count: number): JobRecord[] {
    return Array.from({ length: count }, () => this.job(queue));
  }

  run(scheduleId: string, changes: Partial<JobRecord> = {}): JobRecord {
    return this.job('default', { firing: { scheduleId, nominalMs: 1, origin: 'timer' }, ...changes });
  }

  step(parent: JobRecord, queue: string, changes: Partial<JobRecord> = {}): JobRecord {
    const schedule = parent.firing && { scheduleId: parent.firing.scheduleId };
    return this.job(queue, { part: { parent: parent.jobId, index: 0, step: 'step', ...schedule }, ...changes });
  }

  finishedNow(job: JobRecord, changes: Partial<JobRecord> = {}): JobRecord {
    this.clock.advance(1);
    return { ...job, finishedAtMs: this.clock.wallMs(), ...changes };
  }

  /** Writes one batch, with a block for each list of jobs. */
  async write(...blocks: readonly (readonly JobRecord[])[]): Promise<void> {
    for (const jobs of blocks) this.history.retired(++this.slot, jobs);
    await this.history.written();
  }

  async pruneAfter(durationMs: number): Promise<void> {
    this.clock.advance(durationMs);
    await this.history.prune();
  }

  left(jobs: readonly JobRecord[]): JobId[] {
    return ids(jobs).filter((jobId) => this.history.find(jobId) !== undefined);
  }
}

describe('a full history', () => {
  it('takes the oldest jobs of its largest queue, also out of blocks that a quiet queue shares', async () => {
    const harness = new Harness({ maxRecords: 10 });
    const quietJobs: JobRecord[] = [];
    const busy: JobRecord[] = [];
    for (let batch = 0; batch < 3; batch += 1) {
      const one = harness.job('quiet');
      const mixed = harness.jobs('busy', 4);
      const pure = harness.jobs('busy', 4);
      await harness.write([one, ...mixed], pure);
      quietJobs.push(one);
      busy.push(...mixed, ...pure);
    }
    expect(harness.history.horizon()).toBeUndefined();
    await harness.history.prune();
    expect([harness.left(quietJobs), harness.left(busy)]).toEqual([ids(quietJobs), ids(busy.slice(-7))]);
    const horizon = { completeFromMs: (busy.at(-8)?.finishedAtMs ?? 0) + 1, setting: 'historyJobs' };
    expect(harness.history.horizon({ queue: 'busy' })).toEqual(horizon);
    expect(harness.history.horizon()).toEqual({ ...horizon, queue: 'busy' });
    expect(harness.history.horizon({ queue: 'quiet' })).toBeUndefined();
  });

  it('drops the blocks of one busy queue without reading them, although its dead letters come late', async () => {
    const harness = new Harness({ maxRecords: 10 });
    const deadLetters = [0, 1, 2].map(() => harness.job('busy', { state: 'failed' }));
    for (const deadLetter of deadLetters) await harness.write([deadLetter, ...harness.jobs('busy', 9)]);
    const read = jest.spyOn(harness.store, 'records');
    await harness.history.prune();
    expect([read.mock.calls, harness.store.jobCount]).toEqual([[], 10]);
    expect(harness.left(deadLetters)).toEqual(ids(deadLetters.slice(2)));
  });

  it('keeps the steps of a quiet queue’s workflow that ran in the busy queue, and drops them with it', async () => {
    const harness = new Harness({ maxRecords: 6 });
    const workflow = harness.job('quiet');
    const step = harness.step(workflow, 'busy');
    await harness.write([step], [harness.finishedNow(workflow)]);
    for (const queue of ['busy', 'quiet']) {
      await harness.write(harness.jobs(queue, 10));
      await harness.history.prune();
      expect(harness.left([workflow, step])).toEqual(queue === 'busy' ? ids([workflow, step]) : []);
    }
  });

  it('keeps a step until the turn of its workflow, which finished much later', async () => {
    const harness = new Harness({ maxRecords: 5 });
    const workflow = harness.job('busy');
    const step = harness.step(workflow, 'busy');
    await harness.write([step]);
    await harness.write(harness.jobs('busy', 10));
    await harness.write([harness.finishedNow(workflow)]);
    await harness.history.prune();
    await harness.history.prune();
    expect([harness.left([workflow, step]), harness.store.jobCount]).toEqual([ids([workflow, step]), 5]);
  });

  it('keeps the steps of a running workflow in the busy queue, unless they take more than their share', async () => {
    const harness = new Harness({ maxRecords: 6 });
    const workflow = harness.job('busy', { state: 'running', finishedAtMs: undefined });
    harness.inState.set(workflow.jobId, workflow);
    const steps: JobRecord[] = [];
    for (const count of [2, 8]) {
      const added = Array.from({ length: count }, () => harness.step(workflow, 'busy'));
      steps.push(...added);
      await harness.write(added);
      await harness.write(harness.jobs('busy', 10));
      await harness.history.prune();
      await harness.history.prune();
      expect([harness.left(steps), harness.store.jobCount]).toEqual([ids(steps.slice(-3)), 6]);
    }
  });

  it('is pruned within seconds if it has grown far beyond its limit', async () => {
    const harness = new Harness({ maxRecords: 5 });
    harness.history.start();
    await harness.write(harness.jobs('busy', 20));
    await advance(harness.clock, 5_000, 1_000);
    expect(harness.store.jobCount).toBe(5);
  });

  it('counts further queues together once it has too many groups, unless they have a retention', async () => {
    const store = new MemoryHistoryStore();
    const harness = new Harness({}, store);
    for (let group = 0; group < MAX_GROUPS; group += 1) store.groups.set(String(group), { jobs: 1, bytes: 1 });
    harness.retentions.set('short', { keepSucceededMs: MINUTE_MS });
    await harness.write(['a', 'b', 'c', 'short'].map((queue) => harness.job(queue)));
    expect([...store.groups.values()].slice(MAX_GROUPS).map(({ jobs }) => jobs)).toEqual([3, 1]);
  });

  it.each([
    [[3, 100], 10, 7],
    [[50, 3, 100], 23, 10],
    [[4, 4, 4], 10, 4],
    [[4, 6], 10, Infinity],
    [[4, 6], 0, 0],
  ])('lets users of the sizes %j keep, with a limit of %d, up to %d each', (sizes, limit, level) => {
    expect(fairLevel(sizes, limit)).toBe(level);
  });
});

describe('the runs that a schedule keeps', () => {
  /** Writes an older run, and a kept run with its step and its on-failure job. */
  async function withRuns(limits: Partial<HistoryLimits>) {
    const harness = new Harness(limits);
    const older = harness.run('nightly');
    await harness.write([older]);
    const run = harness.run('nightly', { state: 'failed' });
    const step = harness.step(run, 'default');
    const onFailure = harness.job('default', { spec: aSpec({ labels: { [FAILED_JOB_LABEL]: run.jobId } }) });
    harness.oldestKept.set('nightly', run.jobId);
    await harness.write([step, harness.finishedNow(run), onFailure]);
    return { harness, older, kept: [run, step, onFailure] };
  }

  it('stay with their steps and on-failure jobs when their own queue fills the history, and do not count', async () => {
    const { harness, older, kept } = await withRuns({ maxRecords: 5 });
    await harness.write(harness.jobs('default', 20));
    await harness.history.prune();
    expect([harness.left([older, ...kept]), harness.store.jobCount]).toEqual([ids(kept), 8]);
    expect(harness.history.horizon({ schedule: 'nightly' })).toEqual({
      completeFromMs: (older.finishedAtMs ?? 0) + 1,
      setting: 'keepRuns',
    });
    expect(harness.history.horizon({ schedule: 'monthly' })).toBeUndefined();
  });

  it('outlast the default age limit until newer runs replace them', async () => {
    const { harness, older, kept } = await withRuns({});
    await harness.pruneAfter(365 * DAY_MS);
    expect(harness.left([older, ...kept])).toEqual(ids(kept));
    harness.oldestKept.set('nightly', harness.run('nightly').jobId);
    await harness.pruneAfter(MINUTE_MS);
    expect(harness.store.jobCount).toBe(0);
  });

  it('end at an age limit that the operator has set', async () => {
    const { harness } = await withRuns({ keptForMs: DAY_MS, isAgeExplicit: true });
    await harness.pruneAfter(2 * DAY_MS);
    const setting = harness.history.horizon({ schedule: 'nightly' })?.setting;
    expect([harness.store.jobCount, setting]).toEqual([0, 'historyFor']);
  });

  it('end with a retention that their queue gets later', async () => {
    const { harness, kept } = await withRuns({});
    await harness.pruneAfter(40 * DAY_MS);
    harness.retentions.set('default', { keepFailedMs: DAY_MS });
    await harness.pruneAfter(MINUTE_MS);
    expect(harness.left(kept)).toEqual(ids(kept.slice(2)));
    expect(harness.history.horizon({ schedule: 'nightly' })?.setting).toBe('keepFailed');
  });

  it('share a budget in which the largest schedule loses its oldest runs', async () => {
    const harness = new Harness({ keptRunsBytes: 250_000 });
    const small = harness.run('small');
    const large = [1, 2, 3, 4].map(() => harness.run('large', { principal: 'x'.repeat(100_000) }));
    for (const scheduleId of ['small', 'large']) harness.oldestKept.set(scheduleId, small.jobId);
    for (const run of [small, ...large]) await harness.write([run]);
    await harness.pruneAfter(40 * DAY_MS);
    expect(harness.left([small, ...large])).toEqual(ids([small, ...large.slice(2)]));
    expect(harness.history.horizon({ schedule: 'large' })?.setting).toBe('keptRunsBudget');
  });

  it('are not dropped while the state is behind the history, and may not know the schedule', async () => {
    const { harness } = await withRuns({});
    harness.oldestKept.clear();
    Object.assign(harness.history.view ?? {}, { appliedSlot: 0 });
    await harness.pruneAfter(40 * DAY_MS);
    expect(harness.store.jobCount).toBe(4);
  });
});

describe('a queue’s retention', () => {
  it('drops each outcome within seconds of its own limit, and leaves other queues alone', async () => {
    const harness = new Harness();
    harness.retentions.set('web', { keepSucceededMs: MINUTE_MS, keepFailedMs: 80_000 });
    harness.history.start();
    const jobs = [harness.job('web'), harness.job('web', { state: 'cancelled' }), harness.job('other')];
    await harness.write(jobs);
    await advance(harness.clock, 59_000, 1_000);
    expect(harness.left(jobs)).toEqual(ids(jobs));
    await advance(harness.clock, 7_000, 1_000);
    expect(harness.left(jobs)).toEqual(ids(jobs.slice(1)));
    await advance(harness.clock, 20_000, 1_000);
    expect(harness.left(jobs)).toEqual(ids(jobs.slice(2)));
    expect(harness.history.horizon({ queue: 'web' })?.setting).toBe('keepFailed');
  });

  it.each([
    ['outlasts the default age limit', false, 1],
    ['ends at an age limit that the operator has set', true, 0],
  ])('that is longer %s', async (_what, isAgeExplicit, left) => {
    const harness = new Harness({ isAgeExplicit });
    harness.retentions.set('audit', { keepSucceededMs: 365 * DAY_MS });
    await harness.write([harness.job('audit'), harness.job('other')]);
    await harness.pruneAfter(364 * DAY_MS);
    expect(harness.store.jobCount).toBe(left);
    await harness.pruneAfter(2 * DAY_MS);
    expect(harness.store.jobCount).toBe(0);
  });

  it('keeps a step while its workflow runs, and then as long as the workflow', async () => {
    const harness = new Harness();
    harness.retentions.set('web', { keepSucceededMs: MINUTE_MS, keepFailedMs: DAY_MS });
    const workflow = harness.job('web', { state: 'running', finishedAtMs: undefined });
    const steps = [harness.step(workflow, 'web'), harness.step(workflow, 'other')];
    harness.inState.set(workflow.jobId, workflow);
    await harness.write(steps);
    await harness.pruneAfter(2 * DAY_MS);
    expect(harness.left(steps)).toEqual(ids(steps));
    harness.inState.clear();
    await harness.write([harness.finishedNow(workflow, { state: 'failed' })]);
    await harness.pruneAfter(DAY_MS - MINUTE_MS);
    expect(harness.store.jobCount).toBe(3);
    await harness.pruneAfter(2 * MINUTE_MS);
    expect(harness.store.jobCount).toBe(0);
  });

  it('never brings back the earlier record of a retried job, not even on a member that was away', async () => {
    const harness = new Harness();
    const away = new Harness();
    harness.retentions.set('web', { keepSucceededMs: MINUTE_MS });
    const failed = harness.job('web', { state: 'failed' });
    for (const member of [harness, away]) await member.write([failed]);
    await harness.write([harness.finishedNow(failed, { state: 'succeeded', retriedAtMs: 1 })]);
    await harness.pruneAfter(2 * MINUTE_MS);
    expect(harness.history.find(failed.jobId)?.state).toBe('succeeded');
    await harness.history.prune();
    await away.history.inheritRemovals(harness.history.removals(100));
    expect([harness.store.jobCount, away.store.jobCount]).toEqual([0, 0]);
  });
});

describe('removing jobs from the history', () => {
  it('leaves none of their records in a block or an index, written or not, and moves no horizon', async () => {
    const path = mkdtempSync(join(tmpdir(), 'synod-history-'));
    const harness = new Harness({}, openHistoryStore(path));
    const { history } = harness;
    const secret = harness.job('web', { state: 'failed', principal: 'remove-me' });
    const others = harness.jobs('web', 3);
    await harness.write([secret, ...others.slice(0, 2)], others.slice(2));
    history.retired(100, [harness.finishedNow(secret, { state: 'succeeded', retriedAtMs: 1 })]);
    await history.remove([secret.jobId, mintJobId(0, 999, 0), 'no id']);
    await history.stop();

    const { store, history: reopened } = new Harness({}, openHistoryStore(path));
    const blocks = store.blocksFrom({ slot: 0, part: 0 }, 1_000, 1e9).map(({ records }) => records);
    expect(Buffer.concat(blocks).includes('remove-me')).toBe(false);
    expect([store.jobCount, store.jobsBelow(undefined, 10).length, reopened.horizon()]).toEqual([3, 3, undefined]);
    expect((await reopened.list({ ...ALL, queue: 'web' }, undefined, 10)).records).toEqual(others.toReversed());
    await reopened.stop();
    rmSync(path, { recursive: true });
  });

  it('is refused while a damaged block may hold one of them', async () => {
    const harness = new Harness();
    const jobs = harness.jobs('web', 2);
    await harness.write(jobs);
    harness.store.records = () => undefined;
    await expect(harness.history.remove(ids(jobs))).rejects.toMatchObject({ reason: 'HISTORY_INCOMPLETE' });
    await harness.history.abandonMissing();
    await harness.history.remove(ids(jobs));
    expect(harness.store.jobCount).toBe(0);
  });
});

describe('the horizons of the history', () => {
  it('are bounded in number, and a queue whose horizon is forgotten never counts as complete', async () => {
    const store = new MemoryHistoryStore();
    const changes = new NoteChanges(store.notes);
    for (let queue = 0; queue <= MAX_NOTES_OF_A_KIND; queue += 1)
      changes.droppedFromQueue(`q${queue}`, queue, 'historyJobs');
    await store.rewrite([], changes.finish());
    expect(store.notes.size).toBeLessThan(MAX_NOTES_OF_A_KIND);
    expect(horizonOf(store.notes, { queue: 'q0' })?.completeFromMs).toBeGreaterThan(0);
    expect(horizonOf(store.notes, { queue: 'q9999' })?.completeFromMs).toBe(10_000);
    expect(horizonOf(store.notes, { schedule: 'nightly' })).toBeUndefined();
  });

  it.each([
    [{ succeeded: 2, cancelled: 1 }, undefined],
    [{ succeeded: 3, cancelled: 1 }, 'historyFor'],
    [{ succeeded: 2, cancelled: 2 }, 'historyFor'],
  ])('stay assumed after an upgrade only if jobs are missing from %j', async (counts, setting) => {
    const harness = new Harness();
    Object.assign(harness.retiredCounts, counts);
    await harness.write([harness.job('web'), harness.job('web', { state: 'cancelled' })]);
    await harness.history.inheritRemovals(undefined);
    harness.history.retired(100, [harness.job('web')]);
    await harness.history.prune();
    expect(harness.history.horizon({ queue: 'web' })?.setting).toBe(setting);
  });

  it('are assumed for jobs that come from an older version, which does not say what it has dropped', async () => {
    const harness = new Harness({ maxRecords: 2 });
    const first = harness.job('web');
    await harness.write([first]);
    await harness.history.inheritRemovals(undefined);
    expect(harness.history.horizon({ schedule: 'nightly' })?.setting).toBe('historyFor');
    await harness.write([harness.job('web')]);
    await harness.history.inheritRemovals(undefined);
    const horizon = { completeFromMs: first.finishedAtMs, setting: 'historyJobs' };
    expect(harness.history.horizon({ queue: 'any' })).toEqual(horizon);
  });
});

describe('jobs with a keep policy', () => {
  it('are dropped unread once the state has removed them, but not before waiting callers have had their time', async () => {
    const harness = new Harness();
    const plain = harness.job('web');
    const displaced = harness.job('web', { keptForMs: DAY_MS });
    const kept = harness.job('web', { keptForMs: DAY_MS });
    const jobs = [plain, displaced, kept, harness.job('web', { keptForMs: 0 })];
    await harness.write(...jobs.map((job) => [job]));
    harness.removedBeforeMs = kept.finishedAtMs ?? 0;
    const read = jest.spyOn(harness.store, 'records');
    await harness.pruneAfter(29_000);
    expect(harness.store.jobCount).toBe(4);
    await harness.pruneAfter(2_000);
    expect(read).not.toHaveBeenCalled();
    expect(harness.left(jobs)).toEqual(ids([plain, kept]));
  });

  it('take their steps along, while a removed step stays with its workflow', async () => {
    const harness = new Harness();
    const removed = harness.run('nightly', { keptForMs: 0 });
    const kept = harness.run('nightly');
    const keptStep = harness.step(kept, 'web', { keptForMs: 0 });
    const steps = [harness.step(removed, 'web'), keptStep];
    await harness.write(steps, [removed, kept]);
    await harness.pruneAfter(MINUTE_MS);
    expect(harness.left([removed, kept, ...steps])).toEqual(ids([kept, keptStep]));
  });
});
