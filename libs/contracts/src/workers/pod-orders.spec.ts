import { CAPACITY_MAX, messageBytes, REPLY_ITEM_MAX_BYTES } from '@synod/wire';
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

it('if the waiting pods would not fit in a reply, the last in line are left out', () => {
  const longName = 'step.'.repeat(200);
  const tasks = Array.from({ length: CAPACITY_MAX }, (_, n) =>
    order(0, `j0000000000010000.${longName}${n}`, String(n + 1)),
  );
  const urgent = order(1, 'j0000000000020000', String(CAPACITY_MAX + 1));
  const waiting = firstWaitingPods([...tasks, urgent]);
  expect(waiting.length).toBeGreaterThan(1_000);
  expect(waiting).toEqual([urgent, ...tasks].slice(0, waiting.length));
  expect(messageBytes('SyncPodsResponse', { waiting })).toBeLessThan(REPLY_ITEM_MAX_BYTES);
});
