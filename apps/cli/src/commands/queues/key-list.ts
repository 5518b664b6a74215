// What `keys` does, for a queue or a named limit.
import type { QueueKey, QueueKeys } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { Option } from 'commander';
import { listCell } from '../../output/list-text.js';
import { renderTable, type Column } from '../../output/table.js';
import { duration, localTime, shortLocalTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';
import { shellWord } from '../../text/shell-word.js';
import { addWatchFlag, watching, type WatchFlags } from '../../waiting/watch.js';
import { keyOption, type KeyFlags } from './key-flag.js';
import { keyLimitsText } from './queue-text.js';
import { clientOf, scopeText, type Scope } from './scope.js';

interface KeysFlags extends KeyFlags, WatchFlags {
  readonly search?: string;
  readonly paused?: boolean;
}

/** A limit key, or the counts of the jobs that have none. */
type Row = Partial<QueueKey> & Pick<QueueKey, 'ready' | 'running'>;

/** There may be tens of thousands of keys with settings, and such a table would take minutes to lay out. */
const MAX_ROWS = 500;

const BLOCK_TEXTS: Readonly<Record<string, string>> = {
  clusterFrozen: 'cluster frozen',
  keyPaused: 'key paused',
  keyFull: 'key full',
  keyRateLimited: 'key rate',
  queuePaused: 'queue paused',
  queueReindexing: 'reindexing',
  queueFull: 'queue full',
  rateLimited: 'queue rate',
  limitPaused: 'limit paused',
  limitFull: 'limit full',
  limitRateLimited: 'limit rate',
};

/** Gives a `keys` command, whose argument names a queue or a limit, its description, its flags and its action. */
export function defineKeysCommand(command: UsageCommand, session: CliSession, kind: Scope['kind']): void {
  command
    .description(
      'Lists the limit keys with the most ready and running jobs, then the others that are paused or have their own ' +
        "limits, and last the jobs without a key. WAITED is how long a key's next job has been ready, and HELD BY is " +
        'what keeps it from starting.',
    )
    .addOption(keyOption('show only this limit key'))
    .addOption(new Option('--search <text>', 'list only the keys that contain this text, in any case').conflicts('key'))
    .addOption(new Option('--paused', 'list only the paused keys').conflicts('key'));
  addWatchFlag(command).action((name: string, flags: KeysFlags) =>
    watching(session, flags, () =>
      flags.key === undefined ? showKeys(session, { kind, name }, flags) : showKey(session, { kind, name }, flags.key),
    ),
  );
}

async function showKey(session: CliSession, scope: Scope, limitKey: string): Promise<void> {
  const key = await clientOf(session, scope).getKey(scope.name, limitKey);
  await session.show(key, (shown) => renderTable(columnsOf(scope), [shown], session.io.stdout, session.paint));
  if (key.partial) notePartial(session, scope);
}

async function showKeys(session: CliSession, scope: Scope, flags: KeysFlags): Promise<void> {
  const keys = await clientOf(session, scope).keys(scope.name, { search: flags.search, paused: flags.paused });
  if (session.structured) await session.print(session.document(keys));
  else await showTable(session, scope, keys, flags);
  if (keys.partial) notePartial(session, scope);
}

async function showTable(session: CliSession, scope: Scope, keys: QueueKeys, flags: KeysFlags): Promise<void> {
  const { search, paused } = flags;
  const rows = rowsOf(keys);
  const { withoutKey = { ready: 0, running: 0 } } = keys;
  const keyless = search || paused || withoutKey.ready + withoutKey.running === 0 ? [] : [withoutKey];
  const which = search ? `${scopeText(scope)} that contains ${shellWord(search)}` : scopeText(scope);
  const whenEmpty = `no limit key of ${which} ${paused ? 'is paused' : 'has ready or running jobs, its own limits or a pause'}`;
  await session.showList([...rows.slice(0, MAX_ROWS), ...keyless], columnsOf(scope), whenEmpty);
  if (rows.length <= MAX_ROWS) return;
  const leftOut = counted(rows.length - MAX_ROWS, 'more key is', 'more keys are');
  session.note(`${leftOut} left out; find one with --search, or get all with --output json`);
}

/** Lists each key once: first the busiest, then the paused ones, and then those that only have limits. */
function rowsOf({ busiest, configured }: QueueKeys): QueueKey[] {
  const busy = new Set(busiest.map(({ limitKey }) => limitKey));
  const others = configured.filter(({ limitKey }) => !busy.has(limitKey));
  const isPaused = (key: QueueKey) => key.paused || key.pausedUntilMs !== undefined;
  return [...busiest, ...others.filter(isPaused), ...others.filter((key) => !isPaused(key))];
}

function columnsOf(scope: Scope): Column<Row>[] {
  const byQueue = { title: 'jobs by queue', value: queuesText, shrinks: true, dispensable: 0 };
  return [
    // Quotes show the spaces in a key, make it safe to paste into a command, and tell any key from `(no key)`.
    {
      title: 'key',
      value: (key) => (key.limitKey === undefined ? '(no key)' : shellWord(key.limitKey)),
      shrinks: true,
    },
    { title: 'ready', value: (key) => String(key.ready), align: 'right' },
    { title: 'running', value: (key) => String(key.running), align: 'right' },
    { title: 'waited', value: (key) => duration(0, key.nextJobWaitMs), align: 'right', dispensable: 2 },
    { title: 'held by', value: (key) => blockText(key, scope), shrinks: true },
    { title: 'own limits', value: (key) => keyLimitsText(key.limits ?? {}) ?? '-', shrinks: true, dispensable: 3 },
    { title: 'paused', value: (key) => pauseText(key, localTime), narrow: (key) => pauseText(key, shortLocalTime) },
    { title: 'reason', value: (key) => key.pauseReason || '-', shrinks: true, dispensable: 1 },
    ...(scope.kind === 'limit' ? [byQueue] : []),
  ];
}

function notePartial(session: CliSession, { kind }: Scope): void {
  const cause =
    kind === 'queue' ? 'there are too many jobs, so only the newest were counted' : 'a queue is indexing its jobs';
  session.note(`the counts are partial: ${cause}`);
}

/** Names the limit that blocks a key, unless that is the limit whose keys are listed. */
function blockText({ limitKey, ready, blockedBy, blockingLimit }: Row, { kind, name }: Scope): string {
  if (blockedBy === undefined) return ready === 0 || limitKey === undefined ? '-' : 'workers';
  const text = BLOCK_TEXTS[blockedBy] ?? blockedBy;
  if (blockingLimit === undefined || (kind === 'limit' && blockingLimit === name)) return text;
  return `limit ${blockingLimit}: ${text.replace(/^limit /, '')}`;
}

function pauseText({ paused, pausedUntilMs }: Row, timeText: (timeMs: number) => string): string {
  if (paused) return 'yes';
  return pausedUntilMs === undefined ? '-' : `to ${timeText(pausedUntilMs)}`;
}

function queuesText({ queues = [] }: Row): string {
  const counts = queues.map(({ queue, ready, running }) => `${queue} ${ready + running}`);
  return listCell(counts, ', ');
}
