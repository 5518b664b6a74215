import type { KeepPolicy } from '@synod/client';
import { keepText } from './keep-text.js';

it.each<[KeepPolicy, string]>([
  [{ cancelled: { forMs: 0 }, freesKey: true }, 'if cancelled, not at all; its removal frees its unique key'],
  [{ succeeded: { forMs: 3_600_000, maxJobs: 100 } }, 'if succeeded, for 1h, and the queue keeps its newest 100'],
  [
    { succeeded: {}, failed: { maxAgeMs: 60_000 } },
    'if succeeded, as usual; if failed, the queue keeps those of the last 1m',
  ],
])('the keep policy %j is described in words', (policy, text) => {
  expect(keepText(policy)).toBe(text);
});
