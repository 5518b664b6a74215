import { keyRoomWarnings } from './backlog-warnings.js';

function problemsAt({ reserved = 0, user = 0, generated = 0 }, visibleQueue = 'clicks'): string[] {
  const usage = (keys: number) => ({ keys, maxKeys: 100, largest: { queue: 'clicks', keys: 70 } });
  const view = {
    reservations: () => usage(reserved),
    pools: () => [
      { kind: 'user' as const, ...usage(user) },
      { kind: 'generated' as const, ...usage(generated) },
    ],
  };
  return keyRoomWarnings(view, (queue) => queue === visibleQueue).map(({ problem }) => problem);
}

it('reserved keys cause a warning from 80% of their limit, which names the queue with the most keys', () => {
  expect(problemsAt({ reserved: 79 })).toEqual([]);
  expect(problemsAt({ reserved: 80 })).toEqual([
    'reserved unique keys are at 80% of their limit of 100, and the queue clicks has 70 of them',
  ]);
});

it("users' idempotency keys cause a warning from 70% of their limit, and generated keys cause none", () => {
  expect(problemsAt({ user: 69, generated: 100 })).toEqual([]);
  expect(problemsAt({ user: 70 })).toEqual([
    'idempotency keys are at 70% of their limit of 100, and the queue clicks has 70 of them',
  ]);
});

it('a warning about the room for keys names no queue that the caller may not see', () => {
  expect(problemsAt({ reserved: 80 }, 'orders')).toEqual(['reserved unique keys are at 80% of their limit of 100']);
});
