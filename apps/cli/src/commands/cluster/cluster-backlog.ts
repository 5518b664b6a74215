import { formatBytes } from '@synod/base';
import type { Backlog, ClusterMember } from '@synod/client';
import { decodeSize } from '@synod/config';
import type { UsageCommand } from '@synod/config';
import { InvalidValue } from '@synod/job-file';
import { BACKLOG_BUDGET_MAX_BYTES, BACKLOG_BUDGET_MIN_BYTES, BACKLOG_MEMORY_SHARE } from '@synod/wire';
import { CliError } from '../../errors/failure.js';
import { flagParser, withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';

export function addBacklogCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('backlog')
    .summary('show the room for unfinished jobs, or set their budget')
    .description(
      'Shows how near the unfinished jobs are to their two limits: a number, and a budget in bytes. Every coordinator ' +
        'keeps them in memory, so a lower limit is in force if the smallest coordinator has too little for the budget. ' +
        'A lower budget removes no job.',
    )
    .option(
      '--budget <size>',
      'set the budget, from 1Mi to 1Ti; a new cluster has 4Gi',
      flagParser('--budget', parseBudget),
    );
  withExamples(command, [
    ['synod cluster backlog', 'show the use of both limits'],
    ['synod cluster backlog --budget 1Gi', 'let unfinished jobs take at most 1 GiB'],
  ]);
  command.action(async ({ budget }: { budget?: number }) => {
    if (budget !== undefined) await session.client.setBacklogBudget(budget);
    const { backlog, members } = await session.client.clusterStatus();
    if (backlog === undefined) {
      throw new CliError(
        'clusterTooOld',
        'this coordinator is too old to report its backlog: upgrade the coordinators',
      );
    }
    const lines = [backlogText(backlog), ...backlog.warnings, ...memoryAdvice(backlog, members)];
    await session.show(backlog, () => `${lines.join('\n')}\n`);
  });
}

/** Formats the use of both limits, such as `12 of 10000000 jobs, 4.5 KiB of 4.0 GiB`. */
export function backlogText({ jobs, maxJobs, usedBytes, budgetBytes, limitedBy }: Backlog): string {
  const budget = budgetBytes === undefined ? '' : ` of ${formatBytes(budgetBytes)}`;
  const cause = limitedBy === undefined ? '' : ` (limited by ${limitedBy})`;
  return `${jobs} of ${maxJobs} jobs, ${formatBytes(usedBytes)}${budget}${cause}`;
}

/** Names the members that a full budget would be too much for. */
function memoryAdvice({ budgetBytes = 0 }: Backlog, members: readonly ClusterMember[]): string[] {
  return members.flatMap(({ id, memoryBytes = Infinity }) => {
    const safeBytes = memoryBytes * BACKLOG_MEMORY_SHARE;
    if (budgetBytes <= safeBytes) return [];
    return `${id} has ${formatBytes(memoryBytes)} of memory, which suits a budget of at most ${formatBytes(safeBytes)}`;
  });
}

function parseBudget(text: string): number {
  const bytes = decodeSize(text);
  if (typeof bytes !== 'number' || bytes < BACKLOG_BUDGET_MIN_BYTES || bytes > BACKLOG_BUDGET_MAX_BYTES) {
    throw new InvalidValue('a size from 1Mi to 1Ti, such as 8Gi');
  }
  return bytes;
}
