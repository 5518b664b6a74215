// What a called job with a secret payload returns is hidden in its caller's journal, even if the caller's payload is
// not secret. Only the caller's handler gets it.
import type { CalledJob, Journal, JournalEntry } from '../journals/journal.js';
import { SECRET_MASK, SECRET_MASK_BASE64 } from './secret-mask.js';

/** Masks the results and error messages of such jobs. A journal without any is returned unchanged. */
export function withoutSecretResults(journal: Journal): Journal {
  if (!journal.entries.some(hasSecretJob)) return journal;
  const entries = journal.entries.map((entry) =>
    hasSecretJob(entry) ? { ...entry, children: (entry.children ?? []).map(masked) } : entry,
  );
  return { ...journal, entries };
}

/** Whether {@link withoutSecretResults} has masked a result, so that a handler must not replay this journal. */
export function lacksSecretResults(journal: Journal | undefined): boolean {
  const isMasked = ({ secret, result }: CalledJob): boolean => secret === true && result === SECRET_MASK_BASE64;
  return journal?.entries.some(({ children }) => children?.some(isMasked)) ?? false;
}

function hasSecretJob({ children }: JournalEntry): boolean {
  return children?.some(({ secret }) => secret) ?? false;
}

function masked(child: CalledJob): CalledJob {
  if (!child.secret) return child;
  const { resultRef, ...shown } = child;
  const { result, error } = shown;
  return {
    ...shown,
    result: result === '' && resultRef === undefined ? '' : SECRET_MASK_BASE64,
    ...(error && { error: { ...error, message: SECRET_MASK } }),
  };
}
