import type { Job, NotKept, Schedule } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { checked, withExamples } from '../../flags/flags.js';
import { stateOf } from '../../output/child-jobs-text.js';
import { notKeptText } from '../../output/not-kept-text.js';
import { parametersText } from '../../output/parameter-text.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';
import { printLogs, type LogsFlags } from '../jobs/job-logs.js';

const limit = option.integer({ summary: '', min: 1, max: 1_000, unit: 'runs' });

interface ScheduleLogsFlags extends Pick<LogsFlags, 'stdout' | 'stderr' | 'timestamps'> {
  readonly limit: number;
}

export function addScheduleLogs(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('logs')
    .summary("print the output of a schedule's latest runs")
    .description(
      "Prints the output of a schedule's latest runs, oldest first, as synod job logs does. Before each run, a " +
        'line on stderr gives its job id, scheduled time and state. With --output json, each object also has the ' +
        'jobId.',
    )
    .argument('<id>', 'id of the schedule')
    .option('--limit <number>', 'maximum number of runs to print', checked('--limit', limit), 3)
    .option('--stdout', 'only stdout')
    .option('--stderr', 'only stderr')
    .option('--timestamps', 'prefix each line with the time at which the worker received it');
  withExamples(command, [
    ['synod schedule logs backup --limit 1', 'print the output of the last run'],
    ['synod schedule logs backup --limit 7 --stderr', 'print the stderr of the last seven runs'],
  ]);
  command.action(async (scheduleId: string, flags: ScheduleLogsFlags) => {
    const { runs, unstarted, notKept } = await newestRuns(session, scheduleId, flags.limit);
    // A deleted schedule's jobs still have logs, so report an unknown schedule only if no jobs were found.
    if (runs.length === 0) {
      session.note(noOutputText(await session.client.schedules.get(scheduleId), unstarted, notKept));
    } else if (runs.length < flags.limit && notKept !== undefined) {
      session.note(notKeptText(notKept));
    }
    for (const job of runs.reverse()) {
      session.note(runText(job));
      await printLogs(session, job.jobId, flags, { jobId: job.jobId });
    }
  });
}

interface FoundRuns {
  readonly runs: Job[];
  /** How many runs were left out because they have not started. */
  readonly unstarted: number;
  readonly notKept: NotKept | undefined;
}

/** Returns the schedule's latest jobs, newest first. Jobs that have not started are skipped, because they have no output. */
async function newestRuns(session: CliSession, schedule: string, atMost: number): Promise<FoundRuns> {
  const runs: Job[] = [];
  let unstarted = 0;
  let notKept: NotKept | undefined;
  const filter = { schedule, view: 'summary', pageSize: atMost } as const;
  for await (const job of session.client.list(filter, { onNotKept: (it) => (notKept = it) })) {
    if (hasStarted(job)) runs.push(job);
    else unstarted += 1;
    if (runs.length >= atMost) break;
  }
  return { runs, unstarted, notKept };
}

/** Explains why no run with output was found. The schedule counts all of its runs, whether or not they are kept. */
function noOutputText({ scheduleId, counts }: Schedule, unstarted: number, notKept: NotKept | undefined): string {
  const submitted = counts.fired + counts.caughtUp;
  if (submitted === 0) return `${scheduleId} has not run yet; when it is due: synod schedule show ${scheduleId}`;
  if (unstarted >= submitted) return `no run of ${scheduleId} has started; see: synod jobs --schedule ${scheduleId}`;
  const gone = `${scheduleId} has had ${counted(submitted - unstarted, 'run that is', 'runs that are')} no longer kept`;
  return notKept === undefined ? gone : `${gone}, because ${notKept.reason}`;
}

function hasStarted({ attempts, parts, state }: Job): boolean {
  if (parts === undefined) return attempts.length > 0;
  return state !== 'waiting' && state !== 'expired';
}

function runText(job: Job): string {
  const { jobId, nominalMs, date, attempts, parts } = job;
  const last = attempts.at(-1);
  const exitCode = last?.state === 'snoozed' ? undefined : last?.exitCode;
  const exit = exitCode === undefined ? '' : `, exit ${exitCode}`;
  const failure = parts?.failure ? `, ${parts.failure}` : '';
  const time = localTime(nominalMs);
  const otherDate = date === undefined || time.startsWith(date) ? '' : `, with the date ${date}`;
  const values = parametersText(job);
  return `job ${jobId}, for ${time}${otherDate}${values && `, ${values}`}: ${stateOf(job)}${exit}${failure}`;
}
