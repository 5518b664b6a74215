import type { JobSetFilter, JobState } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { checked, keyValue, parseKey, words } from '../flags/flags.js';
import { pastTimeFlag } from '../flags/time-flags.js';

const STATES = ['waiting', 'ready', 'assigned', 'running', 'succeeded', 'failed', 'cancelled', 'expired'] as const;
const state = option.choice({ summary: '', choices: STATES });

export interface FilterFlags {
  readonly state?: readonly JobState[];
  readonly queue?: string;
  readonly handler?: string;
  readonly label?: Record<string, string>;
  readonly uniqueKey?: string;
  readonly limitKey?: string;
  readonly schedule?: string;
  readonly date?: string;
  readonly worker?: string;
  readonly text?: string;
  readonly childJobs?: boolean;
  readonly awaitingSignal?: boolean;
  readonly needsAttention?: boolean;
  readonly since?: number;
  readonly until?: number;
}

/** Adds the filter flags shared by the commands that list, count and bulk-edit jobs. */
export function addFilterFlags(command: UsageCommand): UsageCommand {
  return command
    .option('--state <state,…>', `only jobs in these states: ${STATES.join(', ')}`, parseStates)
    .option('--queue <name>', 'only jobs of this queue')
    .option('--handler <name>', 'only jobs of exactly this handler; --child-jobs finds steps too')
    .option('--label <key=value>', 'only jobs with this label; if repeated, all labels must match', keyValue('--label'))
    .option('--unique-key <key>', 'only jobs with this unique key, finished or not', parseKey)
    .option('--limit-key <key>', 'only jobs with this limit key; --child-jobs finds steps too', parseKey)
    .option('--schedule <id>', 'only jobs that this schedule submitted')
    .option('--date <day>', 'only jobs whose run is for this day, such as 2026-12-20, whenever it ran')
    .option('--worker <id>', 'only jobs that were assigned to this worker, even if they finished elsewhere')
    .option(
      '--text <text>',
      'only jobs with this text in their command, handler, payload, URL, description, schedule, a label value, a step or an item',
    )
    .option('--child-jobs', 'select steps and array tasks in place of their workflows and arrays')
    .option('--awaiting-signal', 'select only the steps and jobs that are waiting for a signal')
    .option(
      '--needs-attention',
      'only jobs whose clean-up is held up or did not finish, that a patch holds back, or that succeeded and left messages for their unique key unread',
    )
    .option(
      '--since <time>',
      'only jobs submitted at or after this time: 2026-12-24, 2026-12-24T18:00Z, or 2h for two hours ago',
      pastTimeFlag('--since'),
    )
    .option('--until <time>', 'only jobs submitted before this time', pastTimeFlag('--until'));
}

export function filterOf(flags: FilterFlags): JobSetFilter {
  const fields = Object.entries({
    states: flags.state,
    queue: flags.queue,
    handler: flags.handler,
    labels: flags.label,
    uniqueKey: flags.uniqueKey,
    limitKey: flags.limitKey,
    schedule: flags.schedule,
    date: flags.date,
    worker: flags.worker,
    text: flags.text,
    childJobs: flags.childJobs,
    awaitingSignal: flags.awaitingSignal,
    needsAttention: flags.needsAttention,
    sinceMs: flags.since,
    untilMs: flags.until,
  });
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

function parseStates(text: string, previous?: readonly JobState[]): JobState[] {
  const check = checked('--state', state);
  return [...(previous ?? []), ...words(text).map((word) => check(word) as JobState)];
}
