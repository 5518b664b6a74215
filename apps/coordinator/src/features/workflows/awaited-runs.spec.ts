import { jobToWire } from '@synod/contracts';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { setCaller } from '../../api/access/caller.js';
import type { Caller } from '../../api/access/caller.js';
import { aSpec, TestState } from '../../testing/basics.spec-support.js';
import { aCall, march, TestPipelines, waitingFor } from '../../testing/pipelines.spec-support.js';
import { viewOfCaller, withAwaitedRuns } from './awaited-runs.js';

it.each([
  [['sales'], true],
  [['reports'], false],
])('a token for the queues %j is shown the awaited run: %s', (queues, isShown) => {
  const state = new TestState();
  const rules = { timing: 'onRequest', overlap: 'skip', catchUp: 'latest', catchUpWindowMs: 0, jitterMs: 0 } as const;
  const spec = { ...rules, job: aSpec({ queue: 'sales' }) };
  state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  state.apply({ type: 'setSchedule', scheduleId: 'orders', spec, paused: false });
  state.apply({ type: 'triggerSchedule', scheduleId: 'orders', today: '2026-03-02' });
  const call = {} as CallContext;
  setCaller(call, { queues } as unknown as Caller);

  const step = { awaitedRun: { schedule: 'orders', date: '2026-03-02' } };
  const { awaitedRun } = withAwaitedRuns(viewOfCaller(state.machine, call), step);
  expect(awaitedRun?.status).toBe('unfinished');
  expect(awaitedRun?.jobId !== undefined).toBe(isShown);
});

it('a step that waits for a range names the day and the time that hold it up, to those who may read them', async () => {
  const cluster = new TestPipelines();
  await cluster.define('orders', { cron: '0 0,12 * * *' });
  const week = { schedule: 'orders', daysBefore: 1, throughDaysBefore: 3 };
  await cluster.define('weekly', { cron: '0 3 * * *', job: waitingFor(week) });
  cluster.pauseAt(march(5));
  for (const hour of [0, 12]) cluster.run('orders', march(1, hour), 'succeeded');
  const failed = cluster.run('orders', march(2, 0), 'failed');
  const run = jobToWire(cluster.view.job(cluster.run('weekly', march(4, 3))) as JobRecord);
  const shownTo = (call: CallContext) =>
    withAwaitedRuns(viewOfCaller(cluster.view, call), run).parts?.steps?.[0]?.awaitedRun;

  const days = { schedule: 'orders', firstDate: '2026-03-01', lastDate: '2026-03-03', date: '2026-03-02' };
  const time = { nominalMs: march(2, 0), openTimes: 2, jobId: failed, jobState: 'JOB_STATE_FAILED' };
  expect(shownTo(aCall())).toEqual({ ...days, ...time, status: 'unsuccessful' });
  expect(shownTo(aCall('reports'))).toEqual({ ...days, status: 'unsuccessful' });
});
