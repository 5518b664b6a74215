import type { Limit, Queue } from '../api/types.js';
import { scopeOfLimit, scopeOfQueue, type Scope } from '../limits/scope.js';

/** Each queue and named limit costs a request, so only this many are searched. */
const MAX_SEARCHED_SCOPES = 20;

export interface SearchedScopes {
  readonly scopes: readonly Scope[];
  /** Whether further scopes may have paused keys. */
  readonly incomplete: boolean;
}

/** Chooses the named limits and queues to search for paused keys. Limits come first, then the queues with the most held jobs. */
export function searchedScopes(queues: readonly Queue[], limits: readonly Limit[]): SearchedScopes {
  const mayHoldBack = ({ name, configuredKeys }: Limit) =>
    configuredKeys > 0 && queues.some((queue) => queue.limits.includes(name));
  const largestFirst = queues.toSorted((left, right) => right.waitingForKey - left.waitingForKey);
  const scopes = [
    ...limits.filter(mayHoldBack).map(scopeOfLimit),
    ...largestFirst.map(scopeOfQueue).filter(({ maxRunningPerKey }) => maxRunningPerKey !== undefined),
  ];
  return { scopes: scopes.slice(0, MAX_SEARCHED_SCOPES), incomplete: scopes.length > MAX_SEARCHED_SCOPES };
}
