import * as jobs from '@synod/jobs';
import type { KeyDrops } from '@synod/jobs';
import * as wire from '@synod/wire';
import { keyWarnings } from './key-warnings.js';

function dropsOf(queue: string, changes: Partial<KeyDrops> = {}): KeyDrops {
  return { order: 1, kind: 'user', queue, count: 1, lastAtMs: 0, warnsUntilMs: 1_000, ...changes };
}

const problemsOf = (drops: readonly KeyDrops[], nowMs = 0) => keyWarnings(drops, nowMs).map(({ problem }) => problem);

describe('the warnings about idempotency keys', () => {
  it('name a queue for as long as its dropped keys may be needed', () => {
    const drops = [dropsOf('web'), dropsOf('mail', { kind: 'generated', warnsUntilMs: 0 })];
    expect(problemsOf(drops, 999)).toEqual(['the queue web has lost idempotency keys early, for lack of room']);
    expect(problemsOf(drops, 1_000)).toEqual([]);
  });

  it('name the five queues that have lost the most, in one warning for each kind of key', () => {
    const drops = [1, 2, 3, 4, 5, 6, 7].map((count) => dropsOf(`q${count}`, { count }));
    expect(problemsOf([dropsOf('hooks', { kind: 'webhook' }), ...drops])).toEqual([
      expect.stringContaining('the queues q7, q6, q5, q4, q3 and 2 more have lost idempotency keys'),
      expect.stringContaining('the queue hooks has lost ids of webhook deliveries'),
    ]);
  });
});

it('the clients mark a generated key as the state machine expects it', () => {
  expect(wire.GENERATED_KEY_PREFIX).toBe(jobs.GENERATED_KEY_PREFIX);
  expect(wire.GENERATED_KEY_LIFETIME_MS).toBe(jobs.GENERATED_KEY_LIFETIME_MS);
});
