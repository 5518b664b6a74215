import type { HistoryStatus, NotKept } from '@synod/client';
import { localTime } from './times.js';

/** Says that a list or a figure may lack older jobs, and which setting decides that. */
export function notKeptText({ beforeMs, reason }: NotKept): string {
  return `jobs that finished before ${localTime(beforeMs)} may be missing: some are no longer kept, because ${reason}`;
}

/** Says how far back the history reaches, for `cluster status`. */
export function historyText({ notKept }: HistoryStatus): string {
  if (notKept === undefined) return 'complete';
  return `complete since ${localTime(notKept.beforeMs)}, because ${notKept.reason}`;
}
