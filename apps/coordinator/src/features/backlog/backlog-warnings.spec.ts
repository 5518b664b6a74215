import { reservationWarnings } from './backlog-warnings.js';

function problemsAt(keys: number, visibleQueue: string): string[] {
  const usage = { keys, maxKeys: 100, largest: { queue: 'clicks', keys: 70 } };
  return reservationWarnings(usage, (queue) => queue === visibleQueue).map(({ problem }) => problem);
}

it('reserved keys cause a warning from 80% of their limit, which names the queue with the most keys', () => {
  expect(problemsAt(79, 'clicks')).toEqual([]);
  expect(problemsAt(80, 'clicks')).toEqual([
    'reserved unique keys are at 80% of their limit of 100, and the queue clicks has 70 of them',
  ]);
});

it('the warning about reserved keys names no queue that the caller may not see', () => {
  expect(problemsAt(80, 'orders')).toEqual(['reserved unique keys are at 80% of their limit of 100']);
});
