import { entryPhaseOf } from './journal-phase.js';
import { byUrgency, consequenceText, keptSignalText } from './journal-text.js';
import type { ShownCalledJob, ShownEntry } from './shown-job.js';

const FINISHED = { finishedAtMs: 5 };

const entry = (fields: Partial<ShownEntry>): ShownEntry => ({ name: 'approve', ...fields });
const approve = entry({ kind: 'signal', state: 'waiting' });
const start = (child: ShownCalledJob) => entry({ kind: 'start', state: 'waiting', children: [child] });

it('a wait counts as open only while its job is unfinished', () => {
  expect(entryPhaseOf({}, approve)).toBe('awaitsApproval');
  expect(entryPhaseOf(FINISHED, approve)).toBe('unfinished');
});

it("a start is shown by its job's state, also when no select has taken that before the caller ended", () => {
  expect(entryPhaseOf({}, start({}))).toBe('started');
  expect(entryPhaseOf(FINISHED, start({ state: 'succeeded' }))).toBe('succeeded');
  expect(entryPhaseOf(FINISHED, start({}))).toBe('abandoned');
});

it('a start that has failed without creating a job is shown as failed', () => {
  expect(entryPhaseOf({}, entry({ kind: 'start', state: 'failed', children: [] }))).toBe('failed');
});

it('a kept signal counts as succeeded once it has won a select', () => {
  const kept = entry({ kind: 'signal', state: 'kept' });
  const select = entry({ name: 'first', kind: 'select', winner: { kind: 'signal', name: 'approve' } });
  expect(entryPhaseOf({ journal: { entries: [kept] } }, kept)).toBe('kept');
  expect(entryPhaseOf({ journal: { entries: [select, kept] } }, kept)).toBe('succeeded');
});

it('the note on a kept signal names the signal that the handler waits for instead', () => {
  const journal = { entries: [approve], waitsFor: 'approve' };
  expect(keptSignalText({ journal }, 'aprove')).toContain('waits for the signal approve');
  expect(keptSignalText(FINISHED, 'aprove')).toContain('never waited');
});

it('a step that was cancelled or used its last try counts as caught only if the journal says so', () => {
  const failed = { kind: 'step', state: 'failed' } as const;
  expect(consequenceText({}, entry({ ...failed, tries: 3 }))).toBeUndefined();
  expect(consequenceText({}, entry({ ...failed, cancelled: true }))).toBeUndefined();
  expect(consequenceText({}, entry({ ...failed, tries: 3, caught: true }))).toContain('went on');
  expect(consequenceText({}, entry(failed))).toContain('went on');
});

it('an interrupted step is said to run in the next attempt only while its job is unfinished', () => {
  const interrupted = entry({ kind: 'step', state: 'interrupted' });
  expect(consequenceText({}, interrupted)).toBe('the next attempt runs this step again');
  expect(consequenceText(FINISHED, interrupted)).toBe('a retry of the job runs this step again');
});

it('called jobs that failed come first, and those that succeeded last', () => {
  const jobs: (ShownCalledJob & { jobId: string })[] = [
    { jobId: 'done', state: 'succeeded' },
    { jobId: 'open' },
    { jobId: 'bad', state: 'failed', error: { type: 'Error' } },
  ];
  expect(byUrgency(jobs).map(({ jobId }) => jobId)).toEqual(['bad', 'open', 'done']);
});
