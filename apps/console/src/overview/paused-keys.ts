import { withQuery } from '../api/paths.js';
import { ignoreRefusal } from '../api/problem.js';
import { read } from '../api/requests.js';
import type { Limit, LimitList, Queue, QueueKey, QueueKeyList, QueueList } from '../api/types.js';
import { apiPathOf, scopeOfLimit, scopeOfQueue, type Scope } from '../limits/scope.js';
import { useLive, type Live } from '../live/use-live.js';

/** Each queue and named limit costs a request, so only this many are searched. */
const MAX_SEARCHED_SCOPES = 20;

/** A limit key whose pause holds back ready jobs. */
export interface PausedKey {
  readonly scope: Scope;
  readonly key: QueueKey;
}

/** Loads the paused keys that have ready jobs, those with the most jobs first. */
export function usePausedKeys(queues: readonly Queue[]): Live<PausedKey[]> {
  const isNeeded = queues.some(hasBlockedJobs);
  return useLive(isNeeded ? 'paused keys' : undefined, ['queues', 'jobs'], { busyMs: 15_000, load: readPausedKeys });
}

function hasBlockedJobs({ waitingForKey }: Queue): boolean {
  return waitingForKey > 0;
}

async function readPausedKeys(stop: AbortSignal): Promise<PausedKey[]> {
  const queues = (await read<QueueList>('/v1/queues', stop)).queues.filter(hasBlockedJobs);
  const hasLimits = queues.some(({ limits }) => limits.length > 0);
  const limits = hasLimits ? (await read<LimitList>('/v1/limits', stop)).limits : [];
  const mayHoldBack = ({ name, configuredKeys }: Limit) =>
    configuredKeys > 0 && queues.some((queue) => queue.limits.includes(name));
  const scopes = [
    ...limits.filter(mayHoldBack).map(scopeOfLimit),
    ...queues.map(scopeOfQueue).filter(({ maxRunningPerKey }) => maxRunningPerKey !== undefined),
  ];
  const found = await Promise.all(scopes.slice(0, MAX_SEARCHED_SCOPES).map((scope) => readScope(scope, stop)));
  return found.flat().sort((left, right) => right.key.ready - left.key.ready);
}

async function readScope(scope: Scope, stop: AbortSignal): Promise<PausedKey[]> {
  const url = withQuery(`${apiPathOf(scope)}/keys`, { paused: true, pageSize: 1_000 });
  const list = await read<QueueKeyList>(url, stop).catch(ignoreRefusal);
  return (list?.configured ?? []).filter(({ ready }) => ready > 0).map((key) => ({ scope, key }));
}
