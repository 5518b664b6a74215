import type { CallContext } from '@synod/rpc';
import { setCaller } from '../../api/access/caller.js';
import type { Caller } from '../../api/access/caller.js';
import { aSpec, TestState } from '../../testing/basics.spec-support.js';
import { viewOfCaller, withAwaitedRuns } from './awaited-runs.js';

it.each([
  [['sales'], true],
  [['reports'], false],
])('a token for the queues %j is shown the awaited run: %s', (queues, isShown) => {
  const state = new TestState();
  const rules = { timing: 'onRequest', overlap: 'skip', catchUp: 'latest', catchUpWindowMs: 0, jitterMs: 0 } as const;
  const spec = { ...rules, job: aSpec({ queue: 'sales' }) };
  state.apply({ type: 'setFeatureLevel', level: 13 });
  state.apply({ type: 'setSchedule', scheduleId: 'orders', spec, paused: false });
  state.apply({ type: 'triggerSchedule', scheduleId: 'orders', today: '2026-03-02' });
  const call = {} as CallContext;
  setCaller(call, { queues } as unknown as Caller);

  const step = { awaitedRun: { schedule: 'orders', date: '2026-03-02' } };
  const { awaitedRun } = withAwaitedRuns(viewOfCaller(state.machine, call), step);
  expect(awaitedRun?.status).toBe('unfinished');
  expect(awaitedRun?.jobId !== undefined).toBe(isShown);
});
