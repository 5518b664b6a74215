import { MAX_LIMITS_PER_QUEUE } from '@synod/jobs';

interface NamedLimit {
  readonly name: string;
  readonly settings: { readonly queues: readonly string[] };
}

export interface OrderedLimit<Limit> {
  readonly limit: Limit;
  /** A queue that can't join the limit, because it is in the most limits that a queue can be in. */
  readonly fullQueue?: string | undefined;
}

/** How one limit's queues change. */
interface Move<Limit> {
  readonly limit: Limit;
  readonly joining: readonly string[];
  readonly leaving: readonly string[];
}

/**
 * Orders limits that are set one after another on a cluster with the `stored` limits. A queue that moves joins its new
 * limit before it leaves the old one, so that its jobs are never unlimited in between. It leaves first only if it would
 * otherwise be in too many limits, or if limits swap queues. Limits for which there is no room come last. The names
 * must differ.
 */
export function inOrderOfRoom<Limit extends NamedLimit>(
  limits: readonly Limit[],
  stored: readonly NamedLimit[],
): OrderedLimit<Limit>[] {
  const storedQueues = new Map(stored.map(({ name, settings }) => [name, settings.queues]));
  const pending = new Set(limits.map((limit) => moveOf(limit, storedQueues.get(limit.name) ?? [])));
  const memberships = new Map<string, number>();
  const pendingJoins = new Map<string, number>();
  for (const queues of storedQueues.values()) count(memberships, queues, 1);
  for (const { joining } of pending) count(pendingJoins, joining, 1);

  const fullQueueOf = ({ joining }: Move<Limit>) =>
    joining.find((queue) => (memberships.get(queue) ?? 0) >= MAX_LIMITS_PER_QUEUE);
  const hasRoom = (move: Move<Limit>) => fullQueueOf(move) === undefined;
  const leavesEarly = ({ leaving }: Move<Limit>) => leaving.some((queue) => (pendingJoins.get(queue) ?? 0) > 0);
  const makesRoom = ({ leaving }: Move<Limit>) =>
    leaving.some((queue) => (memberships.get(queue) ?? 0) >= MAX_LIMITS_PER_QUEUE && pendingJoins.get(queue));
  const ordered: OrderedLimit<Limit>[] = [];
  const take = (move: Move<Limit>) => {
    count(memberships, move.leaving, -1);
    count(memberships, move.joining, 1);
    count(pendingJoins, move.joining, -1);
    pending.delete(move);
    ordered.push({ limit: move.limit });
  };

  for (;;) {
    const formerSize = pending.size;
    for (const move of pending) if (hasRoom(move) && !leavesEarly(move)) take(move);
    if (pending.size < formerSize) continue;
    const possible = [...pending].filter(hasRoom);
    const next = possible.find(makesRoom) ?? possible[0];
    if (next === undefined) break;
    take(next);
  }
  return [...ordered, ...[...pending].map((move) => ({ limit: move.limit, fullQueue: fullQueueOf(move) }))];
}

function moveOf<Limit extends NamedLimit>(limit: Limit, formerQueues: readonly string[]): Move<Limit> {
  const before = new Set(formerQueues);
  const after = new Set(limit.settings.queues);
  return {
    limit,
    joining: [...after].filter((queue) => !before.has(queue)),
    leaving: [...before].filter((queue) => !after.has(queue)),
  };
}

function count(counts: Map<string, number>, queues: readonly string[], change: number): void {
  for (const queue of queues) counts.set(queue, (counts.get(queue) ?? 0) + change);
}
