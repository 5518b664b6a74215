import type { ShownEntry, ShownJob } from './shown-job.js';

const MAX_NAMED = 5;

/** Whether the entry is a `select`, or a `cancelCall`, which is a select of one call. */
export function isSelect({ kind }: ShownEntry): boolean {
  return kind === 'select' || kind === 'cancelCall';
}

/** Lists what can end a select, such as `the signal stop or the call pack`. */
export function sourcesText(entry: ShownEntry): string {
  const { calls = [], topics = [], untilMs } = entry;
  const sources = [
    signalsText(entry),
    named('the call', 'one of the calls', calls),
    named('a message with the topic', 'a message with one of the topics', topics),
    untilMs !== undefined && 'its timeout',
  ];
  return sources.filter(Boolean).join(' or ');
}

/** Names the signals that can end a select. Empty if there are none. */
export function signalsText({ signals = [] }: ShownEntry): string {
  return named('the signal', 'one of the signals', signals);
}

/** Says what has ended a `select`. Undefined if nothing has. */
export function winnerText({ kind, winner }: ShownEntry): string | undefined {
  if (kind !== 'select' || winner?.kind === undefined) return undefined;
  if (winner.kind === 'timeout') return 'it timed out';
  return winner.kind === 'message' ? 'a message won' : `the ${winner.kind} ${winner.name} won`;
}

export function selectWonBy({ journal }: ShownJob, signal: string): ShownEntry | undefined {
  return journal?.entries.find(({ winner }) => winner?.kind === 'signal' && winner.name === signal);
}

function named(one: string, several: string, names: readonly string[]): string {
  if (names.length === 0) return '';
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
  return `${names.length === 1 ? one : several} ${names.slice(0, MAX_NAMED).join(', ')}${more}`;
}
