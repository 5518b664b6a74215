// Orders the named limits of job files, and finds those that a cluster would refuse, whatever else it holds.
import type { Limit } from '@synod/client';
import { inOrderOfRoom, type OrderedLimit } from '@synod/contracts';
import { problemAt, type Problem } from '../problems.js';
import type { JobFile } from '../read/job-file.js';
import type { LimitOfFile } from '../read/limits.js';

/** The files must be valid otherwise. */
export function limitProblems(files: readonly JobFile[]): Problem[] {
  const limits = files.flatMap((file) => file.limits);
  return limitsInOrder(limits, []).flatMap(({ limit, fullQueue }) => {
    if (fullQueue === undefined) return [];
    const place = limit.place.field('queues');
    const text = `${fullQueue} is already in as many other limits as a queue can be in: take it out of one`;
    return [problemAt(place, `${String(place)}: ${text}`)];
  });
}

/** Orders limits for a cluster that has the `stored` ones. If a name is defined twice, the last definition counts. */
export function limitsInOrder<Given extends LimitOfFile>(
  limits: readonly Given[],
  stored: readonly Limit[],
): OrderedLimit<Given>[] {
  return inOrderOfRoom([...new Map(limits.map((limit) => [limit.name, limit])).values()], stored);
}
