import { aWorker, TestState } from '../../testing/basics.spec-support.js';
import { busiestKeys } from './busiest-keys.js';

describe('the busiest keys of a queue', () => {
  it('are ordered by their running and ready jobs, ignoring other queues and jobs without a key', async () => {
    const state = new TestState();
    state.apply({ type: 'openAgentSession', worker: aWorker('w1'), held: [] });
    for (const jobId of state.submit(2, { queue: 'mail', limitKey: 'b' })) state.assign(jobId, 'w1');
    state.submit(1, { queue: 'mail', limitKey: 'b' });
    state.submit(2, { queue: 'mail', limitKey: 'a' });
    state.submit(5, { queue: 'mail' });
    state.submit(5, { queue: 'other', limitKey: 'a' });
    expect(await busiestKeys(state.machine, 'mail')).toEqual({
      keys: [
        { limitKey: 'b', running: 2, ready: 1 },
        { limitKey: 'a', running: 0, ready: 2 },
      ],
      partial: false,
    });
  });

  it('are at most ten, and come from the newest jobs of a large backlog', async () => {
    const state = new TestState();
    state.submit(100, { limitKey: 'old' });
    for (let index = 0; index < 12; index += 1) state.submit(1, { limitKey: `new-${index}` });
    const { keys, partial } = await busiestKeys(state.machine, 'default', 20);
    expect(keys).toHaveLength(10);
    expect(keys[0]).toEqual({ limitKey: 'old', running: 0, ready: 8 });
    expect(partial).toBe(true);
  });
});
