import type { Job } from '../api/types.js';
import { isCleanedUp, retryObstacleOf } from './retry-obstacle.js';

const failed = (changes: object = {}) => ({ state: 'failed', ...changes }) as Job;

it.each([
  ['has ended, as its run has', {}, {}, undefined],
  ['is a skipped step', { part: 'load', skipped: true }, {}, undefined],
  ['still runs', { state: 'running' }, { state: 'running' }, 'unfinished'],
  ['is in a run that goes on', {}, { state: 'running' }, 'runUnfinished'],
  ['was replaced in a run that goes on', { replacedBy: 'j1.load' }, { state: 'running' }, 'replaced'],
  ['is no longer kept', { removed: true }, {}, 'removed'],
  ['is in a run without its files', {}, { filesNotKept: true }, 'filesNotKept'],
  ['is a skipped item', { part: '3', skipped: true }, {}, 'itemSkipped'],
])('the obstacle to the retry of a job that %s is known', (_, job, run, obstacle) => {
  expect(retryObstacleOf(failed(job), failed(run))).toBe(obstacle);
});

it('only a clean-up that has reached its end rules out a plain retry', () => {
  const states = ['finished', 'overlapped', 'failed', 'timedOut', 'aborted'];
  expect(states.filter((state) => isCleanedUp(failed({ cleanUp: { state } })))).toEqual(['finished', 'overlapped']);
});
