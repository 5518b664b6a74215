import { VirtualClock } from '@synod/testkit';
import { aComponent } from '../../testing/basics.spec-support.js';
import { LeaderTasks } from './leader-tasks.js';
import type { LeaderTask } from './leader-tasks.js';

describe('leader tasks', () => {
  function twoTasks() {
    const replica = { serving: false, held: false, hasServingLevel: true };
    const calls: string[] = [];
    const task = (name: string, runsWhileHeld: boolean): LeaderTask => ({
      runsWhileHeld,
      onLeadershipGained: () => void calls.push(`start ${name}`),
      onLeadershipLost: () => void calls.push(`stop ${name}`),
    });
    const tasks = new LeaderTasks(
      { isServing: () => replica.serving, isHeld: () => replica.held, hasServingLevel: () => replica.hasServingLevel },
      new VirtualClock(),
    );
    tasks.add([task('planner', false), task('backup', true)], aComponent());
    const after = (change: Partial<typeof replica>): string[] => {
      Object.assign(replica, change);
      tasks.update();
      return calls.splice(0);
    };
    return { tasks, after };
  }

  it('start once when the coordinator leads, and stop once when it no longer does', () => {
    const { after } = twoTasks();
    expect(after({})).toEqual([]);
    expect(after({ serving: true })).toEqual(['start planner', 'start backup']);
    expect(after({})).toEqual([]);
    expect(after({ serving: false })).toEqual(['stop planner', 'stop backup']);
  });

  it('wait for the release of a held cluster, unless they run while it is held', () => {
    const { after } = twoTasks();
    expect(after({ serving: true, held: true })).toEqual(['start backup']);
    expect(after({ held: false })).toEqual(['start planner']);
  });

  it('below the serving level, only the task that raises the level runs', () => {
    const { tasks, after } = twoTasks();
    const onLeadershipGained = jest.fn();
    tasks.add([{ runsBelowServingLevel: true, onLeadershipGained }], aComponent());
    expect(after({ serving: true, hasServingLevel: false })).toEqual([]);
    expect(onLeadershipGained).toHaveBeenCalledTimes(1);
    expect(after({ hasServingLevel: true })).toEqual(['start planner', 'start backup']);
  });

  it('never start again after a shutdown', () => {
    const { tasks, after } = twoTasks();
    after({ serving: true });
    tasks.stop();
    expect(after({})).toEqual(['stop planner', 'stop backup']);
    expect(after({ serving: true })).toEqual([]);
  });
});
