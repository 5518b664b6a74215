import type { JobSpec } from './job.js';
import type { CalledJob, Journal, JournalEntry, JournalError } from './journal.js';

/** Whether users may not see the values in the job's journal. A handler's results may repeat its secret payload. */
export function hidesJournal({ task }: Pick<JobSpec, 'task'>): boolean {
  return task.kind === 'handler' && task.secretPayload === true;
}

/** Returns the journal without its values, results and error messages. Names, times and the types of errors stay. */
export function journalWithoutValues(journal: Journal): Journal {
  return {
    ...journal,
    entries: journal.entries.map(entryWithoutValues),
    keptSignals: journal.keptSignals.map((kept) => ({ ...kept, signal: { ...kept.signal, data: '' } })),
  };
}

function entryWithoutValues(entry: JournalEntry): JournalEntry {
  const { error, signal, children } = entry;
  return {
    ...entry,
    value: '',
    ...(error && { error: errorWithoutTexts(error) }),
    ...(signal && { signal: { ...signal, data: '' } }),
    ...(children && { children: children.map(childWithoutResult) }),
  };
}

function childWithoutResult(child: CalledJob): CalledJob {
  return { ...child, result: '', ...(child.error && { error: errorWithoutTexts(child.error) }) };
}

function errorWithoutTexts({ type }: JournalError): JournalError {
  return { type, message: '', details: '' };
}
