import { CAPACITY_MAX } from '@synod/wire';
import { comparePodOrders, firstWaitingPods } from './pod-orders.js';

function order(priority: number, jobId: string, fencingToken: string) {
  return { priority, attempt: { jobId, attempt: 1, fencingToken } };
}

it('pods are ordered by priority, then by the age of their jobs, and then as they were assigned', () => {
  const expected = [
    order(1, 'j0000000000030000', '12'),
    order(0, 'j0000000000010000', '11'),
    order(0, 'j0000000000020000.b', '9'),
    order(0, 'j0000000000020000.a', '10'),
  ];
  expect(expected.toReversed().toSorted(comparePodOrders)).toEqual(expected);
});

it('if too many pods wait, the last in line are left out', () => {
  const tasks = Array.from({ length: CAPACITY_MAX }, (_, n) => order(0, `j0000000000010000.${n}`, String(n + 1)));
  const urgent = order(1, 'j0000000000020000', String(CAPACITY_MAX + 1));
  expect(firstWaitingPods([...tasks, urgent])).toEqual([urgent, ...tasks.slice(0, -1)]);
});
