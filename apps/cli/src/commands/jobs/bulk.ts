import type { BulkResult, JobSelection } from '@synod/client';
import { kebabCase, option, UsageError, type UsageCommand } from '@synod/config';
import { PRIORITY_MAX } from '@synod/wire';
import { checked, withExamples } from '../../flags/flags.js';
import { readText } from '../../io/text-file.js';
import { FORCE_CANCEL } from '../../job-options/force-flag.js';
import { addFilterFlags, filterOf, type FilterFlags } from '../../job-options/job-filter-flags.js';
import { addSearchTimeoutFlag, type SearchTimeoutFlag } from '../../job-options/search-timeout-flag.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';
import { findUsedDaysOfRetry, noteUsedDays } from './rerun-notice.js';

const priority = option.integer({ summary: '', min: -PRIORITY_MAX, max: PRIORITY_MAX, unit: 'higher is sooner' });
const MOST_NAMED = 10;

interface BulkFlags extends FilterFlags, SearchTimeoutFlag {
  readonly idsFrom?: string;
  readonly dryRun?: boolean;
  readonly cursor?: string;
  readonly reason?: string;
  readonly force?: boolean;
  readonly priority?: number;
  readonly toQueue?: string;
}

export function addBulkCommand(root: UsageCommand, session: CliSession): void {
  const bulk = root.command('bulk').summary('cancel, retry, change or delete many jobs at once');
  const add = (
    name: string,
    summary: string,
    done: string,
    act: (selection: JobSelection, flags: BulkFlags) => Promise<BulkResult>,
  ) =>
    addSearchTimeoutFlag(addFilterFlags(bulk.command(name)))
      .summary(summary)
      .description(
        `Prints the ids of the jobs that were ${done}, at most 10,000 per call. If you give both ids and a filter, a job must match both.`,
      )
      .option(
        '--ids-from <file>',
        'only jobs whose ids are in this file, as printed by --dry-run; - reads standard input',
      )
      .option('--dry-run', 'print the ids of the matching jobs and change nothing')
      .option('--cursor <cursor>', 'continue with the older jobs that the previous call left for this cursor')
      .action(async (flags: BulkFlags) => {
        const ids = flags.idsFrom ? ((await readText(session.io, flags.idsFrom)).match(/\S+/g) ?? []) : undefined;
        await show(session, await act(selectionOf(ids, flags), flags), flags.dryRun ? `would be ${done}` : done);
      });

  const cancel = add(
    'cancel',
    'cancel the jobs that match a filter',
    'cancelled',
    (selection, { reason, force, timeout }) =>
      session.client.bulk.cancel({ ...selection, reason, force }, { deadlineMs: timeout }),
  );
  withExamples(cancel.option('--reason <text>', 'reason to record').option(...FORCE_CANCEL), [
    ['synod bulk cancel --queue mail --state ready --dry-run > ids', 'save the ids for review'],
    ['synod bulk cancel --state ready --ids-from ids', 'cancel the reviewed jobs, except any that have started since'],
  ]);

  const retry = add(
    'retry',
    'retry jobs that match a filter (default states: failed and expired)',
    'retried',
    async (selection, { timeout }) => {
      const usedDays = await findUsedDaysOfRetry(session, selection);
      const result = await session.client.bulk.retry(selection, { deadlineMs: timeout });
      for (const used of usedDays) noteUsedDays(session, used);
      return result;
    },
  );
  withExamples(retry, [['synod bulk retry --worker w3 --since 12h', 'retry the jobs that failed on a bad host']]);

  const change = add('change', 'change the priority or queue of pending jobs', 'changed', (selection, flags) => {
    if (flags.priority === undefined && flags.toQueue === undefined)
      throw new UsageError({ code: 'missingValue' }, 'say what to change: --priority, --to-queue or both');
    return session.client.bulk.change(
      { ...selection, priority: flags.priority, queue: flags.toQueue },
      { deadlineMs: flags.timeout },
    );
  });
  change
    .option('--priority <number>', 'new priority; higher starts first', checked('--priority', priority))
    .option('--to-queue <name>', 'move the jobs to this queue');
  withExamples(change, [
    ['synod bulk change --label customer=42 --priority 100', "move one customer's jobs ahead of the others"],
  ]);

  const remove = add('delete', 'delete finished jobs that match a filter', 'deleted', (selection, { timeout }) =>
    session.client.bulk.delete(selection, { deadlineMs: timeout }),
  );
  withExamples(remove, [
    ['synod bulk delete --label customer=42 --dry-run', "list one customer's finished jobs"],
    ['synod bulk delete --queue mail --state failed --until 7d', 'delete the failed jobs submitted over a week ago'],
  ]);
}

function selectionOf(jobIds: readonly string[] | undefined, flags: BulkFlags): JobSelection {
  // Refuse empty flag values: an unset shell variable must not silently widen the filter.
  const [empty] = Object.entries(flags).find(([name, value]) => name !== 'reason' && String(value) === '') ?? [];
  if (empty !== undefined) {
    const flag = `--${kebabCase(empty)}`;
    throw new UsageError({ code: 'invalidValue', option: flag }, `${flag} is empty: give a value, or leave it out`);
  }
  return { ...(jobIds && { jobIds }), filter: filterOf(flags), dryRun: flags.dryRun, cursor: flags.cursor };
}

async function show(session: CliSession, result: BulkResult, done: string): Promise<void> {
  const { jobIds, skipped } = result;
  await session.show(result, () => jobIds.map((jobId) => `${jobId}\n`).join(''));
  if (session.structured) return;
  for (const { jobId, reason } of skipped.slice(0, MOST_NAMED)) session.note(`job ${jobId} is skipped: ${reason}`);
  const others = skipped.length === 0 ? '' : `, ${skipped.length} skipped`;
  session.note(`${counted(jobIds.length, 'job', 'jobs')} ${done}${others}${moreText(result)}`);
}

function moreText({ nextCursor }: BulkResult): string {
  return nextCursor === undefined ? '' : `; there are more: repeat the command with --cursor ${nextCursor}`;
}
