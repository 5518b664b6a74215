import type { Job } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { checked, withExamples } from '../flags/flags.js';
import { localTime } from '../output/times.js';
import type { CliSession } from '../session/session.js';
import { printLogs, type LogsFlags } from './job-logs.js';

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
    const runs = await newestRuns(session, scheduleId, flags.limit);
    // A deleted schedule's jobs still have logs, so report an unknown schedule only if no jobs were found.
    if (runs.length === 0) {
      await session.client.schedules.get(scheduleId);
      session.note(`${scheduleId} has not run yet; when it is due: synod schedule show ${scheduleId}`);
    }
    for (const job of runs.reverse()) {
      session.note(runText(job));
      await printLogs(session, job.jobId, flags, { jobId: job.jobId });
    }
  });
}

/** Returns the schedule's latest jobs, newest first. Jobs that have not started are skipped, because they have no output. */
async function newestRuns(session: CliSession, schedule: string, atMost: number): Promise<Job[]> {
  const runs: Job[] = [];
  for await (const job of session.client.list({ schedule, view: 'summary', pageSize: atMost })) {
    if (hasStarted(job)) runs.push(job);
    if (runs.length >= atMost) break;
  }
  return runs;
}

function hasStarted({ attempts, parts, state }: Job): boolean {
  if (parts === undefined) return attempts.length > 0;
  return state !== 'waiting' && state !== 'expired';
}

function runText({ jobId, nominalMs, date, state, attempts, parts }: Job): string {
  const exitCode = attempts.at(-1)?.exitCode;
  const exit = exitCode === undefined ? '' : `, exit ${exitCode}`;
  const failure = parts?.failure ? `, ${parts.failure}` : '';
  const time = localTime(nominalMs);
  const otherDate = date === undefined || time.startsWith(date) ? '' : `, with the date ${date}`;
  return `job ${jobId}, for ${time}${otherDate}: ${state}${exit}${failure}`;
}
