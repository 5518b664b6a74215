import { TypedError } from '@synod/base';
import type { FieldViolation } from '@synod/client';
import { isMissingValue } from '@synod/contracts';
import { packJobFile, type FilePacker } from '../bundles/pack-job-file.js';
import { JobFileError, problemOf } from '../job-file-error.js';
import { checkKeys } from '../notices/check-keys.js';
import { endedSchedules, noticeFiles } from '../notices/notice-files.js';
import { plainName } from '../plain-name.js';
import { inOrder, problemAt, type Place, type Problem } from '../problems.js';
import type { FilePlace } from '../read/file-place.js';
import type { IncludeReader } from '../read/included-files.js';
import { parseJobFile, type JobFile } from '../read/job-file.js';
import { Notices } from '../read/notices.js';
import { withValues, type ParameterFlags } from '../read/parameters.js';
import { Recovery } from '../read/recovery.js';
import { placeInSchedule, placesOf } from '../read/request-places.js';
import { limitProblems } from './limit-problems.js';
import { roomWarnings } from './room-warnings.js';
import {
  limitViolations,
  notificationViolations,
  queueViolations,
  scheduleViolations,
  submissionViolations,
  workdaysViolations,
} from './violations.js';
import { waitProblems } from './wait-problems.js';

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
  /** Lines that depend on today's date or on what jobs return. They are kept apart, because they never fail a check. */
  readonly reminders: readonly string[];
}

/** The flags of a command that submits the jobs of all files in one request. */
export interface SubmissionFlags extends ParameterFlags {
  readonly idempotencyKey?: string;
  readonly idempotencyKeyLifetime?: number;
}

/** Provides the text of job files, and the local files that they name. */
export interface JobFileSource {
  /** Returns the name that a file has in messages. The paths in the file are relative to that name's folder. */
  readonly nameOf: (path: string) => string;
  /** Rejects with a `TypedError` if the file can't be read, which is reported as a problem. */
  readonly read: (path: string) => Promise<string>;
  /** Without it, a step can't name another file. */
  readonly readIncluded?: IncludeReader;
  readonly packer: FilePacker;
}

interface NamedFile {
  readonly name: string;
  readonly file: JobFile;
}

/**
 * Reads job files and checks everything in them that doesn't depend on a cluster's state. With `submission`, the limits
 * of one submission apply to all files together, and otherwise to each file. Only with `submission` do required
 * parameters need their values.
 */
export async function checkJobFiles(
  { nameOf, read, readIncluded, packer }: JobFileSource,
  paths: readonly string[],
  submission?: SubmissionFlags,
): Promise<CheckedJobFiles> {
  const notices = new Notices();
  const problems: Problem[] = [];
  const files: NamedFile[] = [];
  const report = (problem: Problem) => void problems.push(problem);
  for (const path of paths) {
    const name = nameOf(path);
    try {
      const parsed = parseJobFile(await read(path), name, notices, new Recovery(report), readIncluded);
      checkKeys(parsed, submission?.idempotencyKey !== undefined);
      const file = await packJobFile(parsed, packer, report);
      files.push({ name, file: { ...file, jobs: file.jobs.map((job) => withValues(job, submission ?? {})) } });
      for (const problem of definitionProblems(file)) report(problem);
    } catch (error) {
      if (!(error instanceof TypedError)) throw error;
      report(error instanceof JobFileError ? error.problem : problemOf(error, name));
    }
  }
  const submissions = submission === undefined ? files.map((file) => [file]) : [files];
  const ofJobs = submissions.flatMap((together) => submissionProblems(together, submission));
  const parsedFiles = files.map(({ file }) => file);
  if (problems.length === 0) problems.push(...waitProblems(parsedFiles), ...limitProblems(parsedFiles));
  const isValid = problems.length + ofJobs.length === 0;
  // The rules for findings rely on valid definitions. One invalid file must not hide the errors in the others.
  if (isValid) noticeFiles(parsedFiles, Date.now());
  else for (const file of parsedFiles) noticeIfValid(file);
  return {
    files: parsedFiles,
    problems: inOrder(withErrors([...problems, ...ofJobs], notices.errors()), paths.map(nameOf)),
    duplicates: duplicatesIn(files),
    notices: notices.lines(),
    reminders: [...endedSchedules(parsedFiles, Date.now()), ...(isValid ? parsedFiles.flatMap(roomWarnings) : [])],
  };
}

/** A placeholder often breaks its field's format too. Its error names the cause, so it replaces the line's problems. */
function withErrors(problems: readonly Problem[], errors: readonly Problem[]): Problem[] {
  const lines = new Set(errors.map(({ file, line }) => `${file}:${line}`));
  return [...errors, ...problems.filter(({ file, line }) => !lines.has(`${file}:${line}`))];
}

/** Records the findings about a packed file whose problems are left to the cluster. An invalid file gets none. */
export function noticeIfValid(file: JobFile): void {
  const problems = [...definitionProblems(file), ...submissionProblems([{ name: '', file }], undefined)];
  if (problems.length === 0) noticeFiles([file], Date.now());
}

function definitionProblems({ queues, limits, notifications, workdays, schedules }: JobFile): Problem[] {
  return [
    ...queues.flatMap((queue) => problemsOf(queueViolations(queue), fieldsAt(queue.place))),
    ...limits.flatMap((limit) => problemsOf(limitViolations(limit), fieldsAt(limit.place))),
    ...notifications.flatMap((notification) =>
      problemsOf(notificationViolations(notification), fieldsAt(notification.place)),
    ),
    ...workdays.flatMap((set) => problemsOf(workdaysViolations(set), fieldsAt(set.place))),
    ...schedules.flatMap((schedule) =>
      problemsOf(scheduleViolations(schedule), (field) => placeInSchedule(schedule, field)),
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
    ...problemsOf(ofRequest, placeOf).map((problem) => ({ ...problem, file: names })),
    ...files.flatMap((file) => jobProblems(file, flags !== undefined)),
  ];
}

function jobProblems({ name, file }: NamedFile, needsValues: boolean): Problem[] {
  return file.jobs.flatMap((job, index) => {
    const placeOf = placesOf([{ jobs: [job], places: file.places.slice(index, index + 1) }]);
    const violations = submissionViolations([job]).filter((violation) => needsValues || !isMissingValue(violation));
    return problemsOf(violations, placeOf).map((problem) =>
      problem.line === undefined ? { ...problem, file: name } : problem,
    );
  });
}

function duplicatesIn(files: readonly NamedFile[]): Problem[] {
  const firstPlaces = new Map<string, FilePlace>();
  const duplicates: Problem[] = [];
  for (const { file } of files) {
    for (const { what, place } of definitionsOf(file)) {
      const first = firstPlaces.get(what);
      if (first === undefined) firstPlaces.set(what, place);
      else duplicates.push(problemAt(place, `${place.position()}: ${what} is also defined at ${first.position()}`));
    }
  }
  return duplicates;
}

function definitionsOf(file: JobFile): { what: string; place: FilePlace }[] {
  const { queues, limits, notifications, workdays, schedules } = file;
  return [
    ...queues.map(({ queue, place }) => ({ what: `queue ${queue}`, place })),
    ...limits.map(({ name, place }) => ({ what: `limit ${name}`, place })),
    ...notifications.map(({ name, place }) => ({ what: `notification ${name}`, place })),
    ...workdays.map(({ name, place }) => ({ what: `workdays ${name}`, place })),
    ...schedules.map(({ scheduleId, place }) => ({ what: `schedule ${scheduleId}`, place })),
  ];
}

function fieldsAt(place: FilePlace): (field: string) => FilePlace {
  return (field) => place.field(plainName(field));
}

/** Places violations, without those that two validations have both found. */
function problemsOf(violations: readonly FieldViolation[], placeOf: (field: string) => Place): Problem[] {
  const problems = violations.map(({ field, description }) => {
    const place = placeOf(field);
    return problemAt(place, `${String(place)}: ${description}`);
  });
  return [...new Map(problems.map((problem) => [problem.message, problem])).values()];
}
