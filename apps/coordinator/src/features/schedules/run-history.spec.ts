import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { Command, JobId, ScheduleRecord, Step } from '@synod/jobs';
import { MemoryHistoryStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { services } from '@synod/wire';
import { DEFAULT_HISTORY_LIMITS, History } from '../../kernel/history/history.js';
import { quiet, TestState } from '../../testing/basics.spec-support.js';
import { aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { RunReader } from './run-reader.js';
import { setScheduleCommand } from './set-schedule.js';
import { MAX_CELLS, StepGrid } from './step-grid.js';

/** Creates a schedule with `count` runs. Two in three are cancelled, which moves them to the history. */
async function scheduleWithRuns(count: number) {
  const state = new TestState();
  const view = state.machine;
  const clock = new VirtualClock();
  const modules = { clock, timers: clock, logger: quiet, groupId: 0, limits: DEFAULT_HISTORY_LIMITS };
  const history = new History(new MemoryHistoryStore(), modules);
  const apply = (command: Command) => {
    const { retired } = state.apply(command);
    history.retired(view.appliedSlot, retired);
  };
  apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
  const { requestSerialize, requestDeserialize } = services.ScheduleService.service.SetSchedule;
  const request = requestDeserialize(
    requestSerialize({ scheduleId: 's', spec: { job: { exec: { command: 'true' } } } }),
  );
  apply((await setScheduleCommand({ view, readPoint: () => Promise.resolve() }, request)).command);
  const jobIds: JobId[] = [];
  for (let run = 0; run < count; run += 1) {
    apply({ type: 'triggerSchedule', scheduleId: 's' });
    const jobId = view.schedule('s')?.ledger.at(-1)?.jobId as JobId;
    jobIds.unshift(jobId);
    if (run % 3 > 0) apply({ type: 'cancelJob', jobId, reason: '' });
  }
  const findJob = (jobId: JobId) => Promise.resolve(view.job(jobId) ?? history.find(jobId));
  const reader = new RunReader({ view, history, findJob });
  return { view, apply, history, jobIds, reader, schedule: view.schedule('s') as ScheduleRecord };
}

async function readAll(reader: RunReader, schedule: ScheduleRecord, limit: number): Promise<JobId[]> {
  const found: JobId[] = [];
  let before: JobId | undefined;
  do {
    const { records, nextBeforeJobId } = await reader.page(schedule, before, limit);
    expect(records.length).toBeLessThanOrEqual(limit);
    found.push(...records.map(({ jobId }) => jobId));
    before = nextBeforeJobId;
  } while (before !== undefined);
  return found;
}

describe('the runs of a schedule', () => {
  it.each([0, 49, 50, 51, 130])('pages of any size hold each of %i runs once, newest first', async (count) => {
    const { reader, schedule, jobIds } = await scheduleWithRuns(count);
    for (const limit of [1, 7, 50, 100]) expect(await readAll(reader, schedule, limit)).toEqual(jobIds);
  });

  it('no run is skipped when the search of the state stops at its limit', async () => {
    const { view, reader, schedule, jobIds } = await scheduleWithRuns(130);
    const findJobs = view.findJobs.bind(view);
    jest.spyOn(view, 'findJobs').mockImplementation((filter, before, limit) => findJobs(filter, before, limit, 3));
    expect(await readAll(reader, schedule, 100)).toEqual(jobIds);
  });

  it('a backfill that is longer than the ledger is listed whole, with the runs before it', async () => {
    const { view, apply, reader, schedule, jobIds } = await scheduleWithRuns(3);
    const nominalMs = Array.from({ length: 60 }, (_, index) => index + 1);
    apply({ type: 'backfillSchedule', scheduleId: 's', revision: schedule.revision, nominalMs, overlap: 'allowAll' });
    const found = await readAll(reader, view.schedule('s') as ScheduleRecord, 100);
    expect(found.slice(60)).toEqual(jobIds);
  });

  it('the last runs come from the history without a search', async () => {
    const { view, history, reader, schedule, jobIds } = await scheduleWithRuns(60);
    const list = jest.spyOn(history, 'list');
    expect(view.job(jobIds[0] as JobId)).toBeUndefined();
    const recentIds: string[] = [];
    for await (const { jobId } of reader.recent(schedule, 20)) recentIds.push(jobId);
    expect(recentIds).toEqual(jobIds.slice(0, 20));
    expect(list).not.toHaveBeenCalled();
  });
});

describe('the grid of steps', () => {
  const runOf = (...steps: Step[]) => new TestParent(aWorkflow(...steps)).job();

  it('lines up the steps of different definitions by name, in the order of their dependencies', async () => {
    const older = new TestParent(aWorkflow(aStep('removed'), aStep('load')));
    await older.run('removed');
    await older.run('load', { outcome: 'failed' });
    const grid = new StepGrid();
    grid.add(await runOf(aStep('load', ['added']), aStep('added')));
    grid.add(await new TestParent({}).job());
    grid.add(await older.job());
    expect(grid.toWire()).toEqual([
      { name: 'added', states: 'q--' },
      { name: 'load', states: 'w-f' },
      { name: 'removed', states: '--s' },
    ]);
  });

  it('tells a step that polls from one that is ready', async () => {
    const step = aStep('arrived');
    const poll = { everyMs: 1_000, timeoutMs: 60_000, notYet: [] };
    const grid = new StepGrid();
    grid.add(await runOf({ ...step, job: { ...step.job, poll } }));
    grid.add(await runOf(step));
    expect(grid.toWire()).toEqual([{ name: 'arrived', states: 'lq' }]);
  });

  it('refuses the run that would exceed its size', async () => {
    const run = await runOf(...Array.from({ length: 1_000 }, (_, index) => aStep(`s${index}`)));
    const grid = new StepGrid();
    for (let column = 0; column < MAX_CELLS / 1_000; column += 1) expect(grid.add(run)).toBe(true);
    expect(grid.add(await runOf(aStep('other')))).toBe(false);
    expect(grid.toWire()).toHaveLength(1_000);
  });
});
