import type { JobRecord, JournalEntry } from '@synod/jobs';
import type { JobChange } from '../../checkers/observed-entry.js';

/** What a job with races must go through in a campaign. `decided` has the selects that the log entry has ended. */
const SITUATIONS: Readonly<Record<string, (change: JobChange, decided: readonly JournalEntry[]) => boolean>> = {
  signalWon: (_, decided) => decided.some(({ winner }) => winner?.kind === 'signal'),
  callWon: (_, decided) => decided.some(({ winner, kind }) => winner?.kind === 'call' && kind === 'select'),
  messageWon: (_, decided) => decided.some(({ winner }) => winner?.kind === 'message'),
  timeoutWon: (_, decided) => decided.some(({ winner }) => winner?.kind === 'timeout'),
  callCancelled: (_, decided) => decided.some(({ kind }) => kind === 'cancelCall'),
  selectInCleanUp: ({ after }, decided) => decided.length > 0 && after.journal?.cleanUp !== undefined,
  selectInChildJob: ({ after }, decided) => decided.length > 0 && after.part !== undefined,
  selectOfConsumer: ({ after }, decided) => decided.length > 0 && after.spec.consumer === true,
  restartAfterSelect: ({ before, after }) => hasWinner(before) && before?.journal?.restarts !== after.journal?.restarts,
  retryKeptWinner: ({ after, wasRetried }) => wasRetried && hasWinner(after),
  retryCutWinner: ({ before, after, wasRetried }) => wasRetried && hasWinner(before) && !hasWinner(after),
  childJobInheritedStart: ({ before, after }) =>
    before === undefined && after.journal?.entries.some(({ kind }) => kind === 'start') === true,
};

export const RACE_SITUATIONS: readonly string[] = Object.keys(SITUATIONS);

/** Returns the names of the situations that a change of a job has reached. */
export function raceSituationsOf(change: JobChange): readonly string[] {
  const { before, after } = change;
  if (!before?.journal?.needsV3 && !after.journal?.needsV3) return [];
  const earlier = decidedSelects(before).map(({ name }) => name);
  const decided = decidedSelects(after).filter(({ name }) => !earlier.includes(name));
  return RACE_SITUATIONS.filter((name) => SITUATIONS[name]?.(change, decided));
}

function decidedSelects(job: JobRecord | undefined): readonly JournalEntry[] {
  return job?.journal?.entries.filter(({ winner }) => winner !== undefined) ?? [];
}

function hasWinner(job: JobRecord | undefined): boolean {
  return decidedSelects(job).length > 0;
}
