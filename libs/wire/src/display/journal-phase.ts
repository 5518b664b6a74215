import type { WaitPhase } from './job-phase.js';
import { selectWonBy } from './selects.js';
import type { ShownEntry, ShownJob, ShownJournal, Word } from './shown-job.js';

type EntryPhase = Word<'JournalEntryState'> | Word<'JobState'> | WaitPhase | 'started' | 'abandoned' | 'unfinished';

const OPEN_PHASES: Readonly<Record<Word<'JournalEntryKind'>, EntryPhase>> = {
  step: 'awaitsRetry',
  sleep: 'sleeping',
  signal: 'awaitsApproval',
  call: 'awaitsCall',
  callAll: 'awaitsCall',
  receive: 'awaitsMessage',
  start: 'started',
  select: 'selecting',
  cancelCall: 'awaitsCall',
  unknown: 'waiting',
};

/**
 * The phase of a journal's entry. A wait stays open in the journal if its job ends first. A `start` stays open until it
 * is selected, so it is shown by its job's state.
 */
export function entryPhaseOf(job: ShownJob, entry: ShownEntry): EntryPhase | undefined {
  const { name, kind, state, cancelled, children } = entry;
  if (cancelled) return 'cancelled';
  const calledState = kind === 'start' ? children?.[0]?.state : undefined;
  if (calledState !== undefined) return calledState;
  if (state === 'kept' && selectWonBy(job, name) !== undefined) return 'succeeded';
  if (state !== 'waiting') return state;
  // A job often ends while a call that has lost its race still runs, so that is not shown as a fault.
  if (job.finishedAtMs !== undefined) return kind === 'start' ? 'abandoned' : 'unfinished';
  return OPEN_PHASES[kind ?? 'unknown'];
}

/** The entry that a suspended job waits for. Undefined for other jobs. */
export function awaitedEntry<Entry extends ShownEntry>(job: {
  readonly journal?: ShownJournal<Entry> | undefined;
}): Entry | undefined {
  const { journal } = job;
  return journal?.entries.find(({ name, state }) => name === journal.waitsFor && state === 'waiting');
}

/** Whether the attempt ended because its handler reached a durable wait. The API reports that as a snooze. */
export function isSuspension(
  { spec }: ShownJob,
  { state, snoozeMs }: { readonly state?: string | undefined; readonly snoozeMs?: number | string | undefined },
): boolean {
  return spec?.handler !== undefined && spec.poll === undefined && state === 'snoozed' && snoozeMs === undefined;
}
