import { withQuery } from '../api/paths.js';
import { ignoreRefusal } from '../api/problem.js';
import { read } from '../api/requests.js';
import type { LimitList, Queue, QueueKey, QueueKeyList, QueueList } from '../api/types.js';
import { apiPathOf, type Scope } from '../limits/scope.js';
import { useLive, type Live } from '../live/use-live.js';
import { searchedScopes } from './searched-scopes.js';

/** A limit key whose pause holds back ready jobs. */
export interface PausedKey {
  readonly scope: Scope;
  readonly key: QueueKey;
}

export interface PausedKeys {
  /** Those with the most jobs come first. */
  readonly keys: readonly PausedKey[];
  /** Whether some queues, limits or keys were not searched. */
  readonly incomplete: boolean;
}

/** Loads the paused keys that have ready jobs. */
export function usePausedKeys(queues: readonly Queue[]): Live<PausedKeys> {
  const isNeeded = queues.some(hasBlockedJobs);
  return useLive(isNeeded ? 'paused keys' : undefined, ['queues', 'jobs'], { busyMs: 15_000, load: readPausedKeys });
}

function hasBlockedJobs({ waitingForKey }: Queue): boolean {
  return waitingForKey > 0;
}

async function readPausedKeys(stop: AbortSignal): Promise<PausedKeys> {
  const queues = (await read<QueueList>('/v1/queues', stop)).queues.filter(hasBlockedJobs);
  const hasLimits = queues.some(({ limits }) => limits.length > 0);
  const limits = hasLimits ? (await read<LimitList>('/v1/limits', stop)).limits : [];
  const searched = searchedScopes(queues, limits);
  const found = await Promise.all(searched.scopes.map((scope) => readScope(scope, stop)));
  return {
    keys: found.flatMap(({ keys }) => keys).sort((left, right) => right.key.ready - left.key.ready),
    incomplete: searched.incomplete || found.some(({ incomplete }) => incomplete),
  };
}

async function readScope(scope: Scope, stop: AbortSignal): Promise<PausedKeys> {
  const url = withQuery(`${apiPathOf(scope)}/keys`, { paused: true, pageSize: 1_000 });
  const list = await read<QueueKeyList>(url, stop).catch(ignoreRefusal);
  const keys = (list?.configured ?? []).filter(({ ready }) => ready > 0).map((key) => ({ scope, key }));
  return { keys, incomplete: Boolean(list?.nextPageToken) };
}
