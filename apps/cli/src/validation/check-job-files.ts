import type { FieldViolation } from '@synod/client';
import { UsageError } from '@synod/config';
import { isMissingValue } from '@synod/contracts';
import { CliError } from '../errors/failure.js';
import { packJobFile } from '../files/pack-job-file.js';
import { Packer } from '../files/packer.js';
import type { CliIo } from '../io/io.js';
import { nameOfFile, readText } from '../io/text-file.js';
import type { FilePlace } from '../job-file/file-place.js';
import { parseJobFile, type JobFile } from '../job-file/job-file.js';
import { Notices } from '../job-file/notices.js';
import { Recovery } from '../job-file/recovery.js';
import { placeInSchedule, placesOf } from '../job-file/request-places.js';
import { withValues, type ParameterFlags } from '../job-options/parameter-flag.js';
import { plainName } from '../text/field-names.js';
import { inOrder, problemIn, type Problem } from './problems.js';
import {
  notificationViolations,
  queueViolations,
  scheduleViolations,
  submissionViolations,
  workdaysViolations,
} from './violations.js';

export interface CheckedJobFiles {
  /**
   * The parsed files. Malformed files and entries are left out, and reported in `problems`. The local files that their
   * jobs name are packed, and `uploadBundles` sends them.
   */
  readonly files: readonly JobFile[];
  /** The entries that are malformed or that the cluster would refuse, ordered by file and line. */
  readonly problems: readonly Problem[];
  /** Each definition whose name was defined before. The caller decides whether that is an error. */
  readonly duplicates: readonly Problem[];
  /** Warnings about settings that are valid, but probably don't do what the file's author expects. */
  readonly notices: readonly string[];
}

/** The flags of a command that submits the jobs of all files in one request. */
export interface SubmissionFlags extends ParameterFlags {
  readonly idempotencyKey?: string;
  readonly idempotencyKeyLifetime?: number;
}

/** Provides the text of job files, and the local files that they name. */
export interface JobFileSource {
  readonly read: (path: string) => Promise<string>;
  readonly packer: Pick<Packer, 'pack' | 'load'>;
}

interface NamedFile {
  readonly name: string;
  readonly file: JobFile;
}

/**
 * Reads job files and checks everything in them that doesn't depend on a cluster's state. The path `-` means standard
 * input. With `submission`, the limits of one submission apply to all files together, and otherwise to each file.
 * Only with `submission` do required parameters need their values.
 */
export function checkJobFiles(
  io: CliIo,
  paths: readonly string[],
  submission?: SubmissionFlags,
): Promise<CheckedJobFiles> {
  return checkJobFilesFrom({ read: (path) => readText(io, path), packer: new Packer() }, paths, submission);
}

/** Like {@link checkJobFiles}, for files that need not be on this host's disk. */
export async function checkJobFilesFrom(
  { read, packer }: JobFileSource,
  paths: readonly string[],
  submission?: SubmissionFlags,
): Promise<CheckedJobFiles> {
  const notices = new Notices();
  const problems: Problem[] = [];
  const files: NamedFile[] = [];
  for (const path of paths) {
    const name = nameOfFile(path);
    const report = (message: string) => void problems.push(problemIn(name, message));
    try {
      const parsed = parseJobFile(await read(path), name, notices, new Recovery(report));
      const file = await packJobFile(parsed, path, packer, report);
      files.push({ name, file: { ...file, jobs: file.jobs.map((job) => withValues(job, submission ?? {})) } });
      for (const message of definitionProblems(file)) report(message);
    } catch (error) {
      if (!(error instanceof CliError || error instanceof UsageError)) throw error;
      report(error.message);
    }
  }
  const submissions = submission === undefined ? files.map((file) => [file]) : [files];
  const ofJobs = submissions.flatMap((together) => submissionProblems(together, submission));
  return {
    files: files.map(({ file }) => file),
    problems: inOrder([...problems, ...ofJobs], paths.map(nameOfFile)),
    duplicates: duplicatesIn(files),
    notices: notices.lines(),
  };
}

function definitionProblems({ queues, notifications, workdays, schedules }: JobFile): string[] {
  return [
    ...queues.flatMap((queue) => messagesOf(queueViolations(queue), fieldsAt(queue.place))),
    ...notifications.flatMap((notification) =>
      messagesOf(notificationViolations(notification), fieldsAt(notification.place)),
    ),
    ...workdays.flatMap((set) => messagesOf(workdaysViolations(set), fieldsAt(set.place))),
    ...schedules.flatMap((schedule) =>
      messagesOf(scheduleViolations(schedule), (field) => placeInSchedule(schedule, field)),
    ),
  ];
}

/** Checks the jobs of files that are submitted in one request. */
function submissionProblems(files: readonly NamedFile[], flags: SubmissionFlags | undefined): Problem[] {
  const jobs = files.flatMap(({ file }) => file.jobs);
  if (jobs.length === 0) return [];
  const keyed = files.find(({ file }) => file.idempotencyKey !== undefined)?.file;
  const violations = submissionViolations(jobs, {
    idempotencyKey: flags?.idempotencyKey ?? keyed?.idempotencyKey,
    idempotencyKeyLifetimeMs: flags?.idempotencyKeyLifetime ?? keyed?.idempotencyKeyLifetimeMs,
  });
  if (violations.length === 0) return [];
  const names = files.map(({ name }) => name).join(', ');
  const ofRequest = violations.filter(({ field }) => !field.startsWith('specs['));
  const placeOf = (field: string) => `${names}: ${field === 'specs' ? 'jobs' : plainName(field)}`;
  // A request reports only its first violations, so each job is checked again on its own.
  return [
    ...messagesOf(ofRequest, placeOf).map((message) => problemIn(names, message)),
    ...files.flatMap((file) => jobProblems(file, flags !== undefined)),
  ];
}

function jobProblems({ name, file }: NamedFile, needsValues: boolean): Problem[] {
  return file.jobs.flatMap((job, index) => {
    const placeOf = placesOf([{ jobs: [job], places: file.places.slice(index, index + 1) }]);
    const violations = submissionViolations([job]).filter((violation) => needsValues || !isMissingValue(violation));
    return messagesOf(violations, placeOf).map((message) => problemIn(name, message));
  });
}

function duplicatesIn(files: readonly NamedFile[]): Problem[] {
  const firstPlaces = new Map<string, FilePlace>();
  const duplicates: Problem[] = [];
  for (const { name, file } of files) {
    for (const { what, place } of definitionsOf(file)) {
      const first = firstPlaces.get(what);
      if (first === undefined) firstPlaces.set(what, place);
      else duplicates.push(problemIn(name, `${place.position()}: ${what} is also defined at ${first.position()}`));
    }
  }
  return duplicates;
}

function definitionsOf({ queues, notifications, workdays, schedules }: JobFile): { what: string; place: FilePlace }[] {
  return [
    ...queues.map(({ queue, place }) => ({ what: `queue ${queue}`, place })),
    ...notifications.map(({ name, place }) => ({ what: `notification ${name}`, place })),
    ...workdays.map(({ name, place }) => ({ what: `workdays ${name}`, place })),
    ...schedules.map(({ scheduleId, place }) => ({ what: `schedule ${scheduleId}`, place })),
  ];
}

function fieldsAt(place: FilePlace): (field: string) => string {
  return (field) => String(place.field(plainName(field)));
}

/** Formats violations, without those that two validations have both found. */
function messagesOf(violations: readonly FieldViolation[], placeOf: (field: string) => string): string[] {
  return [...new Set(violations.map(({ field, description }) => `${placeOf(field)}: ${description}`))];
}
