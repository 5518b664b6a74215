import type { JobRecord, JobState } from '@synod/jobs';
import { aStep, aWorkflow } from '../../testing/workflows.spec-support.js';
import { dependentRuns } from './dependent-runs.js';

const HOURLY_DATE = '2026-03-03';

function aRun(jobId: string, state: JobState, date: string, outcome?: string, scheduleId = 'orders'): JobRecord {
  const notes = [{ index: 0, awaited: { scheduleId, date, outcome } }];
  const firing = { scheduleId: 'report', date };
  return { jobId, state, spec: aWorkflow(aStep('orders')), firing, parts: { notes } } as unknown as JobRecord;
}

/** Returns the ids of those runs that have used 2 or 3 March. The runs are given newest first. */
async function listedOf(...runs: readonly JobRecord[]): Promise<string[]> {
  const reader = {
    async *since() {
      yield await Promise.resolve(runs);
    },
  };
  const query = {
    scheduleId: 'orders',
    from: '2026-03-02',
    through: '2026-03-03',
    nowMs: 0,
    pace: () => Promise.resolve(),
    isVisible: () => true,
    hasSeveralTimes: (_: string, date: string) => date === HOURLY_DATE,
  };
  return (await dependentRuns(reader, ['report'], query)).runs.map(({ jobId }) => jobId);
}

it('only the runs that the success of one of the days has let go on are listed, by day', async () => {
  const listed = await listedOf(
    aRun('tooLate', 'succeeded', '2026-03-04', 'succeeded'),
    aRun('second', 'running', '2026-03-03', 'succeeded'),
    aRun('first', 'succeeded', '2026-03-02', 'succeeded'),
    aRun('tooEarly', 'succeeded', '2026-03-01', 'succeeded'),
  );
  expect(listed).toEqual(['first', 'second']);
});

it('a run that was signalled, or that has used another schedule, is not listed', async () => {
  const signalled = aRun('signalled', 'succeeded', '2026-03-03', 'overridden');
  expect(await listedOf(signalled, aRun('other', 'succeeded', '2026-03-02', 'succeeded', 'stock'))).toEqual([]);
});

it('a later run of the same day takes the place of an earlier one, unless it has failed', async () => {
  const earlier = aRun('earlier', 'succeeded', '2026-03-02', 'succeeded');
  expect(await listedOf(aRun('later', 'succeeded', '2026-03-02', 'succeeded'), earlier)).toEqual(['later']);
  expect(await listedOf(aRun('waiting', 'running', '2026-03-02'), earlier)).toEqual([]);
  expect(await listedOf(aRun('timedOut', 'failed', '2026-03-02'), earlier)).toEqual(['earlier']);
});

it('on a day with several times, a later run takes the place only of a run for the same time', async () => {
  const runAt = (jobId: string, nominalMs: number) => {
    const run = aRun(jobId, 'succeeded', HOURLY_DATE, 'succeeded');
    return { ...run, firing: { ...run.firing, nominalMs } } as JobRecord;
  };
  expect(await listedOf(runAt('again', 2), runAt('second', 2), runAt('first', 1))).toEqual(['again', 'first']);
});

it('a run that has waited for a range is listed for each of the days that it has used', async () => {
  const ofRange = (jobId: string, outcome: string, days?: string) => {
    const range = { firstDate: '2026-03-01', lastDate: '2026-03-04' };
    const notes = [
      { index: 0, awaited: { scheduleId: 'orders', date: range.lastDate, outcome, ...range }, use: { days } },
    ];
    return { ...aRun(jobId, 'succeeded', '2026-03-05'), parts: { notes } } as unknown as JobRecord;
  };
  expect(await listedOf(ofRange('whole', 'succeeded'))).toEqual(['whole', 'whole']);
  expect(await listedOf(ofRange('signalled', 'overridden', 'usuu'))).toEqual(['signalled']);
});
