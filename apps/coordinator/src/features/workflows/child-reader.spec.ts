import { MAX_ITEMS } from '@synod/jobs';
import { TestParent } from '../../testing/workflows.spec-support.js';

describe('a task of a very large array that has left no record', () => {
  it('counts as no longer kept only if the history has dropped jobs since the array began', async () => {
    const array = new TestParent({ array: { size: MAX_ITEMS + 1, maxRunning: 1, maxFailed: 0 } });
    await array.run('0');
    expect(await array.job('0')).toMatchObject({ state: 'succeeded', attempts: [] });
    expect(await array.job('0')).not.toHaveProperty('attemptsNotKept');
    array.horizon = { completeFromMs: (await array.job()).submittedAtMs + 1, setting: 'historyJobs' };
    expect(await array.job('0')).toHaveProperty('attemptsNotKept', true);
  });
});
