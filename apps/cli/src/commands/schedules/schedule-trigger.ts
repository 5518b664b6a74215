import { SynodClientError, type OverlapPolicy, type Parameter } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import { plainDate, plainValues, type ParameterFlags } from '@synod/job-file';
import { checked, withExamples } from '../../flags/flags.js';
import { keyWithoutPlaceholder } from '../../flags/key-flags.js';
import { parameterFlag } from '../../job-options/parameter-flag.js';
import { addOverlapFlag } from '../../schedule-options/schedule-options.js';
import type { CliSession } from '../../session/session.js';
import { noteWarnings } from '../../session/warnings.js';
import { reportOutcomeAndTail } from '../../waiting/outcome.js';
import { waitForJob, waitTimeout } from '../../waiting/timed-wait.js';
import { findUsedDays, hasUsers, noteUsedDays, type UsedDays } from '../jobs/rerun-notice.js';

interface TriggerFlags extends ParameterFlags {
  readonly date?: string;
  readonly overlap?: OverlapPolicy;
  readonly idempotencyKey?: string;
  readonly wait?: boolean;
  readonly timeout?: number;
}

export function addTrigger(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('trigger')
    .summary('fire a schedule now, even if it is paused')
    .description(
      "Fires a schedule now, even if it is paused, and prints the job's id. Exits with 1 if the run is skipped. " +
        'With --wait, exits with the same status as synod job wait.',
    )
    .argument('<id>', 'id of the schedule')
    .addOption(parameterFlag('the schedule'))
    .option(
      '--date <day>',
      "run for this day, such as 2026-12-20, as $SYNOD_DATE (default: today in the schedule's zone)",
    )
    .option('--wait', 'wait for the job to finish')
    .option('--timeout <duration>', 'with --wait: maximum time to wait, such as 30s', checked('--timeout', waitTimeout))
    .option(
      '--idempotency-key <key>',
      'triggering again with the same key within 24h returns the first job',
      keyWithoutPlaceholder('--idempotency-key'),
    );
  addOverlapFlag(command, "default: the schedule's own policy");
  withExamples(command, [
    ['synod schedule trigger backup', 'fire now and print the job id'],
    ['synod schedule trigger report --param region=us --date 2026-12-20', 'run with a parameter, for another day'],
    ['synod schedule trigger backup --overlap allowAll', 'fire even if the previous job is still running'],
    ['synod schedule trigger deploy --wait --idempotency-key v1.4.2', 'run once for this key, and wait for the result'],
  ]);
  command.action((id: string, flags: TriggerFlags) => trigger(session, id, flags));
}

async function trigger(session: CliSession, scheduleId: string, flags: TriggerFlags): Promise<void> {
  const { overlap, idempotencyKey, param: params = {}, date, wait = false, timeout } = flags;
  if (timeout !== undefined && !wait) {
    throw new UsageError({ code: 'invalidCombination', option: '--timeout' }, '--timeout needs --wait');
  }
  // An empty date usually comes from an unset shell variable, and the request would take it for today.
  if (date === '')
    throw new UsageError({ code: 'invalidValue', option: '--date' }, '--date needs a day, such as 2026-12-20');
  const day = date === undefined ? new Date().toISOString() : plainDate(date);
  const usedDays = await findUsedDays(session, scheduleId, day);
  const fired = await session.client.schedules.trigger(scheduleId, {
    params: Object.keys(params).length === 0 ? {} : plainValues(await parametersOf(session, scheduleId), params),
    ...(date === undefined ? {} : { date: plainDate(date) }),
    ...(overlap === undefined ? {} : { overlap }),
    ...(idempotencyKey === undefined ? {} : { idempotencyKey }),
  });
  const { jobId } = fired;
  const text = jobId ?? `it did not fire (${fired.reason}); ${await adviceAfterSkip(session, fired.reason)}`;
  // The id is printed before the wait, so that a script has it even if the wait is interrupted.
  await session.show({ scheduleId, ...fired, jobId: jobId ?? null }, () => `${text}\n`);
  noteWarnings(session, fired);
  if (fired.replayed) session.note('this idempotency key was used before: no new job was started');
  // A run that gets a warning doesn't count for its day, so it changes nothing that other runs have used.
  else if (jobId !== undefined && fired.warnings.length === 0) await noteOutdatedRuns(session, jobId, usedDays);
  if (jobId === undefined) {
    session.exitStatus = 1;
  } else if (wait) {
    session.exitStatus = await reportOutcomeAndTail(session, await waitForJob(session, jobId, timeout));
  }
}

/** Only the new run tells which day is today in the schedule's zone, and whether the run counts for that day. */
async function noteOutdatedRuns(session: CliSession, jobId: string, usedDays: UsedDays | undefined): Promise<void> {
  if (!hasUsers(usedDays)) return;
  // The trigger has happened. A failure of this lookup must not suggest that it should be repeated.
  const run = await session.client.get(jobId, { loadResult: false }).catch(() => undefined);
  if (run?.notCounted !== undefined) return;
  const date = run?.date ?? usedDays.from;
  noteUsedDays(session, { ...usedDays, from: date, through: date });
}

/** Returns none for a schedule that the caller can't read, so that the trigger itself reports what is wrong. */
async function parametersOf(session: CliSession, scheduleId: string): Promise<readonly Parameter[]> {
  try {
    return (await session.client.schedules.get(scheduleId)).spec.params ?? [];
  } catch (error) {
    if (error instanceof SynodClientError && (error.code === 'notFound' || error.code === 'permissionDenied'))
      return [];
    throw error;
  }
}

async function adviceAfterSkip(session: CliSession, reason: string): Promise<string> {
  if (reason === 'tooManyJobs')
    return 'the queue or the cluster has too many unfinished jobs: try again when some have finished';
  // The advice is not worth an error, so a caller whose role is unknown gets the advice that suits every role.
  const caller = await session.client.access.caller().catch(() => undefined);
  const mayOverride = caller !== undefined && caller.token?.role !== 'runner';
  return mayOverride ? '--overlap allowAll fires beside what runs' : 'try again when the earlier job has finished';
}
