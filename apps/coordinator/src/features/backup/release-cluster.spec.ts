import { VirtualClock } from '@synod/testkit';
import { aFinishedJob, aSpec } from '../../testing/basics.spec-support.js';
import { releaseCluster } from './release-cluster.js';
import type { ReleaseModules } from './release-cluster.js';

describe('a dry run of a release', () => {
  it('counts a job that would fail as failed only, not also as ready', async () => {
    const jobs = (['ready', 'ready', 'waiting'] as const).map((state, index) =>
      aFinishedJob(index + 1, { state, spec: aSpec({ mode: index === 0 ? 'oneLiveHolder' : 'atMostOnce' }) }),
    );
    const view = {
      hold: { backupMs: 1, restoredAtMs: 2, lostAfterMs: 3 },
      counts: () => ({ ready: 2, waiting: 1 }),
      listJobs: () => jobs,
      scheduleIds: () => ['a', 'b'],
      schedule: (id: string) => ({ paused: id === 'b' }),
    } as unknown as ReleaseModules['view'];
    const propose = jest.fn();
    const readPoint = () => Promise.resolve();
    await expect(releaseCluster({ clock: new VirtualClock(), view, readPoint, propose }, true)).resolves.toEqual({
      wasHeld: true,
      readyJobs: 1,
      failedJobs: 2,
      schedules: 1,
      backupMs: '1',
      notBeforeMs: '5',
    });
    expect(propose).not.toHaveBeenCalled();
  });
});

describe('a release', () => {
  it('proposes one slice after another, and reports the total of the last', async () => {
    const view = {
      hold: { backupMs: 1, restoredAtMs: 2, lostAfterMs: 3 },
      counts: () => ({ ready: 2 }),
    } as unknown as ReleaseModules['view'];
    const propose = jest
      .fn()
      .mockResolvedValueOnce({ type: 'released', failedJobs: 3, schedules: 0, more: true })
      .mockResolvedValueOnce({ type: 'released', failedJobs: 4, schedules: 0, more: true })
      .mockResolvedValueOnce({ type: 'released', failedJobs: 6, schedules: 1 });
    const readPoint = () => Promise.resolve();
    const response = await releaseCluster({ clock: new VirtualClock(), view, readPoint, propose }, false);
    expect(response).toMatchObject({ failedJobs: 6, schedules: 1 });
  });
});
