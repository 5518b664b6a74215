import { EMPTY_JOURNAL } from '@synod/jobs';
import type { JobRecord, JournalEntry } from '@synod/jobs';
import { withAwaitedSignals } from './awaited-signals.js';

function suspendedOn(kind: JournalEntry['kind']): JobRecord {
  const wait = { name: 'go', kind, state: 'waiting', attempt: 1, startedAtMs: 5, value: '', prompt: 'Ship?' } as const;
  const job: Partial<JobRecord> = { journal: { ...EMPTY_JOURNAL, entries: [wait], waitsFor: 'go' } };
  return job as JobRecord;
}

it('a step whose handler waits for a signal is marked with its name and prompt, and a step that sleeps is not', () => {
  const children = [suspendedOn('sleep'), suspendedOn('signal')];
  const ready = { state: 'PART_STATE_READY' } as const;
  const workflow = { jobId: 'j1', parts: { ready: 2, steps: [ready, ready] } };
  expect(withAwaitedSignals({ liveChild: (_, index) => children[index] }, workflow).parts?.steps).toEqual([
    ready,
    { ...ready, awaitedSignal: { prompt: 'Ship?', timeoutMs: 0 }, awaitedSignalName: 'go' },
  ]);
});
