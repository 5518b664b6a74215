import { formatBytes } from '@synod/base';
import { memoryLimitText, moreMemoryAdvice } from '@synod/contracts';
import type { BacklogUsage, ReservationsUsage } from '@synod/jobs';
import { BACKLOG_MEMORY_SHARE } from '@synod/wire';

/** The share of a limit from which the backlog causes a warning. */
const WARNING_SHARE = 0.8;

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

/** Returns a warning if the reserved unique keys are near their limit. It names only a queue that the caller may see. */
export function reservationWarnings(
  { keys, maxKeys, largest }: ReservationsUsage,
  maySee: (queue: string) => boolean,
): BacklogWarning[] {
  if (keys === 0 || keys < WARNING_SHARE * maxKeys) return [];
  const user = largest && maySee(largest.queue) ? `, and the queue ${largest.queue} has ${largest.keys} of them` : '';
  const problem = `reserved unique keys are at ${percent(keys, maxKeys)} of their limit of ${maxKeys}${user}`;
  const advice =
    'from 90%, the queue with the most keys gets no new ones, so shorten uniqueForMs, delete finished jobs, or make ' +
    'room with synod cluster backlog --budget SIZE and enough memory';
  return [{ problem, advice }];
}

export function warningText({ problem, advice }: BacklogWarning): string {
  return `${problem}: ${advice}`;
}

function percent(used: number, limit: number): string {
  return `${Math.floor((100 * used) / limit)}%`;
}
