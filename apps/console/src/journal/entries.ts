import { awaitedEntry, sourcesText, suspensionText } from '@synod/wire/display';
import type { Job, JournalEntry } from '../api/types.js';
import { capitalized } from '../text/format.js';
import type { Span } from '../workflow/step-spans.js';

/** Names the wait of a suspended job, such as `Waits for the signal approve`. Undefined for other jobs. */
export function suspensionOf(job: Pick<Job, 'journal'>): string | undefined {
  const entry = awaitedEntry(job);
  if (entry === undefined) return undefined;
  const text = capitalized(suspensionText(entry));
  return entry.kind === 'select' ? `${text} for ${sourcesText(entry)}` : text;
}

/** When a step ran or a wait lasted. An open wait is drawn up to `openUntilMs`. An unused signal has no span. */
export function spanOf(entry: JournalEntry, openUntilMs: number): Span | undefined {
  const { kind, state, attempt, startedAtMs, finishedAtMs } = entry;
  if (state === 'kept') return undefined;
  const fromMs = Number(startedAtMs);
  const toMs = Math.max(fromMs, Number(finishedAtMs ?? openUntilMs));
  if (kind !== 'step' || state === 'waiting') return { fromMs, toMs };
  const failure = entry.cancelled ? 'cancelled' : 'failed';
  return { fromMs, toMs, attempt: { attempt, startedAtMs, state: state === 'succeeded' ? state : failure } };
}
