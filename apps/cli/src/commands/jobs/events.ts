import type { JobEvent } from '@synod/client';
import { writeJson } from '@synod/client/requests';
import { option, type UsageCommand } from '@synod/config';
import { checked, withExamples, words } from '../../flags/flags.js';
import { paintState } from '../../output/colours.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { shortened } from '../../text/shortened.js';

const MAX_VALUE_CHARACTERS = 200;

const limit = option.integer({ summary: '', min: 1, max: 1_000_000_000, unit: 'events' });
const every = option.durationMs({ summary: '', minMs: 100, maxMs: 60_000 });

interface EventsFlags {
  readonly job?: readonly string[];
  readonly type?: readonly string[];
  readonly queue?: string;
  readonly schedule?: string;
  readonly parent?: string;
  readonly every?: number;
  readonly cursor?: string;
  readonly withJobs?: boolean;
  readonly limit?: number;
}

export function addEventsCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('events')
    .summary('stream job and worker events')
    .description(
      'Prints events as they happen, until Ctrl-C: one line per event, one object per line with --output json, or ' +
        'one document per event with --output yaml.',
    )
    .option('--job <id,…>', 'only events of these jobs', words)
    .option('--type <type,…>', 'only these types, such as jobFinished or attemptAssigned', words)
    .option('--queue <name>', 'only events of this queue and its jobs')
    .option('--schedule <id>', 'only events of this schedule and its jobs')
    .option('--parent <id>', 'only events of this workflow or array and its steps or array tasks')
    .option(
      '--every <duration>',
      'coalesce events over this interval: only the last event of each job, and at most 50',
      checked('--every', every),
    )
    .option('--with-jobs', "add each event's job to the JSON or YAML output")
    .option('--cursor <cursor>', 'resume after the event with this cursor, from the JSON output (default: start now)')
    .option('--limit <number>', 'exit after this many events', checked('--limit', limit));
  withExamples(command, [
    ['synod events --type jobFinished --output json', 'stream a JSON object for each job that finishes'],
  ]);
  command.action(async (flags: EventsFlags) => watch(session, flags));
}

async function watch(session: CliSession, flags: EventsFlags): Promise<void> {
  let left = flags.limit ?? Infinity;
  const events = session.client.watchEvents({
    queue: flags.queue,
    schedule: flags.schedule,
    parent: flags.parent,
    everyMs: flags.every,
    withJobs: flags.withJobs,
    ...(flags.job === undefined ? {} : { jobIds: flags.job }),
    ...(flags.type === undefined ? {} : { types: flags.type }),
    ...(flags.cursor === undefined ? {} : { cursor: flags.cursor }),
  });
  for await (const event of events) {
    if (session.structured) await session.print(session.item(event));
    else await session.describe(event, (shown) => eventLine(session, shown));
    left -= 1;
    if (left <= 0) return;
  }
}

function eventLine({ paint }: CliSession, event: JobEvent): string {
  const state = event.attemptState ?? event.jobState;
  const parts = [
    paint('dim', localTime(event.timeMs)),
    event.type,
    ...(event.jobId === '' ? [] : [event.jobId]),
    ...(event.parent ? [`child job ${event.parent}.${event.part}`] : []),
    ...(event.attempt > 0 ? [`attempt ${event.attempt}`] : []),
    ...originParts(event),
    ...(event.workerId === '' ? [] : [`worker ${event.workerId}`]),
    ...(state === undefined ? [] : [paintState(paint, state)]),
    ...(event.exitCode === undefined ? [] : [`exit ${event.exitCode}`]),
    ...(event.published === undefined
      ? []
      : [shortened(writeJson(event.published, 'published').text, MAX_VALUE_CHARACTERS)]),
    ...(event.message === '' ? [] : [event.message]),
  ];
  return `${parts.join('  ')}\n`;
}

/**
 * Lists where the event's job came from. Schedule events omit the schedule id, because their message already names it.
 */
function originParts({ type, scheduleId, submitter, file }: JobEvent): string[] {
  const schedule = scheduleId === '' || type.startsWith('schedule') ? '' : `schedule ${scheduleId}`;
  return [schedule, submitter && `from ${submitter}`, file].filter((part) => part !== '');
}
