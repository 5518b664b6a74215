import type { Queue } from '../api/types.js';
import { searchedScopes } from './searched-scopes.js';

const aQueue = (waitingForKey: number) =>
  ({ queue: `q${waitingForKey}`, waitingForKey, settings: { maxRunningPerKey: 1 } }) as Queue;

it('among too many queues, the largest backlogs are searched for paused keys, and the search is incomplete', () => {
  const queues = Array.from({ length: 21 }, (_, at) => aQueue(at + 1));
  const { scopes, incomplete } = searchedScopes(queues, []);
  expect([scopes[0]?.name, scopes.length, incomplete]).toEqual(['q21', 20, true]);
  expect(searchedScopes(queues.slice(1), []).incomplete).toBe(false);
});
