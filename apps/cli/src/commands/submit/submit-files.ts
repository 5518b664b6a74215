import { SynodClientError } from '@synod/client';
import { UsageError } from '@synod/config';
import {
  jobsIn,
  namesSet,
  placeInSchedule,
  placesOf,
  plainName,
  SET_IS_IGNORED,
  type JobFile,
  type ParameterFlags,
  type Place,
} from '@synod/job-file';
import { CliError, EXIT } from '../../errors/failure.js';
import { uploadBundles } from '../../files/upload.js';
import { sourceText } from '../../io/text-file.js';
import { keyOptions } from '../../job-options/job-options.js';
import { toJson } from '../../output/json.js';
import { webhookKeyText } from '../../output/webhook-text.js';
import { noteNextTimes } from '../../schedule-options/next-times.js';
import type { CliSession } from '../../session/session.js';
import { noteWarnings } from '../../session/warnings.js';
import { violationsText } from '../../text/field-names.js';
import { refuseUnknownWorkdays } from '../../validation/unknown-workdays.js';
import { readValidJobFiles } from '../../validation/valid-job-files.js';
import { waitNoticesOfFiles } from '../../validation/wait-notices.js';
import { reportOutcomeAndTail, reportOutcome } from '../../waiting/outcome.js';
import { jobStatusLine, reportWhileWaiting } from '../../waiting/waiting.js';
import { noteMissingEntrypoint } from './entrypoint-notice.js';

export interface FilesFlags extends ParameterFlags {
  readonly idempotencyKey?: string;
  readonly idempotencyKeyLifetime?: number;
  readonly wait?: boolean;
}

/** With `--wait`, the most failed jobs for which the last lines of output are printed. */
const MOST_QUOTED = 3;

/**
 * Submits job files, if all of them are valid. First sets what they define, such as queues and schedules, and then
 * submits all their jobs atomically. The file name `-` means standard input.
 */
export async function submitFiles(session: CliSession, names: readonly string[], flags: FilesFlags): Promise<void> {
  const files = await readValidJobFiles(session, names, flags);
  const key = keyOf(files, names, flags);
  await refuseUnknownWorkdays(session.client, files);
  await uploadBundles(session.client, files.flatMap(jobsIn));
  if (files.some(namesSet)) session.note(SET_IS_IGNORED);
  const updatedWorkdays: string[] = [];
  // Set the working days of all files first, because a schedule may use a set from a later file.
  for (const { place, name, spec } of files.flatMap((file) => file.workdays)) {
    const set = session.client.workdays.set(name, spec);
    const result = await placed(set, (field) => String(place.field(plainName(field))));
    session.note(`workdays ${name} is ${result.change}`);
    noteWarnings(session, result);
    if (result.change === 'updated') updatedWorkdays.push(name);
  }
  // Limits come before queues, so that a queue whose own limits move to a named limit is never without any.
  await setLimits(session, files, names);
  for (const [index, file] of files.entries()) await setUp(session, file, names[index] ?? '');
  // Schedules come after notifications, so that even a schedule's first failure is reported.
  const updated = { schedules: await setSchedules(session, files, names), workdays: updatedWorkdays };
  for (const notice of await waitNoticesOfFiles(session.client, files, updated)) session.note(notice);
  const jobs = files.flatMap((file) => file.jobs);
  const placeOf = placesOf(files);
  const results =
    jobs.length === 0
      ? []
      : await placed(session.client.submitBatch(jobs, { ...key, file: sourceText(...names) }), placeOf);
  const jobIds = results.map(({ jobId }) => jobId);
  const duplicates = results.flatMap(({ duplicate }, position) => (duplicate ? [position] : []));
  if (duplicates.length > 0) {
    session.note(
      `duplicates: ${duplicates.length} of ${jobs.length}, merged into earlier jobs with the same unique key, which may have finished`,
    );
  }
  await session.show({ jobIds, ...(duplicates.length > 0 && { duplicates }) }, () =>
    jobIds.map((jobId) => `${jobId}\n`).join(''),
  );
  await noteMissingEntrypoint(session, jobs, jobIds);
  if (flags.wait === true) session.exitStatus = await waitForAll(session, [...new Set(jobIds)]);
}

/** Picks the submission's idempotency key. `--idempotency-key` takes precedence over a key in the job file. */
function keyOf(files: readonly JobFile[], names: readonly string[], flags: FilesFlags): ReturnType<typeof keyOptions> {
  const keyed = files.findIndex(({ idempotencyKey }) => idempotencyKey !== undefined);
  if (files.length > 1 && keyed !== -1 && flags.idempotencyKey === undefined) {
    const message = `${names[keyed]} has an idempotencyKey of its own: submit it alone, or give one for all with --idempotency-key`;
    throw new UsageError({ code: 'invalidCombination', option: '--idempotency-key' }, message);
  }
  return keyOptions({
    idempotencyKey: flags.idempotencyKey ?? files[keyed]?.idempotencyKey,
    idempotencyKeyLifetime: flags.idempotencyKeyLifetime ?? files[keyed]?.idempotencyKeyLifetimeMs,
  });
}

/** Creates or updates the named limits of all files. A limit is paused or resumed only if its file sets `paused`. */
async function setLimits(session: CliSession, files: readonly JobFile[], names: readonly string[]): Promise<void> {
  const ofFiles = files.flatMap((file, index) => file.limits.map((it) => ({ ...it, fileName: names[index] ?? '' })));
  if (ofFiles.length === 0) return;
  const { limitsInOrder } = await import('../../validation/check-local-files.js');
  const { limits } = session.client;
  for (const { limit } of limitsInOrder(ofFiles, await limits.list())) {
    const { place, name, settings, paused, fileName } = limit;
    await placed(limits.set(name, settings), (field) => String(place.field(plainName(field))));
    if (paused === true) await limits.pause(name, { reason: `as ${fileName} says` });
    else if (paused === false) await limits.resume(name);
    session.note(`limit ${name} is set`);
  }
}

/**
 * Creates or updates the job file's queues and notifications. A queue is paused or resumed only if the file sets
 * `paused` explicitly.
 */
async function setUp(session: CliSession, { queues, notifications }: JobFile, name: string): Promise<void> {
  const { queues: allQueues } = session.client;
  const reason = `as ${name} says`;
  for (const { place, queue, settings, paused } of queues) {
    await placed(allQueues.set(queue, settings), (field) => String(place.field(plainName(field))));
    if (paused === true) await allQueues.pause(queue, { reason });
    else if (paused === false) await allQueues.resume(queue);
    session.note(`queue ${queue} is set`);
  }
  for (const { place, name: notificationName, spec } of notifications) {
    const set = session.client.notifications.set(notificationName, spec);
    const { change, signingKey, warnings } = await placed(set, (field) => String(place.field(plainName(field))));
    session.note(`notification ${notificationName} is ${change}`);
    if (signingKey !== '')
      session.note(`its webhooks are signed with this key, which is shown this once: ${signingKey}`);
    for (const warning of warnings) session.note(`notification ${notificationName}: ${warning}`);
  }
}

/**
 * Creates or updates the schedules of all files, each after those that it waits for. A schedule is paused or resumed
 * only if its file sets `paused` explicitly. Returns the ids of the schedules that were updated.
 */
async function setSchedules(
  session: CliSession,
  files: readonly JobFile[],
  names: readonly string[],
): Promise<string[]> {
  const { inOrderOfWaits } = await import('../../validation/check-local-files.js');
  const { schedules } = session.client;
  const ofFiles = files.flatMap((file, index) => file.schedules.map((it) => ({ ...it, name: names[index] ?? '' })));
  const updatedIds: string[] = [];
  for (const { place, scheduleId, spec, paused, pauseReason, name } of inOrderOfWaits(ofFiles)) {
    const placeOf = (field: string) => placeInSchedule({ place, spec }, field);
    const options = { paused: paused === true, file: sourceText(name) };
    const set = await placed(schedules.set(scheduleId, spec, options), placeOf);
    const { change, webhookKey } = set;
    if (webhookKey !== undefined) session.note(webhookKeyText(scheduleId, webhookKey));
    const pause = paused ? await schedules.pause(scheduleId, { reason: pauseReason ?? `as ${name} says` }) : {};
    if (paused === false) await schedules.resume(scheduleId);
    session.note(`schedule ${scheduleId} is ${change}`);
    noteWarnings(session, set);
    noteWarnings(session, pause);
    if (change !== 'unchanged') await noteNextTimes(session, scheduleId);
    if (change === 'updated') updatedIds.push(scheduleId);
  }
  return updatedIds;
}

/** Awaits a request, and rewrites its validation errors to point at the offending locations in the job file. */
export async function placed<Result>(asked: Promise<Result>, placeOf: (field: string) => Place): Promise<Result> {
  try {
    return await asked;
  } catch (error) {
    const violations = error instanceof SynodClientError ? error.facts.violations : [];
    if (violations.length === 0) throw error;
    throw new CliError('fileMalformed', violationsText(violations, placeOf), EXIT.usage);
  }
}

/** Waits for all jobs. Returns 0 if all succeeded, otherwise the exit status of the first job that didn't. */
async function waitForAll(session: CliSession, jobIds: readonly string[]): Promise<number> {
  const statuses = new Map<string, number>();
  let failures = 0;
  let quoted = 0;
  const bar = session.progress(jobIds.length, 'jobs have ended');
  bar.update(0);
  const waitFor = async (jobId: string) => {
    const job = await session.client.wait(jobId, { loadResult: false });
    const isQuoted = job.state === 'failed' && quoted < MOST_QUOTED;
    if (isQuoted) quoted += 1;
    const status = isQuoted ? await reportOutcomeAndTail(session, job) : reportOutcome(session, job);
    statuses.set(jobId, status);
    if (status !== 0) failures += 1;
    bar.update(statuses.size, failures === 0 ? '' : `${failures} unsuccessful`);
  };
  // All waits start at once, because a job that finishes early may not be kept until the slower ones have finished.
  await reportWhileWaiting(session, Promise.all(jobIds.map(waitFor)), async () => {
    const first = jobIds.find((jobId) => !statuses.has(jobId));
    const standing = first === undefined ? undefined : await jobStatusLine(session, first);
    if (standing === undefined || bar.isShown) return standing;
    return `${statuses.size} of ${jobIds.length} jobs have ended; ${standing}`;
  });
  const failed = jobIds.filter((jobId) => statuses.get(jobId) !== 0);
  if (failed.length === 0) return 0;
  session.note(`${failed.length} of ${jobIds.length} jobs have not succeeded: ${toJson(failed.slice(0, 5), 0)}`);
  return statuses.get(failed[0] ?? '') ?? 1;
}
