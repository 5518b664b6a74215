import { formatBytes } from '@synod/base';
import { memoryLimitText, moreMemoryAdvice } from '@synod/contracts';
import type { BacklogUsage, KeysView, KeyUsage } from '@synod/jobs';
import { BACKLOG_MEMORY_SHARE } from '@synod/wire';

/** The share of a limit from which the backlog causes a warning. */
const WARNING_SHARE = 0.8;
/** Idempotency keys cause a warning sooner, because nobody can remove one, and a shorter lifetime helps only slowly. */
const KEY_WARNING_SHARE = 0.7;

export interface MemberMemory {
  readonly id: string;
  readonly memoryBytes: number;
}

export interface BacklogWarning {
  readonly problem: string;
  readonly advice: string;
}

/** Returns a warning for each limit that the backlog is near. `margin` lowers each threshold by that share of its limit. */
export function backlogWarnings(
  { jobs, maxJobs, usedBytes, budgetBytes, limitedBy, reserve }: BacklogUsage,
  members: readonly MemberMemory[],
  margin = 0,
): BacklogWarning[] {
  const warnings: BacklogWarning[] = [];
  if (jobs / maxJobs >= WARNING_SHARE - margin) {
    warnings.push({
      problem: `the backlog is at ${percent(jobs, maxJobs)} of its limit of ${maxJobs} jobs`,
      advice: 'new jobs are refused at the limit, so add workers or cancel jobs',
    });
  }
  if (budgetBytes !== undefined && usedBytes / budgetBytes >= WARNING_SHARE - margin) {
    const size = formatBytes(budgetBytes);
    const limit = limitedBy ? `the ${size} that ${memoryLimitText(limitedBy)} allows` : `its budget of ${size}`;
    const enlarge = limitedBy ? moreMemoryAdvice(limitedBy) : 'run synod cluster backlog --budget SIZE';
    warnings.push({
      problem: `the backlog is at ${percent(usedBytes, budgetBytes)} of ${limit}`,
      advice: `jobs that don't fit are refused, so add workers, cancel jobs, or ${enlarge}`,
    });
  }
  if (reserve !== undefined && reserve.roomBytes <= margin * reserve.sizeBytes) {
    warnings.push({
      problem: `running and failed attempts have used up the reserve in ${memoryLimitText(reserve)}`,
      advice: `new attempts start slowly, so cancel jobs that keep failing, or ${moreMemoryAdvice(reserve)}`,
    });
  }
  for (const { id, memoryBytes } of members) {
    if (usedBytes / memoryBytes < BACKLOG_MEMORY_SHARE - margin) continue;
    warnings.push({
      problem: `the backlog takes ${percent(usedBytes, memoryBytes)} of the ${formatBytes(memoryBytes)} of memory of ${id}`,
      advice: `give ${id} more memory, or lower the budget with synod cluster backlog --budget SIZE`,
    });
  }
  return warnings;
}

/**
 * Returns a warning for each kind of key that is near the limit at which new ones are refused. It names only a queue that
 * the caller may see. `margin` lowers each threshold by that share of its limit.
 */
export function keyRoomWarnings(
  view: Pick<KeysView, 'pools' | 'reservations'>,
  maySee: (queue: string) => boolean,
  margin = 0,
): BacklogWarning[] {
  const warningsOf = (usage: KeyUsage | undefined, name: string, share: number, remedy: string): BacklogWarning[] => {
    if (usage === undefined || usage.keys === 0 || usage.keys / usage.maxKeys < share - margin) return [];
    const { keys, maxKeys, largest } = usage;
    const user = largest && maySee(largest.queue) ? `, and the queue ${largest.queue} has ${largest.keys} of them` : '';
    const problem = `${name} are at ${percent(keys, maxKeys)} of their limit of ${maxKeys}${user}`;
    const advice =
      `from 90%, the queue with the most keys gets no new ones, so ${remedy}, or make ` +
      'room with synod cluster backlog --budget SIZE and enough memory';
    return [{ problem, advice }];
  };
  const usersKeys = view.pools().find(({ kind }) => kind === 'user');
  return [
    ...warningsOf(
      view.reservations(),
      'reserved unique keys',
      WARNING_SHARE,
      'shorten uniqueForMs, delete finished jobs',
    ),
    ...warningsOf(usersKeys, 'idempotency keys', KEY_WARNING_SHARE, 'give the keys a shorter lifetime'),
  ];
}

export function warningText({ problem, advice }: BacklogWarning): string {
  return `${problem}: ${advice}`;
}

function percent(used: number, limit: number): string {
  return `${Math.floor((100 * used) / limit)}%`;
}
