import type { JournalEntry } from '../api/types.js';
import { timeScale } from '../workflow/time-scale.js';
import { spanOf, suspensionOf } from './entries.js';

const DAY_MS = 86_400_000;

const entry = (fields: Partial<JournalEntry>) => ({ name: 'approve', startedAtMs: '0', ...fields }) as JournalEntry;
const waitingFor = (...entries: JournalEntry[]) => ({
  journal: { entries, waitsFor: 'approve', hidden: false, unreadMessages: [], patches: {}, published: undefined },
});

it('a kept signal is not mistaken for the wait of the same name', () => {
  const kept = entry({ kind: 'signal', state: 'kept' });
  expect(suspensionOf(waitingFor(kept, entry({ kind: 'sleep', state: 'waiting' })))).toBe('Sleeps in approve');
  expect(spanOf(kept, 100)).toBeUndefined();
});

it('a sleep of three days leaves most of the timeline to the step before it', () => {
  const charge = entry({ kind: 'step', state: 'succeeded', finishedAtMs: '400' });
  const sleep = entry({ kind: 'sleep', state: 'waiting', startedAtMs: '400' });
  const spans = [charge, sleep].flatMap((it) => spanOf(it, 3 * DAY_MS) ?? []);
  expect(timeScale(spans).percentAt(400)).toBe(80);
});

it('a step that waits for its next try is drawn as a wait, and not as a long run', () => {
  const charge = entry({ kind: 'step', state: 'waiting', tries: 1 });
  expect(spanOf(charge, DAY_MS)).toEqual({ fromMs: 0, toMs: DAY_MS });
});
