import type { Queue } from '../api/types.js';
import type { PausedKey } from './paused-keys.js';
import { backlogOf } from './queue-backlog.js';

const aQueue = (changes: Partial<Queue>) =>
  ({ queue: 'mail', paused: false, oldestReadyMs: '600000', ...changes }) as Queue;
const IN_QUEUE = { scope: { kind: 'queue', name: 'mail' }, key: { limitKey: 'acme', ready: 5 } };
const LOADS = [
  { queue: 'mail', ready: 5 },
  { queue: 'hooks', ready: 2 },
];
const IN_LIMIT = { scope: { kind: 'limit', name: 'customer' }, key: { limitKey: 'acme', ready: 7, queues: LOADS } };
const PAUSED_TWICE = [IN_QUEUE, IN_LIMIT] as unknown as PausedKey[];

describe('a queue on the overview', () => {
  it('a queue whose ready jobs all have paused keys has no backlog', () => {
    expect(backlogOf(aQueue({ ready: 5 }), PAUSED_TWICE)).toBeUndefined();
    expect(backlogOf(aQueue({ ready: 5 }), [])).toEqual({
      kind: 'backlog',
      text: 'holds 5 jobs, the oldest for 10 min',
    });
  });

  it('a backlog says how many of its jobs have paused keys', () => {
    expect(backlogOf(aQueue({ ready: 8 }), PAUSED_TWICE)?.text).toMatch(/Paused keys hold 5 of them$/);
  });

  it('a timed pause and the pause of a named limit are not called a backlog', () => {
    expect(backlogOf(aQueue({ ready: 1, pausedUntilMs: '1' }), [])?.kind).toBe('paused');
    expect(backlogOf(aQueue({ ready: 1, pausedByLimit: 'customer', oldestReadyMs: '1' }), [])?.kind).toBe('paused');
  });
});
